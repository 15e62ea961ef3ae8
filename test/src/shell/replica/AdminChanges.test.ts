// Goal: membership changes and leadership transfers work under load, and every client gets a reply. Method: scenarios
// in the simulation.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, it } from "vitest"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import type { Changed, Wish } from "../../../../src/shell/replica/MembershipStatus.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { World } from "../../../../check/runs/simulation/replicas/World.ts"

const configuration: Configuration = {
  servers: ["s1", "s2", "s3"],
  electionTimeout: { min: 150, max: 300 },
  heartbeatInterval: 50,
  maxRaftStateBytes: 2000,
  settings: { ...figure2, preVote: true, checkQuorum: true }
}

const tell = (story: (world: World) => Effect.Effect<void, unknown>, seed = 1): void => {
  const world = new World({ configuration, joining: ["s4", "s5"], chance: new Chance(seed), choices: new Choices([]) })
  expect(world.run(story, 60_000), world.story).toBeUndefined()
}

/** Asks whoever leads, until that one says how it has ended. */
const change = (world: World, wish: Wish): Effect.Effect<Changed> =>
  Effect.gen(function*() {
    for (;;) {
      const changed = yield* world.replica(yield* world.leader)!.reconfigure(wish)
      if (changed.type === "done") return changed
      yield* Effect.sleep(20)
    }
  })

const learning = (world: World, ids: ReadonlyArray<ServerId>) =>
  Effect.gen(function*() {
    for (;;) {
      const { caughtUp } = yield* world.replica(yield* world.leader)!.status
      if (ids.every((id) => caughtUp.includes(id))) return
      yield* Effect.sleep(20)
    }
  })

it("three servers become five, and then three others, while clients write", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      let isOver = false
      const written: Array<string> = []
      const writing = yield* Effect.forkChild(Effect.gen(function*() {
        for (let n = 0; !isOver; n++) {
          yield* clerk.append("k", `${n}.`)
          written.push(`${n}.`)
        }
      }))
      yield* Effect.sleep(100)
      yield* change(world, { voters: ["s1", "s2", "s3"], learners: ["s4", "s5"], places: { s4: "here" } })
      yield* learning(world, ["s4", "s5"])
      const five = yield* change(world, { voters: ["s1", "s2", "s3", "s4", "s5"], learners: [] })
      expect(five).toEqual({
        type: "done",
        configuration: { voters: [["s1", "s2", "s3", "s4", "s5"]], learners: [], places: { s4: "here" } }
      })
      yield* change(world, { voters: ["s3", "s4", "s5"], learners: [] })
      yield* world.until(() => ["s3", "s4", "s5"].includes(world.leading!))
      const before = written.length
      yield* world.until(() => written.length > before + 5)
      isOver = true
      yield* Fiber.join(writing)
      expect(yield* clerk.get("k")).toBe(written.join(""))
    })
  )
})

it("a leader that becomes a learner keeps running, and a removed leader learns of its removal", () => {
  tell((world) =>
    Effect.gen(function*() {
      const voters = ["s1", "s2", "s3"]
      const first = yield* world.leader
      const removed = yield* Effect.forkChild(world.replica(first)!.removed, { startImmediately: true })
      yield* change(world, { voters: voters.filter((id) => id !== first), learners: [first] })
      yield* world.until(() => world.leading !== undefined && world.leading !== first)
      yield* change(world, { voters, learners: [] })
      expect(removed.pollUnsafe()).toBeUndefined()
      const second = yield* world.leader
      const gone = yield* Effect.forkChild(world.replica(second)!.removed, { startImmediately: true })
      yield* change(world, { voters: voters.filter((id) => id !== second), learners: [] })
      yield* Fiber.join(gone)
    })
  )
})

it("a leadership transfer takes a few round trips, and clients wait for the new leader", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const first = yield* world.leader
      const began = world.simulator.now
      const handedOn = yield* Effect.forkChild(world.replica(first)!.transfer(), { startImmediately: true })
      yield* clerk.put("k", "w")
      // (A leader that is gone costs 150 ms at the least.)
      expect(world.simulator.now - began).toBeLessThan(100)
      expect(yield* Fiber.join(handedOn)).toMatchObject({ type: "done" })
      expect(world.leading).not.toBe(first)
      expect(yield* clerk.get("k")).toBe("w")
    })
  )
})

it("a transfer to an unreachable server fails, and the leader serves clients again", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const first = yield* world.leader
      const away = world.ids.slice(0, 3).find((id) => id !== first)!
      world.disconnect(away)
      const handedOn = yield* Effect.forkChild(world.replica(first)!.transfer(away), { startImmediately: true })
      yield* clerk.put("k", "w")
      expect(["refused", "unknown"]).toContain((yield* Fiber.join(handedOn)).type)
      expect(world.leading).toBe(first)
      world.connect(away)
    })
  )
})

it("an invalid admin request is refused with its reason, and one that changes nothing succeeds at once", () => {
  tell((world) =>
    Effect.gen(function*() {
      const leader = world.replica(yield* world.leader)!
      const voters = ["s1", "s2", "s3"]
      const reason = (change: Effect.Effect<Changed>) =>
        Effect.map(change, (changed) => "reason" in changed ? changed.reason : changed.type)
      expect(yield* reason(leader.reconfigure({ voters, learners: [] }))).toBe("done")
      expect(yield* reason(leader.reconfigure({ voters: [], learners: voters }))).toBe("no voter would be left")
      expect(yield* reason(leader.reconfigure({ voters, learners: ["s3"] }))).toBe("s3 can't both vote and learn")
      expect(yield* reason(leader.reconfigure({ voters: [...voters, "s4"], learners: [] }))).toBe(
        "s4 can't vote before having learnt the log"
      )
      expect(yield* reason(leader.transfer("s4"))).toBe("s4 has no vote")
      const follower = world.replica(voters.find((id) => id !== leader.id)!)!
      yield* world.until(() => world.server(follower.id).leaderContact)
      expect(yield* follower.reconfigure({ voters, learners: [] })).toEqual({ type: "notLeader", leader: leader.id })
    })
  )
})
