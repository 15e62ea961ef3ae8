// Goal: a server reports a replay until it can serve, and its leader prefers another successor. Method: replicas on
// virtual time, with a counter whose entries take time when the test says so.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { ReplicaStatus } from "../../../../src/shell/replica/Replica.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member, VirtualCluster } from "./virtualCluster.ts"

interface Scene extends VirtualCluster<number> {
  readonly first: Member<number>
  readonly follower: Member<number>
  readonly other: Member<number>
  /** The time that each entry of the initial log takes from now on, and that of each later entry. */
  readonly applyMs: { initial: number; later: number }
}

const entries = 400

/** Runs a scenario after all servers have applied `entries` writes. `other` comes after `follower` among the voters. */
const withLog = (scenario: (scene: Scene) => Generator<Effect.Effect<unknown>, void, never>, position = 0): void => {
  const applyMs = { initial: 0, later: 0 }
  let block: (ms: number) => void
  const apply: typeof counter.apply = (sum, index, entry) => {
    const ms = sum < entries ? applyMs.initial : applyMs.later
    if (ms > 0) block(ms)
    return counter.apply(sum, index, entry)
  }
  onVirtualCluster({ ...counter, apply }, {}, function*(cluster) {
    block = cluster.block
    const first = yield* cluster.leader()
    yield* write(first, entries)
    yield* Effect.sleep(200)
    const followers = cluster.members.filter((one) => one !== first)
    yield* scenario({ ...cluster, first, follower: followers[position]!, other: followers[1 - position]!, applyMs })
  })
}

const write = ({ replica }: Member<number>, count: number): Effect.Effect<unknown> =>
  Effect.all(Array.from({ length: count }, () => replica.ask(1)), { concurrency: "unbounded" })

const restart = (member: Member<number>): Effect.Effect<void> => Effect.andThen(member.stop, member.start)

/** Waits for the first status that `/health` would accept. */
const firstHealthy = Effect.fnUntraced(function*(member: Member<number>) {
  for (let polls = 0;; polls++) {
    expect(polls, "the replay does not end").toBeLessThan(1000)
    const status: ReplicaStatus = yield* member.replica.status
    if (status.leader !== null && status.replaying === undefined) return status
    yield* Effect.sleep(10)
  }
})

test("a restarted follower replays until it has applied its log, and its leader knows", () =>
  withLog(function*({ applyMs, first, follower }) {
    applyMs.initial = 10
    yield* restart(follower)
    yield* Effect.sleep(3000)
    expect(yield* follower.replica.status).toMatchObject({ replaying: true, leader: first.id })
    expect(yield* first.replica.status).toMatchObject({ replayingFollowers: [follower.id] })
    expect(yield* firstHealthy(follower)).toMatchObject({ sum: entries })
    yield* Effect.sleep(10)
    expect(yield* first.replica.status).not.toHaveProperty("replayingFollowers")
  }))

test("after a restart of all servers, neither the new leader nor a follower is healthy before its replay", () =>
  withLog(function*({ applyMs, members }) {
    applyMs.initial = 5
    for (const member of members) yield* member.stop
    for (const member of members) yield* member.start
    const statuses = yield* Effect.forEach(members, firstHealthy, { concurrency: "unbounded" })
    expect(statuses).toMatchObject(members.map(() => ({ sum: entries })))
  }))

test("a replay includes the entries that were committed while it ran", () =>
  withLog(function*({ applyMs, first, follower }) {
    applyMs.initial = 10
    yield* restart(follower)
    yield* Effect.sleep(1000)
    yield* write(first, 200)
    yield* Effect.sleep(200)
    applyMs.later = 10
    expect(yield* firstHealthy(follower)).toMatchObject({ sum: entries + 200 })
  }))

test("a replay ends under a load that never lets the follower apply everything", () =>
  withLog(function*({ applyMs, first, follower }) {
    yield* follower.stop
    applyMs.later = 5
    for (let n = 0; n < 20; n++) yield* Effect.forkChild(Effect.forever(Effect.suspend(() => write(first, 1))))
    yield* follower.start
    const { lastApplied } = yield* firstHealthy(follower)
    expect((yield* first.replica.status).commitIndex - lastApplied).toBeLessThan(60)
  }))

test("a replay ends when the follower keeps a steady distance of more than a short round", () =>
  withLog(function*({ applyMs, first, follower }) {
    yield* follower.stop
    applyMs.later = 5
    for (let n = 0; n < 100; n++) yield* Effect.forkChild(Effect.forever(Effect.suspend(() => write(first, 1))))
    yield* follower.start
    yield* Effect.sleep(20_000)
    expect((yield* follower.replica.status).replaying).toBeUndefined()
  }))

test("a follower that lags behind a busy leader does not replay", () =>
  withLog(function*({ applyMs, first, members }) {
    applyMs.later = 5
    yield* Effect.forkChild(write(first, 500))
    let longestLag = 0
    for (let n = 0; n < 100; n++) {
      yield* Effect.sleep(50)
      for (const member of members) {
        const { commitIndex, lastApplied, replaying } = yield* member.replica.status
        expect(replaying).toBeUndefined()
        longestLag = Math.max(longestLag, commitIndex - lastApplied)
      }
    }
    expect(longestLag).toBeGreaterThan(400)
  }))

test("a follower that has missed entries replays them", () =>
  withLog(function*({ applyMs, first, follower }) {
    follower.delay = () => Infinity
    yield* write(first, 200)
    yield* Effect.sleep(2000)
    applyMs.later = 10
    follower.delay = () => 1
    expect(yield* firstHealthy(follower)).toMatchObject({ sum: entries + 200 })
  }))

test("a repeated heartbeat from before the stop does not end a replay", () =>
  withLog(function*({ first, follower }) {
    yield* follower.stop
    follower.delay = () => Infinity
    yield* write(first, 20)
    yield* Effect.sleep(200)
    yield* follower.start
    follower.delay = ({ again }) => again === true ? 1 : 200
    expect(yield* firstHealthy(follower)).toMatchObject({ sum: entries + 20 })
  }))

test("a snapshot does not end a replay before the entries after it arrive", () =>
  withLog(function*({ first, follower }) {
    const isChunk = ({ message }: Parcel): boolean => message.type === "InstallSnapshotRequest"
    follower.delay = () => Infinity
    yield* write(first, 10)
    yield* first.replica.snapshot
    follower.delay = (parcel) => isChunk(parcel) ? Infinity : 1
    yield* Effect.sleep(200)
    yield* write(first, 10)
    follower.delay = (parcel) => isChunk(parcel) ? 1 : 200
    expect(yield* firstHealthy(follower)).toMatchObject({ sum: entries + 20 })
  }))

test.each([0, 1])(
  "a transfer without a name passes over follower %d while it replays",
  (position) =>
    withLog(function*({ applyMs, first, follower, other }) {
      applyMs.initial = 10
      yield* restart(follower)
      other.delay = () => 30
      yield* Effect.sleep(2000)
      expect(yield* first.replica.transfer()).toMatchObject({ type: "done" })
      expect(yield* other.replica.ask(1)).toMatchObject({ type: "replied" })
      expect(yield* follower.replica.status).toMatchObject({ role: "follower", replaying: true })
    }, position)
)

test("a leader that removes itself passes over a follower that replays", () =>
  withLog(function*({ applyMs, first, follower, other }) {
    applyMs.initial = 10
    yield* restart(follower)
    yield* Effect.sleep(500)
    yield* first.replica.reconfigure({ voters: [follower.id, other.id], learners: [] })
    yield* Effect.sleep(200)
    expect(yield* follower.replica.status).toMatchObject({ leader: other.id, replaying: true })
  }))

test.each(["is named", "is the only one that responds"])(
  "a follower that replays takes over if it %s",
  (why) =>
    withLog(function*({ applyMs, first, follower, other }) {
      applyMs.initial = 10
      yield* restart(follower)
      if (why !== "is named") yield* other.stop
      yield* Effect.sleep(2000)
      expect(yield* first.replica.transfer(why === "is named" ? follower.id : undefined)).toMatchObject({
        type: "done"
      })
      expect(yield* follower.replica.status).toMatchObject({ role: "leader", replaying: true })
    })
)

test.each(["lacks entries", "has just stopped"])(
  "a follower that replays takes over if the other one %s",
  (trouble) =>
    withLog(function*({ applyMs, first, follower, other }) {
      applyMs.initial = 10
      yield* restart(follower)
      yield* Effect.sleep(500)
      if (trouble === "has just stopped") yield* other.stop
      else {
        other.delay = ({ message }) => "entries" in message && message.entries.length > 0 ? Infinity : 1
        yield* write(first, 5)
      }
      yield* Effect.sleep(300)
      expect(yield* first.replica.transfer()).toMatchObject({ type: "done" })
      expect((yield* first.replica.status).leader).toBe(follower.id)
    })
)

test("a lost notice is renewed, and one whose end is lost lapses", () =>
  withLog(function*({ applyMs, first, follower }) {
    applyMs.initial = 10
    first.loses = () => true
    yield* restart(follower)
    yield* Effect.sleep(500)
    expect(yield* first.replica.status).not.toHaveProperty("replayingFollowers")
    first.loses = () => false
    yield* Effect.sleep(200)
    first.loses = ({ text }) => text.includes("false")
    yield* firstHealthy(follower)
    yield* Effect.sleep(100)
    expect(yield* first.replica.status).toMatchObject({ replayingFollowers: [follower.id] })
    yield* Effect.sleep(1200)
    expect(yield* first.replica.status).not.toHaveProperty("replayingFollowers")
  }))
