/** Tests of leadership transfer (diss. 3.10) while clients write: the cases of etcd/raft and hashicorp/raft. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Lab } from "./Lab.ts"
import { service, unreliable } from "./Service.ts"
import type { Service } from "./Service.ts"
import { Appends, begin } from "./workloads.ts"

/** Asks the server to hand leadership on; why not, or "done". */
const handOn = (s: Service, from: ServerId, to?: ServerId): Effect.Effect<string> =>
  Effect.map(s.world.replica(from)!.transfer(to), (changed) => "reason" in changed ? changed.reason : changed.type)

export const transfers: ReadonlyArray<Lab> = [
  service(
    "D-15",
    "HC-15: leadership moves around seven servers, one term per transfer, and a client waits only a few round trips",
    7,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      let slowest = 0
      for (let n = 0; n < 14; n++) {
        const from = yield* s.world.leader
        const to = s.after(from)
        const { currentTerm } = s.world.server(from)
        const began = s.world.simulator.now
        const handing = yield* Effect.forkChild(handOn(s, from, to), { startImmediately: true })
        yield* client.append("k", `${n}.`)
        slowest = Math.max(slowest, s.world.simulator.now - began)
        const said = yield* Fiber.join(handing)
        s.expect(said === "done" && s.world.leading === to, `${to} leads after ${from}: ${said}`)
        s.expect(s.world.server(to).currentTerm === currentTerm + 1, "in the next term")
      }
      s.expect(
        slowest < s.configuration.electionTimeout.min,
        `nobody waits for an election timeout, but ${slowest.toFixed(0)} ms`
      )
      return `${slowest.toFixed(0)} ms at most`
    }
  ),

  service(
    "E-35",
    "LeaderTransfer: to the leader itself, a non-member, a learner, an unreachable server, and during another transfer",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      const [away, well] = [1, 2].map((n) => ["s1", "s2", "s3"][(["s1", "s2", "s3"].indexOf(leader) + n) % 3]!) as [
        ServerId,
        ServerId
      ]
      const voters = ["s1", "s2", "s3"]
      const says = (expected: string, said: string) => s.expect(said === expected, `"${expected}", not "${said}"`)
      says("done", yield* handOn(s, leader, leader))
      says("s9 has no vote", yield* handOn(s, leader, "s9"))
      yield* s.world.replica(leader)!.reconfigure({ voters, learners: ["s4"] })
      says("s4 has no vote", yield* handOn(s, leader, "s4"))
      s.world.disconnect(away)
      yield* client.put("k", "w")
      const began = s.world.simulator.now
      const handing = yield* Effect.forkChild(handOn(s, leader, away), { startImmediately: true })
      const again = yield* Effect.forkChild(handOn(s, leader, away), { startImmediately: true })
      // Both have been taken by then.
      yield* Effect.sleep(10)
      says("a leadership transfer to another server is in progress", yield* handOn(s, leader, well))
      yield* client.put("k", "x")
      const { max } = s.configuration.electionTimeout
      s.expect(s.world.simulator.now - began < 2 * max, "clients are served again after an election timeout")
      says(`${away} did not have the whole log within ${max} ms`, yield* Fiber.join(handing))
      says(`${away} did not have the whole log within ${max} ms`, yield* Fiber.join(again))
      s.expect(s.world.leading === leader, "the leader is still the same")
      says("done", yield* handOn(s, leader, well))
      says("done", yield* handOn(s, well, leader))
      s.expect(s.world.leading === leader, "and is so again when it was handed there and back")
    },
    { joining: ["s4"] }
  ),

  service(
    "HC-15",
    "E-35: the target of a transfer that is behind the compacted log receives the snapshot first",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      const behind = s.after(leader)
      s.world.disconnect(behind)
      for (let n = 0; n < 30; n++) yield* client.append("k", `${n} and some more. `)
      s.expect(
        s.world.server(leader).log.lastIncludedIndex > s.world.server(behind).commitIndex,
        "the leader's log is too short for it"
      )
      s.world.connect(behind)
      const said = yield* handOn(s, leader, behind)
      s.expect(said === "done" && s.world.leading === behind, `${behind} leads: ${said}`)
    },
    {
      settings: { preVote: true, checkQuorum: true },
      configuration: (usual) => ({ ...usual, maxRaftStateBytes: 1000 })
    }
  ),

  service(
    "HC-17",
    "repeated leadership transfers on a network that loses and duplicates messages lose nothing",
    5,
    function*(s) {
      s.world.network.conditions = unreliable
      const appends = new Appends(s, yield* s.clients(3))
      const work = yield* begin((over) => appends.run(over, 50))
      let handed = 0
      for (let n = 0; n < 15; n++) {
        if ((yield* handOn(s, yield* s.world.leader)) === "done") handed++
        yield* Effect.sleep(s.chance.between(100, 500))
      }
      yield* work.end
      yield* appends.check
      s.expect(handed > 5, `most times another one leads, not only ${handed}`)
      return `${handed} of 15, ${appends.count} operations in ${(s.world.simulator.now / 1000).toFixed(0)} s`
    }
  )
]
