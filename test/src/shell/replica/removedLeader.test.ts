// Goal: a removed leader that finds no successor redirects its clients as soon as it steps down. Method: in the
// simulation, its links close after the followers have received C_new, and before they receive a client's request.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { inOrder } from "../../../../check/runs/simulation/replicas/Network.ts"
import { configurationOf } from "../../../../check/runs/simulation/replicas/Run.ts"
import { World } from "../../../../check/runs/simulation/replicas/World.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { figure2, InForce, Voters } from "../../../../src/raft/Server.ts"

test("a removed leader without a successor redirects its clients when it steps down", () => {
  const stepsDown = []
  const answers = []
  const world = new World({
    configuration: configurationOf({ servers: 3, maxRaftStateBytes: -1, settings: figure2 }),
    chance: new Chance(1),
    choices: new Choices([]),
    conditions: inOrder,
    onStep: ({ taken: { action, before, step } }) => {
      if (before.role === "leader" && step.server.role !== "leader") {
        stepsDown.push({ action, handedOver: before.handedOver, at: world.simulator.now })
      }
    }
  })
  const story = Effect.gen(function*() {
    const leader = yield* world.leader
    const replica = world.replica(leader)
    const others = world.ids.filter((id) => id !== leader)
    const hasNewConfiguration = (id) => !Voters(InForce(world.server(id))).includes(leader)
    for (const id of others) world.network.slowDown(leader, id, 20)
    yield* Effect.sleep(100)
    yield* Effect.forkChild(replica.reconfigure({ voters: others, learners: [] }))
    yield* world.until(() => hasNewConfiguration(leader))
    yield* Effect.sleep(10)
    const request = yield* Effect.forkChild(replica.ask({ type: "open", timeout: 60_000 }))
    yield* world.until(() => others.every(hasNewConfiguration))
    for (const id of others) world.network.close(leader, id)
    const { type } = yield* Fiber.join(request)
    answers.push({ type, at: world.simulator.now })
  })

  expect(world.run(() => story, 10_000), world.story).toBeUndefined()
  expect(stepsDown).toMatchObject([{ action: "FinishChangeAction", handedOver: false }])
  expect(answers).toEqual([{ type: "notLeader", at: stepsDown[0].at }])
})
