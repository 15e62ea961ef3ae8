// Goal: the timer monitor accepts the quorum checks of a leader that began alone, and still notices a missing one.
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { Timing } from "../../../../../check/runs/simulation/replicas/Timing.ts"
import { World } from "../../../../../check/runs/simulation/replicas/World.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { figure2 } from "../../../../../src/raft/Server.ts"
import type { Server } from "../../../../../src/raft/Server.ts"
import type { Configuration } from "../../../../../src/shell/Configuration.ts"
import type { TakenStep } from "../../../../../src/shell/replica/Observer.ts"

const configuration: Configuration = {
  servers: ["s1"],
  electionTimeout: { min: 150, max: 300 },
  heartbeatInterval: 50,
  maxRaftStateBytes: -1,
  settings: { ...figure2, preVote: true, checkQuorum: true }
}

/** Grows a cluster from one server to three. Returns the leader's state before and after that. */
const grow = () => {
  const world = new World({ configuration, joining: ["s2", "s3"], chance: new Chance(1), choices: new Choices([]) })
  const states: Array<Server> = []
  const violation = world.run(() =>
    Effect.gen(function*() {
      const leader = world.replica(yield* world.leader)!
      yield* Effect.sleep(1000)
      states.push(world.server("s1"))
      yield* leader.reconfigure({ voters: ["s1"], learners: ["s2", "s3"] })
      yield* Effect.sleep(1000)
      yield* leader.reconfigure({ voters: ["s1", "s2", "s3"], learners: [] })
      yield* Effect.sleep(1000)
      states.push(world.server("s1"))
    }), 60_000)
  return { violation, alone: states[0]!, grown: states[1]! }
}

describe("The timer monitor", () => {
  it("raises no alarm when a cluster grows from one server", () => {
    const { grown, violation } = grow()
    expect(violation).toBeUndefined()
    expect(grown).toMatchObject({ role: "leader", members: ["s1", "s2", "s3"] })
  })

  it("notices that a leader stops checking its quorum after the cluster has grown", () => {
    const { alone, grown } = grow()
    const timing = new Timing(configuration, { now: 0, awake: 0 })
    const take = (action: string, before: Server, server: Server, now: number): string | undefined =>
      timing.step({ action, before, step: { server, sends: [] } } as unknown as TakenStep, { now, awake: now })
    expect(take("BecomeLeaderAction", { ...alone, role: "candidate" }, alone, 0)).toBeUndefined()
    const alarms = Array.from({ length: 20 }, (_, n) => take("HeartbeatTimeoutAction", grown, grown, 50 * (n + 1)))
    expect(alarms.find((alarm) => alarm !== undefined)).toMatch(/no CheckQuorumAction within/)
  })
})
