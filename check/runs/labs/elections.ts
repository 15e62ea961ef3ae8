/** The Raft suite of the MIT labs, part A: leader election. */
import type { Lab } from "./Lab.ts"
import { scenario } from "./Lab.ts"
import { electionPatience } from "../simulation/rules/Harness.ts"

export const elections: ReadonlyArray<Lab> = [
  scenario("RA-1", "InitialElection: one leader is elected, and leader and term stay the same", 3, function*(h) {
    const leader = yield* h.checkOneLeader()
    yield 50
    const term = h.checkTerms()
    h.expect(term >= 1, "the first term is 1 or later")
    yield 2 * electionPatience
    h.expect(h.checkTerms() === term, "no election without a failure")
    h.expect((yield* h.checkOneLeader()) === leader, "the leader is still there")
  }),

  scenario("W-1", "without faults, the term is unchanged after 60 s", 5, function*(h) {
    yield* h.one("x", 5)
    const term = h.checkTerms()
    h.watch("all servers keep to the term", () => h.ids.every((id) => h.term(id) === term))
    yield 60_000
  }),

  scenario("RA-2", "ReElection: a partitioned leader is replaced, its return changes nothing, and a minority elects no leader", 3, function*(h) {
    const leader1 = yield* h.checkOneLeader()
    h.disconnect(leader1)
    yield* h.checkOneLeader()
    h.connect(leader1)
    const leader2 = yield* h.checkOneLeader()
    h.disconnect(leader2, h.after(leader2))
    h.watch("no leader without a quorum", () => h.noLeader())
    yield 2 * electionPatience
    h.unwatch("no leader without a quorum")
    h.connect(h.after(leader2))
    yield* h.checkOneLeader()
    h.connect(leader2)
    yield* h.checkOneLeader()
  }),

  scenario("RA-3", "ManyElections: seven servers have a leader while up to three random ones are partitioned", 7, function*(h) {
    let replaced = 0
    let leader = yield* h.checkOneLeader()
    for (let round = 0; round < 9 || replaced === 0; round++) {
      const cut = [0, 1, 2].map(() => h.chance.pick(h.ids))
      h.disconnect(...cut)
      if (cut.includes(leader)) replaced++
      leader = yield* h.checkOneLeader()
      h.expect(!cut.includes(leader), "the leader is in the majority")
      h.connect(...cut)
    }
    yield* h.checkOneLeader()
    return `leaders replaced: ${replaced}`
  }),

  scenario("W-10", "ManyElections: four of seven servers elect a leader, whichever three are partitioned", 7, function*(h) {
    let leader = yield* h.checkOneLeader()
    for (let round = 0; round < 10; round++) {
      const others = h.chance.shuffled(h.ids.filter((id) => id !== leader))
      const cut = round % 2 === 0 ? [leader, ...others.slice(0, 2)] : others.slice(0, 3)
      h.disconnect(...cut)
      const elected = yield* h.checkOneLeader()
      h.expect(!cut.includes(elected), "the leader is one of the four")
      h.connect(...cut)
      leader = yield* h.checkOneLeader()
    }
  })
]
