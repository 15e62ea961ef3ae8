// Goal: the library turns the parts that servers send into the updates that it promises. Method: each attempt to watch
// follows a script, on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Stream from "effect/Stream"
import { inspect } from "node:util"
import { expect, test } from "vitest"
import { Choices } from "../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../check/runs/simulation/rules/Chance.ts"
import type { WatchUpdate } from "../../../src/client/PrefixView.ts"
import type { WatchStatus } from "../../../src/client/PrefixWatch.ts"
import { Servers } from "../../../src/client/Servers.ts"
import type { Answer, RemoteWatch } from "../../../src/client/Servers.ts"
import type { ViewPart } from "../../../src/client/WatchEvents.ts"
import { makeWatchingClerk } from "../../../src/client/WatchingClerk.ts"
import type { WatchingClerk } from "../../../src/client/WatchingClerk.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { now } from "../../../src/wire/Timer.ts"

/** A part, a pause in milliseconds, or the end. A script without an end stays open. */
type Step = ViewPart | number | Answer<void>

interface Attempt extends RemoteWatch {
  readonly server: string
  readonly at: number
  isOpen: boolean
}

type Script = (attempt: Attempt, n: number) => ReadonlyArray<Step>

const view = (changes: Record<string, string | null>, epoch = 0): ViewPart => ({
  changes: Object.entries(changes),
  isLast: true,
  epoch
})
const unfinished = (changes: Record<string, string | null>): ViewPart => ({ ...view(changes), isLast: false })
const lost: Step = { type: "unreachable", reason: "connection lost" }
const done: Step = { type: "replied", reply: undefined }
const inTurn = (...scripts: ReadonlyArray<ReadonlyArray<Step>>): Script => (_, n) => scripts[n] ?? []

const run = <A, E>(
  script: Script,
  work: (clerk: WatchingClerk) => Effect.Effect<A, E>,
  { seed = 0, sharding }: { seed?: number; sharding?: { shards: number; hashTags: boolean } } = {}
): { readonly result: A | string; readonly attempts: ReadonlyArray<Attempt> } => {
  const attempts: Array<Attempt> = []
  let known: typeof sharding
  const servers = Servers.of({
    ids: ["s1", "s2", "s3"],
    ask: () => Effect.die("not a watch"),
    sharding: () => known,
    shardOf: (key) => known && shardOf(key, known.shards, known.hashTags),
    watch: Effect.fnUntraced(function*(server, request, _, onPart): Effect.fn.Return<Answer<void>> {
      known = sharding
      if (sharding !== undefined && request.shard === undefined) return { type: "refused", reason: "SHARDED" }
      const attempt = { ...request, server, at: now(yield* Clock.Clock), isOpen: true }
      const play = Effect.gen(function*() {
        for (const step of script(attempt, attempts.push(attempt) - 1)) {
          if (typeof step === "number") yield* Effect.sleep(step)
          else if ("type" in step) return step
          else onPart(step)
        }
        return yield* Effect.never
      })
      return yield* Effect.ensuring(play, Effect.sync(() => attempt.isOpen = false))
    })
  })
  const simulator = new Simulator(new Choices([]))
  const program = Effect.provideService(Effect.flatMap(makeWatchingClerk(), work), Servers, servers)
  const ending = simulator.run(program, new Host(simulator, new Chance(seed)).context)
  if (ending.type !== "done") throw new Error(`the run is ${ending.type}`)
  expect(attempts.filter(({ isOpen }) => isOpen)).toEqual([])
  return { result: Exit.isSuccess(ending.exit) ? ending.exit.value : String(ending.exit.cause), attempts }
}

const textOf = ({ changes, entries, restored }: WatchUpdate): string =>
  `${changes.map(({ key, value }) => `${key}=${value}`)} -> ${[...entries.keys()]}${restored ? " restored" : ""}`

/** The updates are printed after the last one, so a later update must not have changed an earlier one. */
const updates = (count: number, prefix = "", statuses: Array<WatchStatus> = []) => (clerk: WatchingClerk) =>
  clerk.watch(prefix, { onStatus: (status) => statuses.push(status) }).pipe(
    Stream.take(count),
    Stream.runCollect,
    Effect.map((all) => all.map(textOf))
  )

test("an empty listing is an update, a keepalive is not, and a view is reported only when it is complete", () => {
  const script = [view({}), 5, view({}), 5, unfinished({ b: "1" }), 5, view({ a: "1" }), 5, view({ b: null })]
  expect(run(inTurn(script), updates(3)).result).toEqual([" -> ", "a=1,b=1 -> a,b", "b=null -> a"])
})

test("a reconnect goes to another server, discards an unfinished view, and reports only differences", () => {
  const statuses: Array<WatchStatus> = []
  const { attempts, result } = run(
    inTurn(
      [view({ a: "1", b: "1", c: "1" }), 5, unfinished({ x: "1" }), lost],
      [unfinished({ y: "1" }), lost],
      [view({ a: "1", b: "2", d: "1" })]
    ),
    updates(2, "", statuses)
  )
  expect(result).toEqual(["a=1,b=1,c=1 -> a,b,c", "b=2,c=null,d=1 -> a,b,d"])
  expect(attempts[1]!.server).not.toBe(attempts[0]!.server)
  expect(statuses).toEqual([
    { connected: false, reason: `${attempts[0]!.server}: connection lost` },
    { connected: true }
  ])
})

test("a shard that is lost before the last shard has listed is reported", () => {
  const statuses: Array<WatchStatus> = []
  const script = inTurn([view({ a: "1" }), 5, lost], [50, view({ b: "1" })], [500, view({ a: "2" })])
  const { result } = run(script, updates(2, "", statuses), { sharding: { shards: 2, hashTags: false } })
  expect(result).toEqual(["a=1,b=1 -> a,b", "a=2 -> a,b"])
  expect(statuses.map(({ connected }) => connected)).toEqual([false, true])
})

test("another epoch is reported once, even without changes", () => {
  const script = inTurn([view({ a: "1" }, 3), 5, lost], [view({ a: "1" }, 7), 5, view({ a: "2" }, 7)])
  expect(run(script, updates(3)).result).toEqual(["a=1 -> a", " -> a restored", "a=2 -> a"])
})

test("the restore of several shards is one update, which mixes no old shard with a restored one", () => {
  const script: Script = ({ shard }, n) =>
    n < 2 ? [view({ [shard!]: "new" }), 5, lost] : [shard! * 100, view({ [shard!]: "old" }, 7)]
  const { result } = run(script, updates(2), { sharding: { shards: 2, hashTags: false } })
  expect(result).toEqual(["1=new,2=new -> 1,2", "1=old,2=old -> 1,2 restored"])
})

test("a slow consumer gets merged changes", () => {
  const script = [view({ a: "1" }), 5, view({ a: "2", b: "1" }), 5, view({ a: "3", b: null })]
  const { result } = run(
    inTurn(script),
    (clerk) =>
      clerk.watch("").pipe(Stream.tap(() => Effect.sleep(100)), Stream.map(textOf), Stream.take(2), Stream.runCollect)
  )
  expect(result).toEqual(["a=1 -> a", "a=3 -> a"])
})

test("the first update waits for every shard, and a shard that moves keeps the other shards' keys", () => {
  const moved: Step = { type: "elsewhere", server: "s9" }
  const script: Script = ({ server, shard }) =>
    shard === 2 ? [50, view({ b: "1" })] : server === "s9" ? [view({ c: "1" })] : [view({ a: "1" }), 100, moved]
  const { result } = run(script, updates(2), { sharding: { shards: 2, hashTags: false } })
  expect(result).toEqual(["a=1,b=1 -> a,b", "a=null,c=1 -> b,c"])
})

test.for(
  [
    ["config/{db}/", true, [shardOf("db", 4)]],
    ["config/{db}/", false, [1, 2, 3, 4]],
    ["config/{db", true, [1, 2, 3, 4]],
    ["{}{db}", true, [1, 2, 3, 4]]
  ] as const
)("the prefix %s, with hash tags %s, is listed in the shards %j", ([prefix, hashTags, shards]) => {
  const { attempts } = run(() => [view({}), done], (clerk) => clerk.list(prefix), { sharding: { shards: 4, hashTags } })
  expect(attempts.map(({ mode, shard }) => [mode, shard])).toEqual(shards.map((shard) => ["once", shard]))
})

test("a listing skips servers that are busy or refuse, and is sorted", () => {
  const script = inTurn([{ type: "busy" }], [{ type: "refused", reason: "NOPERM" }], [view({ b: "2", a: "1" }), done])
  const { attempts, result } = run(script, (clerk) => Effect.map(clerk.list(""), (map) => [...map]))
  expect(result).toEqual([["a", "1"], ["b", "2"]])
  expect(new Set(attempts.map(({ server }) => server)).size).toBe(3)
})

test("the first listing fails once every server has refused, and otherwise at the timeout", () => {
  const refused = run(() => [{ type: "refused", reason: "NOPERM" }], updates(1))
  expect([refused.result, refused.attempts.length]).toEqual([expect.stringMatching(/not done: s\d: NOPERM/), 3])
  expect(run(() => [lost], updates(1)).result).toMatch(/not done: s\d: connection lost/)
  expect(run(() => [], updates(1)).result).toMatch(/not done: s\d: no answer within 10000 ms/)
  expect(run(() => [unfinished({})], updates(1)).result).toMatch(/not done: s\d: the listing was not complete in time/)
})

test("a watch that has listed outlasts a minute of refusals, at a few attempts a second", () => {
  let start = 0
  const { attempts, result } = run(({ at }, n) => {
    if (n === 0) start = at
    if (n === 0) return [view({}), 5, lost]
    return at < start + 60_000 ? [{ type: "refused", reason: "stalled" }] : [20_000, view({ a: "1" })]
  }, updates(2))
  expect(result).toEqual([" -> ", "a=1 -> a"])
  expect(attempts.length).toBeLessThan(60 * 6)
})

const sharding = { shards: 1, hashTags: false }
const rebuilt: Step = { type: "unsent", kind: "otherCluster", reason: "any words" }
const down: Step = { type: "unsent", reason: "connection refused" }

test.each([rebuilt, down])("a watch fails after a rebuild with another sharding, while s1 gives $reason", (ofFirst) => {
  const script: Script = ({ server }, n) =>
    n === 0 ? [view({ a: "1" }), 5, lost] : [server === "s1" ? ofFirst : rebuilt]
  const { result } = run(script, (clerk) => Effect.timeout(updates(2)(clerk), 60_000), { sharding })
  expect(result).toMatch(/not done: s\d: any words/)
})

test("a watch goes on while the reasons of failures only speak of another sharding", () => {
  const unsent: Step = { type: "unsent", reason: "the sharding differs: the server has 2 shards" }
  const script: Script = (_, n) => n === 0 ? [view({ a: "1" }), 5, lost] : [unsent]
  expect(run(script, (clerk) => Effect.timeout(updates(2)(clerk), 60_000), { sharding }).result).toMatch(/TimeoutError/)
})

test("a watch outlasts an election while one address belongs to a cluster with another sharding", () => {
  const script: Script = ({ server }, n) => {
    if (n === 0) return [view({}), 5, lost]
    return server === "s1" ? [rebuilt] : n < 20 ? [{ type: "notLeader", leader: null }] : [view({ a: "1" })]
  }
  expect(run(script, updates(2), { sharding }).result).toEqual([" -> ", "a=1 -> a"])
})

test("watchers spread over the servers", () => {
  const first = Array.from({ length: 20 }, (_, seed) => run(() => [view({})], updates(1), { seed }).attempts[0]!.server)
  expect(new Set(first).size).toBe(3)
})

test("an exception of onStatus ends the watch", () => {
  const onStatus = (): void => {
    throw new Error("from the caller")
  }
  const { result } = run(() => [view({}), 5, lost], (clerk) => Stream.runDrain(clerk.watch("", { onStatus })))
  expect(result).toContain("from the caller")
})

test("entries behave as a Map does", () => {
  const { result } = run(() => [view({ b: "", a: "1" })], (clerk) => Stream.runCollect(Stream.take(clerk.watch(""), 1)))
  const uses = (map: ReadonlyMap<string, string>) => {
    const visited: Array<unknown> = []
    map.forEach((value, key) => visited.push([key, value]))
    return [map.size, map.get("a"), map.get("c"), map.has("b"), map.has("c"), [...map.values()], visited, inspect(map)]
  }
  expect(uses((result as Array<WatchUpdate>)[0]!.entries)).toEqual(uses(new Map([["a", "1"], ["b", ""]])))
})
