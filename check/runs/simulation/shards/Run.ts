/**
 * One run of a plan: a sharded cluster, clients, an administrator and faults. After the last fault the cluster must
 * recover: every migration completes, each group holds exactly its assigned shards, and every request gets a reply.
 */
import * as Effect from "effect/Effect"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Message } from "../../../../src/raft/Message.ts"
import type { ServerId, Settings } from "../../../../src/raft/Server.ts"
import type { GroupId } from "../../../../src/shards/Configs.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import { serverIds } from "../../../models/scenarios/cluster/Cluster.ts"
import { Counter } from "../../fuzz/Richness.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { Choices } from "../replicas/Choices.ts"
import { Clients, lastPatience } from "../replicas/Clients.ts"
import { carryOut } from "../replicas/Faults.ts"
import { inOrder } from "../replicas/Network.ts"
import type { Recorded } from "../replicas/Observed.ts"
import { aftermath, configurationOf, illegal, mend, recoveryLimit } from "../replicas/Run.ts"
import { Chance } from "../rules/Chance.ts"
import { carryOutChange, wish } from "./SimulatedAdmin.ts"
import { groups } from "./Plan.ts"
import type { ShardedPlan } from "./Plan.ts"
import { gates } from "./CoverageGates.ts"
import { IdentifiedShardedSimulation } from "./IdentifiedShardedSimulation.ts"
import { ShardedSimulation } from "./ShardedSimulation.ts"

/** Of one group of replicas, as `../replicas/Run.ts` has it. */
export interface FinishedLog {
  readonly ids: ReadonlyArray<ServerId>
  readonly steps: ReadonlyArray<Recorded>
  readonly sent: ReadonlyArray<Message>
}

export interface ShardedRunResult {
  readonly settings: Settings
  readonly violation: Violation | undefined
  readonly counts: Readonly<Record<string, number>>
  /** By the group's name. */
  readonly logs: ReadonlyMap<string, FinishedLog>
  readonly history: ReadonlyArray<Operation>
  /** What happened last, in words. */
  readonly story: string
  /** Milliseconds of virtual time. */
  readonly time: number
}

/** Enough for most shards to have one, and few, so that operations meet. */
const keys = ["k0", "k1", "k2", "k3"]

/** By place: how many milliseconds a server's wall clock is ahead. */
const skews = [0, 60, -45, 25, -20, 40, 10, -5, 30]

const sharingOf = ({ controller, servers, shards }: ShardedPlan): Sharding => {
  const ids = serverIds(servers)
  const size = servers / groups
  const all = Array.from(
    { length: groups },
    (_, n): [GroupId, ReadonlyArray<ServerId>] => [n + 1, ids.slice(n * size, (n + 1) * size).sort()]
  )
  return {
    shards,
    groups: new Map(all),
    controller: controller === "first" ? all[0]![1] : all.map(([, members]) => members[0]!)
  }
}

export const runShardedPlan = (plan: ShardedPlan): ShardedRunResult => {
  const counter = new Counter(Object.keys(gates))
  const chance = new Chance(plan.seed)
  let clients: Clients | undefined
  const world = new (plan.identified ? IdentifiedShardedSimulation : ShardedSimulation)({
    sharing: sharingOf(plan),
    pieceSize: plan.pieceSize,
    configuration: configurationOf(plan),
    choices: new Choices(plan.tape),
    chance: chance.branch(),
    conditions: plan.network,
    skews,
    count: (what) => {
      counter.count(what)
      if (what === "shardsMoved" && clients?.wait === true) counter.count("shardsMovedUnderLoad")
      if ((what === "powerCuts" || what === "kills") && world.isMovingAnywhere) counter.count("crashesWhileShardsMove")
    },
    onStep: (change) => counter.step(change, undefined, () => clients?.wait === true)
  })
  clients = new Clients(world, chance, plan.sessionTimeout, {
    keys,
    mayBeOld: (mode) => mode === "stale",
    endOf: (key) => world.endOf(key)
  })
  const ask = clients.client(plan.duration)
  const story = Effect.gen(function*() {
    yield* Effect.all([
      ...Array.from({ length: plan.clients }, () => ask),
      ...plan.faults.map((fault) => carryOut(world, fault)),
      ...plan.changes.map((change) => carryOutChange(world, change)),
      recovery(world, plan.duration)
    ], { concurrency: "unbounded", discard: true })
  })
  let violation = world.run(() => story, plan.duration + recoveryLimit + 2 * lastPatience)
  violation ??= illegal(clients.history)
  return {
    settings: plan.settings,
    violation,
    counts: counter.counts,
    logs: new Map([...world.logs].map(([name, { sent, steps }]) => [name, { ids: world.firstOf(name), sent, steps }])),
    history: clients.history,
    story: world.story,
    time: world.simulator.now
  }
}

/** Then all migrations must end; and what each replica has must be what its group has. */
const recovery = Effect.fnUntraced(function*(world: ShardedSimulation, duration: number) {
  yield* Effect.sleep(duration + aftermath)
  mend(world)
  // What overtakes a piece of a shard makes it slow, which is no matter only in trouble.
  world.network.conditions = inOrder
  if (world.config.groups.length === 0) yield* wish(world, { type: "join", groups: [1] }, recoveryLimit)
  const limit = world.simulator.now + recoveryLimit
  yield* world.until(() => world.isSettled || world.simulator.now > limit)
  if (!world.isSettled) return world.violate("Recovers", `not within ${recoveryLimit} ms: ${world.groupsText}`)
  for (const [g, observed] of world.groups) {
    for (const id of world.firstOf(String(g))) {
      const has = (state: GroupState) => observed.textOf(state) === observed.textOf(observed.state)
      let state: GroupState | undefined
      while (state === undefined || (!has(state) && world.simulator.now <= limit)) {
        const replica = world.program(id)?.groups.get(g)
        if (replica !== undefined) ({ state } = yield* world.within(id, replica.applied))
        yield* Effect.sleep(20)
      }
      if (!has(state)) world.violate("MachinesAgree", `${id} of group ${g} has ${observed.textOf(state).slice(0, 300)}`)
    }
  }
})
