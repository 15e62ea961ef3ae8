/** One run of a plan, and its verdict. */
import * as Effect from "effect/Effect"
import type { Operation } from "../../../tools/linearizability/index.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import { serverIds } from "../../../models/cluster/Cluster.ts"
import { isUndecided } from "../../fuzz/Run.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { Choices } from "../replicas/Choices.ts"
import { speeds } from "../replicas/SimulatedClocks.ts"
import { configurationOf, mend } from "../replicas/Run.ts"
import { Chance } from "../rules/Chance.ts"
import { deleteEverything, readEverything, recoveryLimitMs } from "./FinalAudit.ts"
import { Backups } from "./Backups.ts"
import { Clients } from "./Clients.ts"
import { ExpiryDelays } from "./ExpiryDelays.ts"
import { carryOutAll } from "./Events.ts"
import { History } from "./History.ts"
import { judgeHistory, judgeLocks } from "./HistoryCheck.ts"
import { Monitor } from "./Monitor.ts"
import { reconfigure, settle } from "./Operator.ts"
import { machinesOf } from "./Plan.ts"
import type { SystemPlan } from "./Plan.ts"
import { awaitEmptyBudgets } from "./Pressure.ts"
import { tightMemory, usualMemory } from "./Server.ts"
import type { Stage } from "./Stage.ts"
import { Subscriber } from "./Subscriber.ts"
import { SystemWorld } from "./SystemWorld.ts"
import { Watchers } from "./Watchers.ts"
import { Workload } from "./Workload.ts"

export interface SystemRun {
  readonly violation: Violation | undefined
  readonly counts: Readonly<Record<string, number>>
  readonly history: ReadonlyArray<Operation>
  /** The faults and administrative commands, and the requests that show a violation. */
  readonly story: string
  /** Milliseconds of virtual time. */
  readonly time: number
}

/** The largest deviation of a server's clock from real time. */
const drift = Math.max(...speeds.map((speed) => Math.abs(speed - 1)))
/** The servers' wall clocks start in 2026, a few milliseconds apart. */
const wallClocks = Array.from({ length: 10 }, (_, n) => Date.UTC(2026, 0, 1) + 7 * (n % 3))
/** A run that takes longer has hung. */
const limitMs = 300_000

const sharingOf = (plan: SystemPlan): Sharding | undefined => {
  if (plan.shards === 0) return undefined
  const ids = serverIds(machinesOf(plan))
  const [first, second] = [ids.slice(0, plan.servers), ids.slice(-plan.servers)]
  return { shards: plan.shards, groups: new Map([[1, first], [2, second]]), controller: first }
}

const scenario = Effect.fnUntraced(function*(stage: Stage, monitor: Monitor, plan: SystemPlan) {
  const { events, firstGroups: groups = [1, 2], network } = plan
  const { backups, delays, subscriber, watchers, world } = stage
  yield* Effect.forkChild(monitor.run)
  if (world.sharing !== undefined) yield* reconfigure(world, () => ({ type: "join", groups }), recoveryLimitMs)
  yield* settle(stage, recoveryLimitMs)
  yield* world.until(() => world.leading !== undefined)
  const start = world.now
  world.tell("all", "serve; the events' times count from here")
  world.network.conditions = network
  const followers = [watchers, subscriber].filter((one) => one !== undefined)
  for (const { run } of followers) yield* Effect.forkChild(run)
  yield* carryOutAll(stage, events)
  // Loss delays entries, and causes elections, at any time.
  if (network.lossPercent > 0) delays.ofAll(start, world.now + 1000)
  mend(world)
  const awaitViews = (when: string): Effect.Effect<void> =>
    Effect.forEach(followers, (one) => one.awaitCurrent(when), { discard: true })
  yield* readEverything(stage)
  yield* awaitViews("after the last fault")
  if (backups.isUntried) {
    yield* carryOutAll(stage, [{ at: 0, type: "restore" }])
    yield* readEverything(stage)
    yield* awaitViews("after the restore")
  }
  yield* deleteEverything(stage)
  yield* awaitViews("after the last write")
  yield* awaitEmptyBudgets(world)
  for (const { comparisons = 0, id, writesRefused } of [...world.logs.keys()].flatMap((log) => world.statusesOf(log))) {
    if (comparisons > 0) world.happens("digests.agreed")
    if (writesRefused !== undefined) world.violate("NoFalseAlarm", `${id} refuses writes: ${writesRefused}`)
  }
})

/** `searchBytes`: the memory of each search for a linearization. */
export const runSystemPlan = (plan: SystemPlan, searchBytes?: number): SystemRun => {
  const { maxRaftStateBytes, maxStateBytes, isConverted, pieceSize } = plan
  const counts: Record<string, number> = {}
  const chance = new Chance(plan.seed)
  const configuration = configurationOf({ servers: machinesOf(plan), maxRaftStateBytes, settings: servedSettings })
  const world = new SystemWorld({
    sharing: sharingOf(plan),
    configuration: { ...configuration, ...maxStateBytes === undefined ? {} : { maxStateBytes } },
    memory: plan.profile === "pressure" ? tightMemory : usualMemory,
    pieceSize,
    isConverted,
    startsAlone: plan.startsAlone,
    recordsStates: plan.hasWatchers,
    choices: new Choices(plan.tape),
    chance: chance.branch(),
    skews: wallClocks,
    speeds: chance.shuffled(speeds),
    count: (what) => void (counts[what] = (counts[what] ?? 0) + 1)
  })
  const history = new History(world)
  const delays = new ExpiryDelays(drift, (key) => shardOf(key, world.shards))
  const workload = new Workload(chance.branch(), world.shards, maxStateBytes === undefined ? 0 : 60)
  const clients = new Clients(world, history, workload, chance.branch())
  const [backups, monitor] = [new Backups(world), new Monitor(world, delays)]
  const followers = plan.hasWatchers
    ? {
      watchers: new Watchers(world, history, workload, chance.branch()),
      subscriber: new Subscriber(world, chance.branch())
    }
    : {}
  const stage: Stage = { world, clients, workload, backups, delays, probes: [], ...followers }

  const stopped = world.run(scenario(stage, monitor, plan), limitMs)
  backups.record(history, workload.families)
  // A run that was stopped has requests in flight, which its history lacks.
  const timing = { drift, deadline: delays.deadline }
  const judgement = stopped === undefined ? judgeHistory(history.operations, timing, searchBytes) : undefined
  const found = stopped ?? judgeLocks(history.grants, world.restores, drift) ?? monitor.violation
    ?? stage.watchers?.judge()
  const violation = judgement === undefined || (found !== undefined && isUndecided(judgement)) ? found : judgement
  counts["locksGranted"] = history.grants.length
  return {
    violation: violation && { property: violation.property, detail: violation.detail },
    counts,
    history: history.operations,
    story: [world.story, ...violation === judgement ? ["", ...judgement?.requests ?? []] : []].join("\n"),
    time: world.now
  }
}
