// Goal: status and guarded membership changes go by the servers that respond now. Method: scenarios on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Readable } from "../../../../src/shell/replica/Replica.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { World } from "../../../../check/runs/simulation/replicas/World.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"

const servers = ["s1", "s2", "s3"]

interface Scene {
  readonly world: World
  readonly leader: Pick<Readable<unknown, never, unknown>, "id" | "reconfigure" | "status">
  readonly followers: readonly [ServerId, ServerId]
}

const play = (scenario: (scene: Scene) => Effect.Effect<void, unknown>, checkQuorum = true): void => {
  const configuration = {
    servers,
    electionTimeout: { min: 150, max: 300 },
    heartbeatInterval: 50,
    maxRaftStateBytes: 2000,
    settings: { ...figure2, preVote: true, checkQuorum }
  }
  const world = new World({ configuration, joining: ["s4"], chance: new Chance(1), choices: new Choices([]) })
  const run = () =>
    Effect.gen(function*() {
      yield* (yield* world.clerk()).put("k", "v")
      const leader = world.replica(yield* world.leader)!
      yield* scenario({ world, leader, followers: servers.filter((id) => id !== leader.id) as [ServerId, ServerId] })
    })
  expect(world.run(run, 60_000), world.story).toBeUndefined()
}

test("removing a live server is refused right after another has failed; removing the failed one is not", () => {
  play(Effect.fnUntraced(function*({ followers: [live, failed], leader, world }) {
    world.disconnect(failed)
    expect(yield* leader.reconfigure({ voters: [leader.id, failed].sort(), learners: [], guarded: true }))
      .toEqual({ type: "refused", reason: expect.stringMatching(`^${failed} does not respond, .* quorum`) })
    expect((yield* leader.status).configuration.voters).toEqual([servers])
    expect(yield* leader.reconfigure({ voters: [leader.id, live].sort(), learners: [], guarded: true }))
      .toMatchObject({ type: "done" })
  }))
})

test("a learner that has stopped responding is reported, and gets a vote only without the guard", () => {
  play(Effect.fnUntraced(function*({ leader, world }) {
    yield* leader.reconfigure({ voters: servers, learners: ["s4"] })
    yield* Effect.sleep(1000)
    expect(yield* leader.status).toMatchObject({ caughtUp: ["s4"], unresponsive: [] })
    world.disconnect("s4")
    const promotion = { voters: [...servers, "s4"], learners: [] }
    expect(yield* leader.reconfigure({ ...promotion, guarded: true }))
      .toEqual({ type: "refused", reason: expect.stringMatching(/^s4 does not respond, .* vote/) })
    expect((yield* leader.status).unresponsive).toEqual(["s4"])
    expect(yield* leader.reconfigure(promotion)).toMatchObject({ type: "done" })
  }))
})

test("a follower without peers reports no leader, although its term stays the same", () => {
  play(Effect.fnUntraced(function*({ followers: [id], leader, world }) {
    const { status } = world.replica(id)!
    yield* Effect.sleep(2000)
    const { term } = yield* leader.status
    expect(yield* status).toMatchObject({ leader: leader.id, term })
    world.disconnect(id)
    yield* Effect.sleep(1000)
    expect(yield* status).toMatchObject({ leader: null, term })
    world.connect(id)
    yield* Effect.sleep(1000)
    expect(yield* status).toMatchObject({ leader: leader.id, term })
  }))
})

test("a leader without a quorum reports no leader, also without CheckQuorum", () => {
  play(
    Effect.fnUntraced(function*({ followers, leader, world }) {
      world.disconnect(followers[0])
      yield* Effect.sleep(1000)
      expect(yield* leader.status).toMatchObject({ role: "leader", leader: leader.id })
      world.disconnect(followers[1])
      yield* Effect.sleep(1000)
      expect(yield* leader.status).toMatchObject({ role: "leader", leader: null })
    }),
    false
  )
})
