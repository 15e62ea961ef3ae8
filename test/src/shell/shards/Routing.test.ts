// Goal: a request or a read reaches its shard's group or is redirected to it, sees neither locked nor expired keys, and
// the transactions that block clients are recovered. Method: one group with a log in memory, on virtual time.
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import { describe, expect, test } from "vitest"
import { readAnswer } from "../../../../src/client/Frontend.ts"
import type { InternalReadMode, ReadMode } from "../../../../src/client/ReadMode.ts"
import { reserved, overdue } from "../../../../src/client/Servers.ts"
import type { Operation, Swap } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { tableOf } from "../../../../src/kv/Table.ts"
import { change } from "../../../../src/shards/Configs.ts"
import { RecoverIntent, RecoverRecord } from "../../../../src/shards/Coordinator.ts"
import type { TransactionRequest } from "../../../../src/shards/Intents.ts"
import { partName } from "../../../../src/shards/KeyListing.ts"
import { lockOf, recordOf } from "../../../../src/shards/LegacyLocks.ts"
import { ConfigCache } from "../../../../src/shell/shards/ConfigCache.ts"
import type { GroupReplica } from "../../../../src/shell/shards/MigrationDriver.ts"
import { recoverTransactions } from "../../../../src/shell/shards/TransactionRecovery.ts"
import { route } from "../../../../src/shell/shards/Router.ts"
import type { Unfinished } from "../../../../src/shell/shards/Router.ts"
import { nowMs, runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { Commit, LockKeys } from "../../shards/lockProtocol.ts"
import { LogInMemory, shards } from "./InMemoryGroups.ts"

const open: Request = { type: "open", timeout: 1_000_000 }
const write = (key: string): Swap => ({ op: "swap", from: [], to: [[key, "v"]] })
const locked = { type: "busy", locked: true }

/** Server s1 of group 1, which has shards 1 and 2. Group 2, on s4 and s5, has shards 3 and 4. */
const server = () => {
  const catalogue = new ConfigCache(shards)
  catalogue.learn([change(catalogue.latest, { type: "join", groups: [1, 2] })!])
  const log = new LogInMemory(1, "s1")
  log.enter({ type: "reconfigure", config: catalogue.latest })
  /** `seen`: the state at the server's latest look, if it is older than the log's. */
  const env = {
    elapsedMs: 0,
    modes: [] as Array<ReadMode>,
    seen: undefined as typeof log.state | undefined
  }
  const inner = log.replicaOf("s1")
  const replica: GroupReplica = {
    ...inner,
    readThen: (mode, view, callback) => {
      env.modes.push(mode)
      inner.readThen(mode, (state, index) => view(state, index, env.elapsedMs), callback)
    }
  }
  const seen = () => ({ state: env.seen ?? log.state, index: 0, term: 1, leader: log.leader })
  const groups = new Map([[1, ["s1"]], [2, ["s4", "s5"]]])
  const here = new Map([[1, { replica, seen }]])
  const router = Effect.runSync(route({ catalogue, groups, here }))
  const ask = (request: Request, shard = 1) => runVirtually(router.ask(request, 100, shard))
  const transact = (request: TransactionRequest, shard = 1) => runVirtually(router.transact(request, 100, shard))
  const session = (): number => (ask(open) as { readonly reply: { readonly session: number } }).reply.session
  return {
    catalogue,
    env,
    groups,
    log,
    router,
    ask,
    transact,
    session,
    execute: (operation: Operation) => ask({ type: "command", session: session(), seq: 1, first: 1, operation }),
    prepare: (id: string, key: string) =>
      transact({ type: "prepare", id, slot: { session: session(), seq: 1 }, swap: write(key), timeoutMs: 70 }),
    read: (keys: ReadonlyArray<string>, mode: InternalReadMode = "linearizable", shard = 1) => {
      const answer = runVirtually(readAnswer(router.read, keys, mode, shard))
      return answer.type === "replied" ? answer.reply : answer
    },
    blockers: () => Effect.runSync(Queue.clear(router.locked))
  }
}

const everyWay = (
  s: ReturnType<typeof server>,
  shard: number
) => [s.ask(open, shard), s.transact({ type: "convert" }, shard), s.read(["k"], "linearizable", shard)]

describe("A redirect", () => {
  test("names any server of the shard's group, or none if the group's servers are unknown", () => {
    const s = server()
    const named = runVirtually(Effect.replicateEffect(s.router.ask(open, 100, 3), 40))
    expect(new Set(named.map((answer) => answer.type === "elsewhere" && answer.server))).toEqual(new Set(["s4", "s5"]))
    s.groups.delete(2)
    expect(everyWay(s, 3)).toEqual(Array(3).fill({ type: "elsewhere", server: null }))
  })

  test("names the group's leader", () => {
    const s = server()
    s.log.lead("s2")
    expect(everyWay(s, 1)).toEqual(Array(3).fill({ type: "notLeader", leader: "s2" }))
  })

  test("follows a shard that has left, also before this process has learnt the configuration", () => {
    const s = server()
    s.groups.set(2, ["s4"])
    s.env.seen = s.log.state
    s.log.enter({ type: "reconfigure", config: change(s.catalogue.latest, { type: "move", shard: 1, group: 2 })! })
    for (const answer of everyWay(s, 1)) expect(answer).toMatchObject({ type: "elsewhere" })
    s.env.seen = undefined
    expect(everyWay(s, 1)).toEqual(Array(3).fill({ type: "elsewhere", server: "s4" }))
  })
})

test("a session's refusals reach its client", () => {
  const s = server()
  const get = (session: number, seq: number) =>
    s.ask({ type: "command", session, seq, first: seq, operation: { op: "get", key: "k" } })
  const session = s.session()
  const answers = [get(session, 2), get(session, 1), get(99, 1)]
  expect(answers.map((answer) => answer.type === "replied" && answer.reply.status))
    .toEqual(["OK", "STALE", "SESSION_EXPIRED"])
})

describe.each(["converted", "unconverted"])("A shard that is %s", (state) => {
  const started = () => {
    const s = server()
    if (state === "converted") s.transact({ type: "convert" })
    return s
  }
  const page = partName(1, 0, 0)

  test("refuses the lock protocol and every write to a reserved name, before they reach its log", () => {
    const s = started()
    const session = s.session()
    const entries = s.log.entries.length
    const operations: ReadonlyArray<Operation> = [
      LockKeys("1.0.x", "k", write("k")),
      Commit("1.0.x", "k", write("k"), ["k"]),
      { op: "cas", key: lockOf("k"), from: "old", to: null },
      { op: "get", key: recordOf("1.0.x") },
      { op: "swap", from: [[lockOf("k"), null]], to: [["k", "v"]] },
      { op: "put", key: page, value: "[]" },
      write(page),
      { op: "swap", from: [], to: [], lives: [[page, 5]] }
    ]
    const answers = [
      ...operations.map((operation) => s.ask({ type: "command", session, seq: 1, first: 1, operation })),
      s.read(["k", lockOf("k")]),
      s.read([recordOf("1.0.x")])
    ]
    expect(answers).toEqual(answers.map(() => reserved))
    expect(s.log.entries).toHaveLength(entries)
  })

  test("lets clients read and compare the name of a page", () => {
    const s = started()
    expect([s.execute({ op: "get", key: page }), s.execute({ op: "swap", from: [[page, null]], to: [] })])
      .toMatchObject([{ reply: { response: null } }, { reply: { response: true } }])
    expect(s.read([page])).toEqual([null])
  })
})

describe("A read", () => {
  const confirmedModes = ["linearizable", "follower", "ends", "version", "versioned", "versioned-ends"] as const

  test("is confirmed by the leader unless it asks for a lease or allows a stale value", () => {
    const s = server()
    for (const mode of [...confirmedModes, "lease", "stale"] as const) s.read(["k"], mode)
    expect(s.env.modes).toEqual([...Array(6).fill("follower"), "lease", "stale"])
  })

  test.each([0, 40])("of a key that is due to expire goes to the log, with the shard's time %i ms ahead", (ahead) => {
    const s = server()
    s.execute({ ...write("k"), lives: [["k", 100]] })
    s.execute(write("lasting"))
    s.log.state = { ...s.log.state, ahead: tableOf([[1, ahead]]) }
    s.env.elapsedMs = 99 - ahead
    expect(s.read(["lasting", "k"])).toEqual(["v", "v"])
    s.env.elapsedMs = 101 - ahead
    for (const mode of [...confirmedModes, "lease"] as const) {
      expect(s.read(["lasting", "k"], mode), mode).toEqual(overdue)
    }
    expect([s.read(["lasting"]), s.read(["k"], "stale")]).toEqual([["v"], ["v"]])
  })

  test("returns a version before the values only in a converted shard, and a write changes it", () => {
    const s = server()
    s.execute({ ...write("k"), lives: [["k", 100]] })
    expect([s.read(["k"], "version"), s.read(["k"], "versioned")]).toEqual([[null], [null, "v"]])
    s.transact({ type: "convert" })
    const [version] = s.read(["k"], "version") as [string]
    const [withExpiry] = s.read(["k"], "ends") as [string]
    expect(withExpiry).not.toBe("v")
    expect([s.read(["k"], "versioned"), s.read(["k"], "versioned-ends")])
      .toEqual([[version, "v"], [version, withExpiry]])
    s.execute(write("k"))
    expect(s.read(["k"], "version")).toEqual([expect.not.stringMatching(`^${version}$`)])
  })
})

describe("A key with an intent", () => {
  const id = "4:1:1"
  const blocker: Unfinished = { recovery: RecoverIntent(id, 1), timeoutMs: 70 }

  test("blocks commands, reads and other transactions, and is reported for recovery", () => {
    const s = server()
    s.transact({ type: "convert" })
    expect(s.prepare(id, "k")).toEqual({ type: "replied", reply: "yes" })
    expect([s.execute(write("k")), s.read(["other", "k"]), s.prepare("4:2:1", "k")]).toMatchObject([
      locked,
      locked,
      locked
    ])
    // A request behind another one in the leader's queue is not proposed, so it reports nothing.
    expect(s.blockers().slice(0, 2)).toEqual([blocker, blocker])
    expect(s.read(["other"])).toEqual([null])
    s.transact({ type: "commit", id })
    expect([s.read(["k"]), s.blockers()]).toEqual([["v"], []])
  })

  test("is listed for the sweep, as is a record, by the group's leader only", () => {
    const s = server()
    expect(s.router.unfinished()).toEqual([])
    s.transact({ type: "convert" })
    s.prepare(id, "k")
    const decided = `1:${s.session()}:1`
    s.transact({ type: "decide", id: decided, swap: write("l"), participants: [2] })
    expect(s.router.unfinished()).toMatchObject([blocker, { recovery: RecoverRecord(decided, [2]) }])
    s.log.lead("s2")
    expect(s.router.unfinished()).toEqual([])
  })
})

describe("Recovery", () => {
  const intent = (id: string, shard: number, timeoutMs = 100): Unfinished => ({
    recovery: RecoverIntent(id, shard),
    timeoutMs
  })

  /** When each recovery starts. It takes 50 ms. `blocked` has the times at which requests are blocked, and by what. */
  const recoveries = (
    blocked: ReadonlyArray<readonly [atMs: number, by: Unfinished | string]>,
    unfinished: ReadonlyArray<Unfinished> = []
  ): ReadonlyArray<string> =>
    runVirtually(Effect.gen(function*() {
      const start = yield* nowMs
      const started: Array<string> = []
      const work = (what: string) =>
        Effect.flatMap(nowMs, (at) => (started.push(`${Math.round(at - start)} ${what}`), Effect.sleep(50)))
      const queue = yield* Queue.unbounded<Unfinished | string>()
      yield* recoverTransactions(
        { locked: queue, unfinished: () => unfinished },
        {
          free: (key) => Effect.andThen(work(key), Effect.fail({ _tag: "Unavailable", message: "" } as const)),
          recover: ({ id, participants }) => work(`${id} in ${participants}`)
        }
      )
      for (const [atMs, by] of blocked) yield* Effect.forkScoped(Effect.delay(Queue.offer(queue, by), atMs))
      yield* Effect.sleep(6_500)
      return started
    }))

  test("of a locked key starts at once, only once at a time, and again after a failure", () => {
    expect(recoveries([[1, "k"], [2, "k"], [3, "l"], [60, "k"]])).toEqual(["1 k", "3 l", "60 k"])
  })

  test("of an intent spares its coordinator for the timeout, counted for each transaction and shard", () => {
    const [a, b, c] = [intent("4:1:1", 1), intent("4:1:1", 2), intent("4:2:1", 1)]
    expect(recoveries([[10, a], [109, a], [110, a], [120, a], [130, b], [140, c], [230, b], [2_500, c]]))
      .toEqual(["110 4:1:1 in 1", "230 4:1:1 in 2", "2500 4:2:1 in 1"])
  })

  test("forgets an intent that it has not met for some seconds", () => {
    expect(recoveries([[10, intent("4:1:1", 1)], [5_500, intent("4:1:1", 1)]])).toEqual([])
  })

  test("of an intent that blocks no client starts at the first sweep after its timeout", () => {
    expect(recoveries([], [intent("4:1:1", 1, 4_500)])).toEqual(["5000 4:1:1 in 1", "6000 4:1:1 in 1"])
  })
})
