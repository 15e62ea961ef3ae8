// Goal: EXEC fails after every write of a watched key, and for no other reason. Method: Redis commands to a small server
// with its real log, on virtual time.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { shardOfBytes } from "../../../../src/shards/shardOf.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import { long } from "../../../support/long.ts"
import { runSmall, shards, startSmallServer, topologies } from "../resp/SmallServer.ts"

const inShard = (shard) => [..."abcdefgh"].find((key) => shardOfBytes(key, shards, false) === shard)
/** With shards, the transaction's home is the later one, so the watched key is locked by an intent. */
const [watched, other] = [inShard(1), inShard(2)]

/** `W` stands for the watched key, and `O` for the other one. */
const wordsOf = (command) => command.split(" ").map((word) => ({ W: watched, O: other })[word] ?? word)

const packet = (text) => text.split("; ").map(wordsOf)

/** Runs the body with two connections. A connection sends the commands of a text in one packet. */
const onServer = (topology, body, budget = new ByteBudget(2 ** 28)) =>
  runSmall(
    Effect.gen(function*() {
      const server = yield* startSmallServer(topology)
      const connect = Effect.map(server.connect, ({ pipeline }) => (text) => pipeline(packet(text)))
      return yield* body(yield* connect, yield* connect, { budget, connect })
    }).pipe(Effect.provideService(Budget, budget))
  )

const commits = (send, commands) =>
  Effect.map(send(`MULTI; ${commands}; EXEC`), (replies) => {
    expect(replies.at(-1).type).toMatch(/^(array|null)/)
    return replies.at(-1).type === "array"
  })

const transactions = ["SET W 90", "SET O 1", "INCR O", "GET O"]

describe.each(topologies)("%s", (topology) => {
  /** For each transaction, whether it commits. `between` has packets of the other client, or milliseconds to wait. */
  const outcomes = (before, between) =>
    transactions.map((commands) =>
      onServer(topology, (mine, theirs) =>
        Effect.gen(function*() {
          yield* theirs(before)
          yield* mine("WATCH W")
          for (const step of between) yield* typeof step === "number" ? Effect.sleep(step) : theirs(step)
          return yield* commits(mine, commands)
        }))
    )

  test.each([
    ["a value that changes back", "SET W 100", ["INCRBY W 50", "DECRBY W 50"]],
    ["a value that changes back in one batch", "SET W 100", ["INCRBY W 50; DECRBY W 50"]],
    ["a write of the same value", "SET W 100", ["SET W 100"]],
    ["a key that is set and deleted", "PING", ["SET W 1", "DEL W"]],
    ["a key that one transaction sets and deletes", "PING", ["MULTI; SETNX W 1; DEL W; EXEC"]],
    ["a write of the same value with another key", "SET W 100", ["MSET W 100 O 1"]],
    ["another TTL", "SET W 1 EX 100", ["EXPIRE W 1000"]],
    ["a TTL that is set and removed", "SET W 1", ["EXPIRE W 1000", "PERSIST W"]],
    ["an expiry that no entry has applied yet", "SET W 1 PX 20", [22]],
    ["an expiry", "SET W 1 PX 20", [2000]],
    ["a deletion of several keys", "SET W 1", ["DEL W O"]],
    ["a flush", "MSET W 1 O 1", ["FLUSHDB"]]
  ])("EXEC fails after %s", long, (_, before, between) => {
    expect(outcomes(before, between)).toEqual(transactions.map(() => false))
  })

  test.each([
    ["a refused SET NX", "SET W 1", ["SET W 2 NX"]],
    ["a refused INCR", "SET W text", ["INCR W"]],
    ["deletions and a flush while the key is absent", "MSET W 1 O 1; DEL W", [
      "DEL W",
      "DEL W O",
      "SET O 1",
      "FLUSHDB"
    ]],
    ["a transaction that reads the key", "SET W 1", ["MULTI; GET W; INCR O; EXEC"]],
    ["writes of other keys", "SET W 1", ["MSET O 1 x 1 y 1 z 1"]],
    ["time that passes within the TTL", "SET W 1 EX 100", [6000, "TTL W"]],
    ["another client's WATCH and UNWATCH of the key", "SET W 1", ["WATCH W", "UNWATCH"]]
  ])("EXEC commits after %s", (_, before, between) => {
    expect(outcomes(before, between)).toEqual(transactions.map(() => true))
  })

  test("a key that is overdue at WATCH counts as absent", () =>
    onServer(topology, (mine) =>
      Effect.gen(function*() {
        yield* mine("SET W 1 PX 5")
        yield* Effect.sleep(7)
        yield* mine("WATCH W")
        expect(yield* commits(mine, "SET O 1")).toBe(true)
      })))

  test("the textbook loop of eight clients loses no increment", () =>
    onServer(topology, (mine, _, { connect }) =>
      Effect.gen(function*() {
        const increment = Effect.fnUntraced(function*(send) {
          const [, { value = 0 }] = yield* send("WATCH W; GET W")
          if (!(yield* commits(send, `SET W ${Number(value) + 1}; INCR O`))) yield* increment(send)
        })
        const client = Effect.flatMap(connect, (send) => Effect.replicateEffect(increment(send), 5))
        yield* Effect.replicateEffect(client, 8, { concurrency: 8 })
        expect((yield* mine("GET W; GET O")).map(({ value }) => value)).toEqual(["40", "40"])
      })))

  test.each(["UNWATCH", "MULTI; EXEC", "MULTI; DISCARD", "MULTI; NOSUCH; EXEC", "RESET", "QUIT"])(
    "%s frees the watched keys",
    (ending) =>
      onServer(topology, (mine, _, { budget }) =>
        Effect.gen(function*() {
          yield* mine("WATCH W O")
          expect(budget.watchedBytes).toBeGreaterThan(0)
          yield* mine(ending)
          yield* Effect.sleep(1)
          expect(budget.watchedBytes).toBe(0)
        }))
  )

  test("a hold of another server ends with LOCKSTEP.UNTRACK, or with its connection", () =>
    runSmall(Effect.gen(function*() {
      const budget = new ByteBudget(2 ** 28)
      const send = yield* (yield* Effect.provideService(startSmallServer(topology), Budget, budget)).connect
      for (const ending of [["LOCKSTEP.UNTRACK", "1"], ["QUIT"]]) {
        expect(yield* send("LOCKSTEP.READ", "track 1", watched)).toMatchObject({ type: "bulk" })
        expect(budget.watchedBytes).toBeGreaterThan(0)
        yield* send(...ending)
        yield* Effect.sleep(1)
        expect(budget.watchedBytes).toBe(0)
      }
    })))

  test("a WATCH beyond the leader's memory is refused, and the next EXEC does nothing", () =>
    onServer(topology, (mine, theirs, { budget }) =>
      Effect.gen(function*() {
        yield* theirs("WATCH W")
        budget.watchedBytes = budget.limit - 300
        expect(yield* mine("WATCH O")).toEqual([{
          type: "error",
          text: "OOM the leader has no room for more watched keys"
        }])
        expect((yield* mine("MULTI; SET O 1; EXEC; GET O")).slice(2)).toMatchObject([
          { type: "error" },
          { type: "null" }
        ])
        expect(yield* commits(theirs, "SET W 1")).toBe(true)
      })))
})
