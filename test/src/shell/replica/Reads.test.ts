// Goal: reads need no log entry, and see everything that was committed when they began. Method: scenarios in the
// simulation.
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Result from "effect/Result"
import { expect, it } from "vitest"
import { valueOf } from "../../../../src/kv/Map.ts"
import { Timeout } from "../../../../src/raft/Election.ts"
import type { Step } from "../../../../src/raft/Message.ts"
import { figure2, InitServer } from "../../../../src/raft/Server.ts"
import { readConfiguration } from "../../../../src/shell/Configuration.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { readModes } from "../../../../src/client/ReadMode.ts"
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import { Reads } from "../../../../src/shell/replica/Reads.ts"
import type { ReadIndexRequest } from "../../../../src/shell/replica/Reads.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import type { Mail } from "../../../../src/shell/Transport.ts"
import { Cluster, serverIds } from "../../../../check/models/scenarios/cluster/Cluster.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { calm } from "../../../../check/runs/simulation/replicas/Network.ts"
import type { Conditions } from "../../../../check/runs/simulation/replicas/Network.ts"
import { World } from "../../../../check/runs/simulation/replicas/World.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { runCommand } from "../../../../check/models/scenarios/story/Script.ts"

const configuration: Configuration = {
  servers: ["s1", "s2", "s3"],
  electionTimeout: { min: 150, max: 300 },
  heartbeatInterval: 50,
  maxRaftStateBytes: -1,
  settings: { ...figure2, preVote: true, checkQuorum: true, lease: 1000 }
}

/** A world in which a sync can take longer than usual, and which records the control messages. */
class SlowDisks extends World {
  /** By so many milliseconds. */
  longer = 0
  /** The text of each control message that was sent. */
  readonly posted: Array<string> = []

  protected override mail(...of: Parameters<World["mail"]>): Mail["Service"] {
    const mail = super.mail(...of)
    const post: typeof mail.post = (dest, text) => {
      this.posted.push(text)
      mail.post(dest, text)
    }
    return { ...mail, post, ask: post }
  }

  protected override diskOf(...of: Parameters<World["diskOf"]>): Disk {
    const disk = super.diskOf(...of)
    return { ...disk, sync: (name) => Effect.delay(disk.sync(name), this.longer) }
  }
}

const tell = (
  story: (world: SlowDisks) => Effect.Effect<void, unknown>,
  conditions: Conditions = calm,
  more: Partial<Configuration> = {}
): void => {
  const world = new SlowDisks({
    configuration: { ...configuration, ...more },
    conditions,
    chance: new Chance(1),
    choices: new Choices([])
  })
  expect(world.run(() => story(world), 60_000), world.story).toBeUndefined()
}

const read = (world: World, id: string, mode: ReadMode) =>
  world.replica(id)!.read!(mode, ({ data }) => valueOf(data, "k"))

it("a hundred reads together take one round, and no entry of the log", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const leader = yield* world.leader
      const before = yield* world.replica(leader)!.status
      const answers = yield* Effect.all(Array.from({ length: 100 }, () => read(world, leader, "linearizable")), {
        concurrency: "unbounded"
      })
      expect(new Set(answers.map((answer) => JSON.stringify(answer)))).toEqual(
        new Set([`{"type":"replied","reply":"v"}`])
      )
      const after = yield* world.replica(leader)!.status
      expect(after.lastIndex).toBe(before.lastIndex)
      expect(after.sent - before.sent).toBeLessThanOrEqual(6)
    })
  )
})

it("a partitioned leader serves stale reads, but no linearizable read, after a new leader has written", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "old")
      const leader = yield* world.leader
      yield* world.until(() => world.server(leader).lastApplied === world.server(leader).commitIndex)
      world.disconnect(leader)
      const late = yield* Effect.forkChild(read(world, leader, "linearizable"), { startImmediately: true })
      expect(yield* read(world, leader, "stale")).toEqual({ type: "replied", reply: "old" })
      yield* clerk.put("k", "new")
      expect((yield* Fiber.join(late)).type).toBe("notLeader")
      world.connect(leader)
    })
  )
})

it("a read with a callback gets the value, or the reason for a refusal", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "old")
      const leader = yield* world.leader
      const read = (id: string, mode: ReadMode) =>
        Effect.callback<string | null>((resume) =>
          world.replica(id)!.readThen!(
            mode,
            ({ data }) => valueOf(data, "k"),
            (answer) => resume(Effect.succeed(answer.type === "replied" ? answer.reply : answer.type))
          )
        )
      for (const mode of readModes)
        expect(yield* read(leader, mode)).toBe("old")
      const others = world.ids.filter((id) => id !== leader)
      for (const id of others) {
        expect(yield* read(id, "linearizable")).toBe("notLeader")
        // It has a word from the leader.
        expect(yield* read(id, "follower")).toBe("old")
      }
      world.disconnect(others[0]!)
      expect(yield* read(others[0]!, "follower")).toBe("notLeader")
      world.connect(others[0]!)
      world.disconnect(leader)
      const late = yield* Effect.forkChild(read(leader, "linearizable"), { startImmediately: true })
      yield* clerk.put("k", "new")
      expect(yield* Fiber.join(late)).toBe("notLeader")
      world.connect(leader)
    })
  )
})

it("a leader with a lease serves a read without a message, and a follower redirects it", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const leader = yield* world.leader
      // Two rounds of heartbeats.
      yield* Effect.sleep(120)
      const { sent } = yield* world.replica(leader)!.status
      expect(yield* read(world, leader, "lease")).toEqual({ type: "replied", reply: "v" })
      expect((yield* world.replica(leader)!.status).sent).toBe(sent)
      const other = world.ids.find((id) => id !== leader)!
      expect(yield* read(world, other, "lease")).toEqual({ type: "notLeader", leader })
    })
  )
})

it("a follower read sees the leader's committed writes, and is refused during a partition", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      const leader = yield* world.leader
      const other = world.ids.find((id) => id !== leader)!
      yield* world.until(() => world.server(other).leaderContact)
      for (let n = 0; n < 20; n++) {
        yield* clerk.put("k", `${n}`)
        expect(yield* read(world, other, "follower")).toEqual({ type: "replied", reply: `${n}` })
      }
      world.disconnect(other)
      yield* clerk.put("k", "new")
      expect((yield* read(world, other, "follower")).type).toBe("notLeader")
      world.connect(other)
    })
  )
})

it("a lease that could overlap the next leader's term is refused at start-up", () => {
  const problems = (lease: number, more: object = {}) => {
    const read = readConfiguration({
      ...configuration,
      clockDrift: 10,
      ...more,
      settings: { ...configuration.settings, lease }
    })
    return Result.isFailure(read) ? read.failure.problems.map(({ reason }) => reason) : []
  }
  expect(problems(1299)).toEqual([])
  expect(problems(1300)).toEqual([
    "130 ms exceeds the safe maximum, electionTimeout.min minus twice clockDrift: 129.9 ms"
  ])
  expect(problems(1299, { clockDrift: 80 })).toEqual([
    "129.9 ms exceeds the safe maximum, electionTimeout.min minus twice clockDrift: 0 ms"
  ])
})

it("a round asks only a majority, and finds another majority when a server is down", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const leader = yield* world.leader
      yield* Effect.sleep(120)
      const sent = () => Effect.map(world.replica(leader)!.status, (status) => status.sent)
      // The first one is asked in both ways: it has confirmed nothing yet.
      for (const messages of [1, 0, 0]) {
        const before = yield* sent()
        expect(yield* read(world, leader, "linearizable")).toEqual({ type: "replied", reply: "v" })
        expect((yield* sent()) - before).toBe(messages)
        yield* Effect.sleep(5)
      }
      for (const other of world.ids.filter((id) => id !== leader)) {
        world.disconnect(other)
        expect(yield* read(world, leader, "linearizable")).toEqual({ type: "replied", reply: "v" })
        world.connect(other)
        yield* Effect.sleep(120)
      }
    })
  )
})

it("a read waits for no disk, while its leader and the others save a write", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "old")
      const leader = yield* world.leader
      yield* read(world, leader, "linearizable")
      world.longer = 60
      const writing = yield* Effect.forkChild(clerk.put("k", "new"), { startImmediately: true })
      for (let n = 0; n < 4; n++) {
        yield* Effect.sleep(10)
        const [took, answer] = yield* Effect.timed(read(world, leader, "linearizable"))
        expect(answer).toEqual({ type: "replied", reply: "old" })
        expect(Duration.toMillis(took)).toBeLessThan(5)
      }
      yield* Fiber.join(writing)
      expect(yield* read(world, leader, "linearizable")).toEqual({ type: "replied", reply: "new" })
    })
  )
})

it("a follower read takes one round trip, because the follower's request confirms the leader", () => {
  tell((world) =>
    Effect.gen(function*() {
      const clerk = yield* world.clerk()
      yield* clerk.put("k", "v")
      const leader = yield* world.leader
      yield* Effect.sleep(120)
      for (const other of world.ids.filter((id) => id !== leader)) {
        const [took, answer] = yield* Effect.timed(read(world, other, "follower"))
        expect(answer).toEqual({ type: "replied", reply: "v" })
        expect(Duration.toMillis(took)).toBeLessThan(25)
      }
    }), { ...calm, delay: [10, 10] })
})

it.each([3, 5])(
  "a follower of %i servers waits for no heartbeat to learn that a write is committed, and is told once",
  (size) => {
    tell(
      (world) =>
        Effect.gen(function*() {
          const clerk = yield* world.clerk()
          yield* clerk.put("k", "first")
          const leader = yield* world.leader
          const sent = Effect.map(world.replica(leader)!.status, (status) => status.sent)
          const others = world.ids.filter((id) => id !== leader)
          for (const other of others)
            yield* read(world, leader, "linearizable").pipe(Effect.andThen(read(world, other, "follower")))
          const [began, before] = [yield* Clock.currentTimeMillis, yield* sent]
          for (const other of others) {
            yield* clerk.put("k", other)
            for (let n = 0; n < 10; n++) {
              const [took, answer] = yield* Effect.timed(read(world, other, "follower"))
              expect(answer).toEqual({ type: "replied", reply: other })
              expect(Duration.toMillis(took)).toBeLessThan(10)
            }
          }
          const heartbeats = Math.ceil(((yield* Clock.currentTimeMillis) - began) / 100)
          // To each: all writes, the heartbeats that were due, and one word more.
          expect((yield* sent) - before).toBeLessThanOrEqual(others.length * (others.length + heartbeats + 1))
        }),
      { ...calm, delay: [1, 1] },
      { servers: serverIds(size), heartbeatInterval: 100 }
    )
  }
)

it("no two rounds send the same request, even if all servers restart between them", () => {
  tell((world) =>
    Effect.gen(function*() {
      for (let life = 0; life < 4; life++) {
        yield* world.leader
        yield* Effect.sleep(120)
        for (const id of [...world.ids, ...world.ids]) expect((yield* read(world, id, "follower")).type).toBe("replied")
        for (const id of world.ids) world.crash(id)
        for (const id of world.ids) world.start(id)
      }
      // A confirmation is matched by its term and number, and an index by its question alone.
      const requests = world.posted.map((text) => JSON.parse(text))
        .flatMap(({ question, vouch }) => question ?? vouch?.join() ?? [])
      expect([requests.length, new Set(requests).size]).toEqual([24, 24])
    })
  )
})

it("a confirmation from before a read began does not count for that read (etcd #20418)", () => {
  const cluster = new Cluster(serverIds(3), figure2)
  for (const command of ["elect s1 by s2 s3", "replicate s1 to s2 s3"]) runCommand(cluster, command)
  const steps = { server: cluster.servers.get("s1")!, state: "", leader: "s1", aside: () => {}, take: () => true }
  const reads = new Reads({
    steps: { ...steps, server: { ...steps.server, lastApplied: steps.server.commitIndex } },
    elapsed: () => 1,
    hastenHeartbeat: () => {},
    patience: 100,
    saved: () => 9,
    asksLeader: false
  })
  let answered = 0
  const ask = () => {
    reads.ask({ mode: "linearizable", see: () => () => answered++, refuse: () => () => {} })
    reads.proceed()
    return reads.questions()[0]!
  }
  const vouched = ({ round, term, to }: ReadIndexRequest) => {
    const counts = reads.vouched(to, term, round)
    reads.proceed()
    return [counts, answered]
  }
  const first = ask()
  expect(vouched(first)).toEqual([true, 1])
  const second = ask()
  expect(vouched(first)).toEqual([false, 1])
  expect(vouched({ ...second, term: 0 })).toEqual([false, 1])
  expect(vouched(second)).toEqual([true, 2])
})

it("a follower's reads share one ReadIndex request, and wait until the returned index is applied", () => {
  const server = { ...InitServer("s2", serverIds(3), figure2), currentTerm: 1, lastApplied: 3 }
  const answered: Array<string> = []
  const steps = { server, state: "", leader: "s1", aside: () => {}, take: () => true }
  const reads = new Reads({
    steps,
    elapsed: () => 1,
    hastenHeartbeat: () => {},
    patience: 100,
    saved: () => 9,
    asksLeader: true
  })
  const ask = (...names: ReadonlyArray<string>) => {
    for (const name of names)
      reads.ask({
        mode: "follower",
        see: () => () => answered.push(name),
        refuse: () => () => {}
      })
    reads.proceed()
    return reads.questions()
  }
  const told = (round: number, index: number) => {
    const counts = reads.told(round, index)
    reads.proceed()
    return [counts, answered.join("")]
  }
  expect(ask("a", "b")).toEqual([{ asks: "index", to: "s1", term: 1, round: 1 }])
  expect(ask("c")).toEqual([])
  expect(told(1, 3)).toEqual([true, "ab"])
  expect(ask()).toEqual([{ asks: "index", to: "s1", term: 1, round: 2 }])
  // Late, or repeated: "c" may have begun after that.
  expect(told(1, 3)).toEqual([false, "ab"])
  expect(told(2, 4)).toEqual([true, "ab"])
  steps.server = { ...server, lastApplied: 4 }
  reads.proceed()
  expect(answered.join("")).toBe("abc")
})

it("the round of many reads begins when no more come, or after 1 ms", () => {
  const alone = InitServer("s1", ["s1"], figure2)
  const elected = Timeout(alone)!.server
  let now = 1
  const answered: Array<string> = []
  const steps = {
    server: { ...elected, lastApplied: elected.commitIndex },
    state: "",
    leader: "s1",
    aside: (...told: ReadonlyArray<() => void>) => told.forEach((tell) => tell()),
    take: (_: string, step: Step | undefined) => {
      if (step !== undefined) steps.server = step.server
      return step !== undefined
    }
  }
  const reads = new Reads({
    steps,
    elapsed: () => now,
    hastenHeartbeat: () => {},
    patience: 100,
    saved: () => 1,
    asksLeader: false
  })
  const ask = (...names: ReadonlyArray<string>) => {
    for (const name of names)
      reads.ask({
        mode: "linearizable",
        see: () => () => answered.push(name),
        refuse: () => () => {}
      })
    reads.proceed()
    return [reads.gathers, answered.join("")]
  }
  // The first ones know of nobody else.
  expect(ask("a", "b")).toEqual([false, "ab"])
  expect([ask("c"), ask("d"), ask()]).toEqual([[true, "ab"], [true, "ab"], [false, "abcd"]])
  expect(ask("e")).toEqual([true, "abcd"])
  now += 10
  expect(ask("f")).toEqual([false, "abcdef"])
  expect([ask("g"), ask()]).toEqual([[true, "abcdef"], [false, "abcdefg"]])
  // Whoever has been alone waits for nobody.
  expect(ask("h")).toEqual([false, "abcdefgh"])
})
