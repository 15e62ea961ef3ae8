/**
 * The coordinator of a sharded backup. The coordinator takes a consistent cut (`ConsistentCut.ts`) of the controller
 * and of every group that has a leader, and accepts only a complete cut (`cutCompleteness.ts`). The caller supplies
 * transport and storage.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { mapMachine } from "../../kv/Machine.ts"
import type { KV } from "../../kv/Sessions.ts"
import type { Config, GroupId } from "../../shards/Configs.ts"
import { fromPieces } from "../../shards/Encoding.ts"
import { groupMachine } from "../../shards/Machine.ts"
import { now } from "../../wire/Timer.ts"
import { controllerName } from "../GroupMembership.ts"
import type { GroupId as GroupName } from "../Transport.ts"
import { piecesOf } from "./BackupFile.ts"
import type { Taken } from "./ConsistentCut.ts"
import { configsIn, placementOf, whyMissing, whyNotWhole } from "./cutCompleteness.ts"
import type { Placement } from "./cutCompleteness.ts"

export type CutStep = "hold" | "take" | "release"

/** The servers of a sharded cluster. Any text may name a server, such as its id or its address. */
export interface CutServers<Part extends Taken, E> {
  /** The leader of each group, and of the controller, as far as one can be found. */
  readonly leaders: Effect.Effect<ReadonlyMap<GroupName, string>, E>
  /** Runs a step of `ConsistentCuts` on a server. The result is the reason for a failure, or `undefined`. */
  readonly tell: (
    server: string,
    step: CutStep,
    id: string,
    groups: ReadonlyArray<GroupName>
  ) => Effect.Effect<string | undefined>
  /** Fetches the state of a group that the server has captured (`ConsistentCuts.hand`). */
  readonly fetch: (server: string, id: string, group: GroupName) => Effect.Effect<Part, E>
}

/** The state of each group and of the controller, by name. */
export type Cut<Part extends Taken = Taken> = ReadonlyMap<GroupName, Part>

const defaultTimeoutMs = 20_000
const retryDelayMs = 500

export const controllerIn = (cut: Cut): KV => mapMachine.fromPieces([...cut.get(controllerName)!.pieces()])

/** The numbers of the groups among these names. */
export const groupsAmong = (names: Iterable<GroupName>): ReadonlyArray<GroupId> =>
  [...names].filter((name) => name !== controllerName).map(Number)

/** A survivor's state, and a backup of an earlier version, have no placement: then the state is decoded. */
const placementIn = (cut: Cut, group: GroupId): Placement => {
  const { pieces, placement } = cut.get(`${group}`)!
  return placement ?? placementOf(fromPieces(pieces()), group)
}

/** Why these groups of the cut are not a complete cluster; `undefined` if they are. */
export const whyCutIsNotWhole = (cut: Cut, groups = groupsAmong(cut.keys())): string | undefined =>
  whyNotWhole(configsIn(controllerIn(cut)), new Map(groups.map((group) => [group, placementIn(cut, group)])))

/**
 * The state to restore for a group that a complete cut lacks: no shards, in the latest configuration. A group that
 * started empty would replay the configurations, and serve its former shards without their keys.
 */
export const vacantGroup = (cut: Cut, group: GroupId, shards: number): Taken => {
  const machine = groupMachine(group, shards)
  const config: Config = configsIn(controllerIn(cut)).at(-1) ?? machine.init.config
  return { index: 1, term: 1, pieces: piecesOf(machine, { ...machine.init, config }) }
}

/** Makes these leaders capture their states as one consistent cut. */
const captureStates = Effect.fnUntraced(function*(
  tell: CutServers<Taken, never>["tell"],
  leaderOf: ReadonlyMap<GroupName, string>
): Effect.fn.Return<{ readonly id: string; readonly failure: string | undefined }> {
  const groupsOf = Map.groupBy(leaderOf.keys(), (name) => leaderOf.get(name)!)
  const id = `${yield* Random.nextInt}.${yield* Random.nextInt}`
  const runOnAll = (step: CutStep): Effect.Effect<string | undefined> =>
    Effect.map(
      Effect.forEach(groupsOf, ([server, groups]) => tell(server, step, id, groups), { concurrency: "unbounded" }),
      (reasons) => reasons.find((reason) => reason !== undefined)
    )
  const captureFailure = (yield* runOnAll("hold")) ?? (yield* runOnAll("take"))
  const releaseFailure = yield* runOnAll("release")
  const failure = captureFailure ?? releaseFailure
  return { id, failure }
})

const attempt = Effect.fnUntraced(function*<Part extends Taken, E>(
  { fetch, leaders, tell }: CutServers<Part, E>
): Effect.fn.Return<Cut<Part> | string, E> {
  const leaderOf = yield* leaders
  if (!leaderOf.has(controllerName)) return "the controller has no leader that can be reached"
  const { failure, id } = yield* captureStates(tell, leaderOf)
  if (failure !== undefined) return failure

  // The controller's state is small, and often shows that the rest is not worth fetching.
  const controller = [controllerName, yield* fetch(leaderOf.get(controllerName)!, id, controllerName)] as const
  const groups = groupsAmong(leaderOf.keys()).toSorted((a, b) => a - b)
  const missing = whyMissing(configsIn(controllerIn(new Map([controller]))), groups)
  if (missing !== undefined) return `${missing}: it has no leader, or the cluster file lacks its servers`
  const cut = new Map<GroupName, Part>()
  for (const name of groups.map(String)) cut.set(name, yield* fetch(leaderOf.get(name)!, id, name))
  cut.set(...controller)
  return whyCutIsNotWhole(cut) ?? cut
})

const retried = Effect.fnUntraced(function*<A, E>(
  once: Effect.Effect<A | string, E>,
  timeoutMs: number
): Effect.fn.Return<A | string, E> {
  const clock = yield* Clock.Clock
  const deadline = now(clock) + timeoutMs
  for (;;) {
    const found = yield* once
    if (typeof found !== "string" || now(clock) >= deadline) return found
    yield* Effect.sleep(retryDelayMs)
  }
})

/** A complete cut or, after the timeout, the reason why the last attempt failed. */
export const takeCut = <Part extends Taken, E>(
  servers: CutServers<Part, E>,
  timeoutMs: number = defaultTimeoutMs
): Effect.Effect<Cut<Part> | string, E> => retried(attempt(servers), timeoutMs)

/** A consistent, possibly incomplete cut of the groups that have a leader, or the reason why there is none. */
export const takeLeaders = <Part extends Taken, E>(
  { fetch, leaders, tell }: CutServers<Part, E>
): Effect.Effect<Cut<Part> | string, E> =>
  retried(
    Effect.gen(function*() {
      const leaderOf = yield* leaders
      const capture = yield* captureStates(tell, leaderOf)
      if (capture.failure !== undefined) return capture.failure
      const cut = new Map<GroupName, Part>()
      for (const [name, server] of leaderOf) cut.set(name, yield* fetch(server, capture.id, name))
      return cut
    }),
    defaultTimeoutMs
  )
