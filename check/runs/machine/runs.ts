/** The two ways to run a plan: on a cluster under faults, and on the model alone. Both throw what they find. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../src/raft/Server.ts"
import { carryOut } from "../simulation/replicas/Faults.ts"
import type { Fault } from "../simulation/replicas/Faults.ts"
import { Choices } from "../simulation/replicas/Choices.ts"
import { configurationOf, mend, recoveryLimit } from "../simulation/replicas/Run.ts"
import { electionTimeout } from "../simulation/replicas/SimulatedClocks.ts"
import { Chance } from "../simulation/rules/Chance.ts"
import type { Audit } from "./Audit.ts"
import { Ledger } from "./Ledger.ts"
import { MachineWorld } from "./MachineWorld.ts"
import type { Model, Subject } from "./Model.ts"
import type { MachinePlan, Step } from "./plans.ts"

/** Milliseconds in which the group can commit a command, or move to the new version. */
const settling = 300

/** Milliseconds in which the group usually elects a leader. */
const election = 2 * electionTimeout.max

const durationOf = ({ oldSteps, steps }: MachinePlan): number =>
  [...oldSteps, ...steps].reduce((sum, { pause }) => sum + pause, oldSteps.length > 0 ? election + settling : 0)

/** The faults that begin while commands are submitted. */
export const faultsOf = (plan: MachinePlan): ReadonlyArray<Fault> => {
  const duration = durationOf(plan)
  return plan.cluster.faults.filter(({ at }) => at <= duration)
}

/** Virtual milliseconds for the start, the end of the faults, and the last calls. */
const slack = 6 * recoveryLimit

const snapshotEverywhere = Effect.fnUntraced(function*(world: MachineWorld) {
  for (const id of world.ids) yield* Effect.forkChild(world.program(id)?.snapshot ?? Effect.void)
})

const rejoinAsFollower = Effect.fnUntraced(function*(world: MachineWorld, id: ServerId) {
  world.crash(id, "kill")
  yield* Effect.sleep(election)
  world.start(id)
  yield* Effect.sleep(settling)
})

const takeSteps = Effect.fnUntraced(function*(world: MachineWorld, subject: Subject, plan: MachinePlan) {
  const take = Effect.fnUntraced(function*(author: Audit, { command, leap, pause, reader, submitter }: Step) {
    yield* Effect.sleep(pause)
    // Log time follows the leader's clock.
    if (leap > 0 && world.leading !== undefined) world.troubleClock(world.leading, { kind: "jump", by: leap })
    world.submit(submitter, author, command)
    if (reader !== undefined) world.read(world.ids[reader]!)
  })
  const { oldSteps, steps } = plan
  const [first, second, third] = new Chance(plan.cluster.seed).shuffled(world.ids)
  for (const [n, step] of oldSteps.entries()) {
    // The first server that has the migration misses a command, and gets a snapshot of the old version.
    const missesStep = subject.current.previous !== undefined && n === Math.floor(oldSteps.length / 3)
    if (missesStep) world.crash(first!, "kill")
    yield* take(subject.previous!, step)
    if (missesStep) yield* Effect.delay(snapshotEverywhere(world), settling)
    if (n >= Math.floor(oldSteps.length / 3)) world.upgrade(first!)
    if (n >= Math.floor(2 * oldSteps.length / 3)) world.upgrade(second!)
  }
  for (const [n, step] of steps.entries()) {
    // The first new commands meet a group that still has an old server.
    if (subject.previous !== undefined && n === Math.floor(steps.length / 4)) {
      // The restarts favour the last old server as the leader. A new leader must meet an old follower too.
      yield* rejoinAsFollower(world, third!)
      world.upgrade(third!)
      yield* Effect.sleep(settling)
    }
    yield* take(subject.current, step)
  }
})

/** Reads at every server until each has answered. */
const readEverywhere = Effect.fnUntraced(function*(world: MachineWorld) {
  const unread = new Set(world.ids)
  while (unread.size > 0) {
    yield* world.until(() => world.ids.every((id) => world.program(id) !== undefined))
    for (const id of unread) world.read(id, () => unread.delete(id))
    yield* world.until(() => world.isIdle)
  }
})

export const runOnCluster = (
  subject: Subject,
  plan: MachinePlan,
  model: Model,
  count: (what: string) => void
): void => {
  const { cluster, oldSteps, steps } = plan
  model.begin()
  const world = new MachineWorld(configurationOf(cluster), subject, new Ledger(model), {
    choices: new Choices(cluster.tape),
    chance: new Chance(cluster.seed),
    count
  })
  const story = Effect.gen(function*() {
    yield* readEverywhere(world)
    world.network.conditions = cluster.network
    const faults = faultsOf(plan).map((fault) => carryOut(world, fault))
    yield* Effect.all([takeSteps(world, subject, plan), ...faults], { concurrency: "unbounded", discard: true })
    mend(world)
    yield* world.until(() => world.isIdle)
    // The faults may have swallowed every command, or every command of the new version.
    if (model.applications.length === 0 || oldSteps.length > 0) {
      yield* readEverywhere(world)
      world.submit(0, subject.current, steps.at(-1)!.command)
      yield* world.until(() => world.isIdle)
    }
    yield* readEverywhere(world)
  })
  world.run(story, durationOf(plan) + slack)
}

/** Applies the commands one after another. Most findings need no more, and shrink much faster this way. */
export const runAlone = ({ current, previous }: Subject, { oldSteps, steps }: MachinePlan, model: Model): void => {
  model.begin()
  // The first entries of a log are the leader's no-op, the group's version, and a session.
  let index = 3
  let time = 0
  for (const [author, ofAuthor] of [[previous, oldSteps], [current, steps]] as const) {
    for (const { command, leap, pause } of ofAuthor) {
      const context = { index: ++index, time: time += pause + leap, version: author!.machine.version }
      model.apply(command, author!.encode(command), context, author === previous)
    }
  }
}
