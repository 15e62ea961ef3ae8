/** Tests of membership changes as clients see them: the cases of the dissertation, etcd/raft and hashicorp/raft. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { InForce, Members } from "../../../src/raft/Server.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Changed } from "../../../src/shell/replica/MembershipStatus.ts"
import type { Lab } from "./Lab.ts"
import { service } from "./Service.ts"
import type { Service } from "./Service.ts"
import { Appends, begin, halves } from "./workloads.ts"

type Ids = ReadonlyArray<ServerId>

const first: Ids = ["s1", "s2", "s3"]
const without = (ids: Ids, ...gone: Ids): Ids => ids.filter((id) => !gone.includes(id))

/** Asks the server once; why not, or "done". */
const ask = (s: Service, id: ServerId, voters: Ids, learners: Ids = []): Effect.Effect<string> =>
  Effect.map(
    s.world.replica(id)!.reconfigure({ voters, learners }),
    (changed) => "reason" in changed ? changed.reason : changed.type
  )

/** So many milliseconds an operator waits for a server, which may have crashed meanwhile, before asking again. */
const operatorPatience = 2000

/** Asks whoever leads, over and over, as an operator does, until these take part and no others. */
const change = (s: Service, voters: Ids, learners: Ids = []): Effect.Effect<Changed> =>
  Effect.gen(function*() {
    for (;;) {
      const asked = s.world.replica(yield* s.world.leader)!.reconfigure({ voters, learners })
      const changed = yield* Effect.raceFirst(asked, Effect.as(Effect.sleep(operatorPatience), undefined))
      if (changed?.type === "done") return changed
      yield* Effect.sleep(20)
    }
  })

/** They take part without a vote, until they have the log. */
const learn = (s: Service, ...ids: Ids): Effect.Effect<void> =>
  Effect.gen(function*() {
    const voters = InForce(s.world.server(yield* s.world.leader)).voters[0]!
    yield* change(s, voters, ids)
    for (;;) {
      const { caughtUp } = yield* s.world.replica(yield* s.world.leader)!.status
      if (ids.every((id) => caughtUp.includes(id))) return
      yield* Effect.sleep(20)
    }
  })

/** They learn the log, and vote then; who voted before and isn't in `stay` goes in the same change. */
const add = (s: Service, stay: Ids, ...ids: Ids): Effect.Effect<void> =>
  Effect.andThen(learn(s, ...ids), Effect.asVoid(change(s, [...stay, ...ids])))

export const membership: ReadonlyArray<Lab> = [
  service("D-4", "a second change is refused until the first is committed", 3, function*(s) {
    const leader = yield* s.world.leader
    const client = yield* s.client()
    yield* client.put("k", "v")
    const others = without(first, leader)
    for (const id of others) s.world.cut(leader, id)
    const under = yield* Effect.forkChild(ask(s, leader, first, ["s4"]), { startImmediately: true })
    yield* s.world.until(() => InForce(s.world.server(leader)).learners.includes("s4"))
    const second = yield* ask(s, leader, first, ["s5"])
    s.expect(second === "another change is in progress", `the second is refused, not: ${second}`)
    s.expect(under.pollUnsafe() === undefined, "the first waits for a majority")
    s.heal()
    yield* change(s, first, ["s4"])
    yield* change(s, first, ["s5"])
  }, { joining: ["s4", "s5"] }),

  service(
    "D-6",
    "E-7: a new server catches up before it votes, so another server's failure meanwhile blocks nothing",
    3,
    function*(s) {
      const client = yield* s.client()
      for (let n = 0; n < 30; n++) yield* client.append("k", `${n} and some more. `)
      const leader = yield* s.world.leader
      s.expect(s.world.server(leader).log.lastIncludedIndex > 0, "the leader no longer has the whole log")
      const early = yield* ask(s, leader, [...first, "s4"])
      s.expect(early === "s4 can't vote before having learnt the log", `a blank server gets no vote: ${early}`)
      s.world.cut(leader, "s4")
      yield* change(s, first, ["s4"])
      s.crash(without(first, leader)[0]!)
      yield* client.append("k", "without two")
      s.heal()
      yield* add(s, first, "s4")
      s.expect(s.world.server("s4").log.lastIncludedIndex > 0, "it was sent the snapshot")
      yield* client.append("k", "with s4")
    },
    { joining: ["s4"], configuration: (usual) => ({ ...usual, maxRaftStateBytes: 1000 }) }
  ),

  service(
    "D-9",
    "E-9 HC-2: a leader that removes itself completes the change, and a successor is elected promptly",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      const gone = yield* Effect.forkChild(s.world.replica(leader)!.removed, { startImmediately: true })
      const rest = without(first, leader)
      yield* change(s, rest)
      const began = s.world.simulator.now
      yield* client.put("k", "w")
      const took = s.world.simulator.now - began
      s.expect(
        took < 2 * s.configuration.electionTimeout.max,
        `clients wait less than two election timeouts, not ${took.toFixed(0)} ms`
      )
      s.expect(rest.includes(s.world.leading!), "one of the others leads")
      yield* s.world.until(() => gone.pollUnsafe() !== undefined)
      return `${took.toFixed(0)} ms`
    }
  ),

  service(
    "D-14",
    "E-10 E-11: joint consensus adds two servers, then replaces all with three others, and loses no write",
    3,
    function*(s) {
      const appends = new Appends(s, yield* s.clients(3))
      const led = new Map<ServerId, string>()
      s.watch("a leader goes from one group of voters to another by way of both", (id) => {
        const server = s.world.server(id)
        const { voters } = InForce(server)
        const before = led.get(id)
        if (server.role === "leader") led.set(id, JSON.stringify(voters))
        else led.delete(id)
        return before === undefined || voters.length === 2 || before === JSON.stringify(voters)
          || before.endsWith(`,${JSON.stringify(voters[0])}]`)
      })
      const work = yield* begin((over) => appends.run(over, 20))
      yield* Effect.sleep(200)
      yield* add(s, first, "s4", "s5")
      yield* add(s, [], "s6", "s7", "s8")
      s.crash(...first, "s4", "s5")
      yield* Effect.sleep(1000)
      yield* work.end
      yield* appends.check
      return `${appends.count} operations`
    },
    { joining: ["s4", "s5", "s6", "s7", "s8"] }
  ),

  service(
    "D-2",
    "a configuration takes effect when it is appended, and is undone when another leader overwrites it",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const old = yield* s.world.leader
      yield* learn(s, "s4", "s5")
      for (const id of without(first, old)) s.world.cut(old, id)
      const groups = (id: ServerId) => JSON.stringify(InForce(s.world.server(id)).voters)
      yield* Effect.forkChild(ask(s, old, [...first, "s4", "s5"]), { startImmediately: true })
      yield* s.world.until(() => groups("s4") === JSON.stringify([first, [...first, "s4", "s5"]]))
      s.expect(groups("s4") === groups(old), "leader and newcomer go by both groups, though nothing is decided")
      yield* s.world.until(() => s.world.leading !== old)
      s.heal()
      yield* client.put("k", "w")
      yield* s.world.until(() => s.ids.every((id) => groups(id) === JSON.stringify([first])))
    },
    { joining: ["s4", "s5"] }
  ),

  service(
    "D-3",
    "a server accepts entries from a leader that is not in its configuration, when a quorum needs it",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      const [away] = without(first, leader)
      for (const id of without(s.ids, away!)) s.world.cut(away!, id)
      yield* add(s, first, "s4")
      yield* s.world.until(() => s.world.leading !== undefined)
      yield* s.world.replica(yield* s.world.leader)!.transfer("s4")
      s.expect(s.world.leading === "s4", "the newcomer leads")
      s.expect(!Members(InForce(s.world.server(away!))).includes("s4"), `${away} doesn't know of it`)
      s.crash(leader)
      s.heal()
      yield* client.put("k", "w")
      s.expect(Members(InForce(s.world.server(away!))).includes("s4"), "three of four have this")
    },
    { joining: ["s4"] }
  ),

  service(
    "E-4",
    "campaign_learner_must_vote: a learner that has not seen its promotion still grants a vote",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      yield* learn(s, "s4")
      for (const id of first) s.world.cut("s4", id)
      yield* change(s, [...first, "s4"])
      s.expect(InForce(s.world.server("s4")).learners.includes("s4"), "s4 takes itself for a learner")
      s.crash(leader)
      s.heal()
      yield* client.put("k", "w")
      s.expect(s.world.server("s4").votedFor === s.world.leading, "two of four wouldn't do")
    },
    { joining: ["s4"] }
  ),

  service(
    "D-11",
    "a server that has not seen its removal keeps starting elections, and disrupts nothing",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const leader = yield* s.world.leader
      const [gone] = without(first, leader)
      const rest = without(first, gone!)
      for (const id of rest) s.world.cut(gone!, id)
      yield* change(s, rest)
      yield* client.put("k", "w")
      const { currentTerm } = s.world.server(leader)
      s.watch("leader and term stay", (id) => id === gone || s.world.server(id).currentTerm === currentTerm)
      s.heal()
      yield* Effect.sleep(10_000)
      const terms = s.world.server(gone!).currentTerm - currentTerm
      s.expect(terms > 5, "it has tried all the time")
      return `${terms} terms`
    },
    { settings: { preVote: false, checkQuorum: true } }
  ),

  service(
    "D-12",
    "a leader that crashes at any point of a membership change is replaced, and the change can be retried",
    3,
    function*(s) {
      const all = s.ids
      const sides: ReadonlyArray<Ids> = [["s3", "s4", "s5"], first]
      const client = yield* s.client()
      yield* change(s, first, ["s4", "s5"])
      const found = { old: 0, both: 0, new: 0 }
      for (let round = 0; round < 16; round++) {
        const voters = sides[round % 2]!
        const learners = without(all, ...voters)
        yield* client.append("k", `${round}.`)
        const leader = yield* s.world.leader
        yield* Effect.forkChild(ask(s, leader, voters, learners), { startImmediately: true })
        yield* Effect.sleep(s.chance.between(0, 12))
        const groups = InForce(s.world.server(leader)).voters
        found[groups.length === 2 ? "both" : groups[0]!.join() === voters.join() ? "new" : "old"]++
        s.crash(leader)
        yield* client.append("k", `${round}!`)
        s.start(leader)
        yield* change(s, voters, learners)
      }
      return `crashes before the change ${found.old}, during ${found.both}, after ${found.new}`
    },
    { joining: ["s4", "s5"] }
  ),

  service(
    "E-14",
    "E-15: one change replaces the leader with a new server; the old leader steps down and never campaigns again",
    3,
    function*(s) {
      const client = yield* s.client()
      yield* client.put("k", "v")
      const old = yield* s.world.leader
      yield* add(s, without(first, old), "s4")
      yield* client.put("k", "w")
      s.expect(s.world.leading !== old, "another one leads")
      s.watch("the old leader only listens", (id) => id !== old || s.world.server(old).role === "follower")
      yield* Effect.sleep(10_000)
      yield* client.put("k", "x")
    },
    { joining: ["s4"] }
  ),

  service(
    "J-17",
    "HC-17: members and leaders change at random, with crashes and partitions; all finally agree on the members",
    5,
    function*(s) {
      const appends = new Appends(s, yield* s.clients(3))
      const work = yield* begin((over) => appends.run(over, 50))
      for (let round = 0; round < 5; round++) {
        const order = s.chance.shuffled(s.ids)
        const count = 2 + s.chance.below(4)
        const changing = yield* Effect.forkChild(change(s, order.slice(0, count), order.slice(count)), {
          startImmediately: true
        })
        yield* Effect.sleep(s.chance.between(0, 30))
        const victim = s.chance.pick(s.ids)
        if (s.chance.percent(50)) s.divide(...halves(s))
        else s.crash(victim)
        yield* Effect.sleep(s.chance.between(0, 1500))
        s.heal()
        if (!s.world.isUp(victim)) s.start(victim)
        yield* Fiber.join(changing)
        yield* s.world.replica(yield* s.world.leader)!.transfer()
      }
      yield* change(s, s.ids)
      yield* work.end
      yield* appends.check
      yield* s.settled
      s.expect(
        new Set(s.ids.map((id) => JSON.stringify(InForce(s.world.server(id))))).size === 1,
        "all go by the same configuration"
      )
      return `${appends.count} operations in ${(s.world.simulator.now / 1000).toFixed(0)} s`
    }
  )
]
