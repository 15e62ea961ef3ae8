// Goal: real replicas on virtual time notice a state that is made to differ, and raise no alarm otherwise.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { describe, expect, it } from "vitest"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { DivergenceError } from "../../../../src/shell/digests/DivergenceError.ts"
import { withSnapshotDigest } from "../../../../src/shell/digests/hash.ts"
import { replicaProblems } from "../../../../src/shell/monitoring/Health.ts"
import { onVirtualCluster } from "../replica/virtualCluster.ts"
import type { Member } from "../replica/virtualCluster.ts"

interface Sum {
  sum: number
}

const adder: Machine<Sum, number, number> = withSnapshotDigest({
  init: { sum: 0 },
  encode: String,
  apply: ({ sum }, _, { type, value }) =>
    type === "command"
      ? { state: { sum: sum + Number(value) }, reply: sum + Number(value) }
      : { state: { sum }, reply: undefined },
  piecesOf: ({ sum }) => [`${sum}`],
  fromPieces: ([sum]) => ({ sum: Number(sum) }),
  gauges: {}
})

/** Adds to the member's state after its next entry. */
const damage = ({ replica }: Member<Sum>, by: number): void =>
  replica.onApplied((_, state) => {
    state.sum += by
    by = 0
  })

/** The error with which the member has stopped, if it has. */
const endOf = ({ replica }: Member<Sum>): Effect.Effect<unknown> =>
  Effect.catchCause(replica.failed, (cause) => Effect.succeed(Cause.squash(cause))).pipe(
    Effect.timeoutOption(1),
    Effect.map(Option.getOrUndefined)
  )

const statusOf = ({ replica }: Member<Sum>) => replica.status

describe("Replicas with equal states", () => {
  it("agree again and again under load, with snapshots and a member that installs one", () =>
    onVirtualCluster(adder, { maxRaftStateBytes: 100 }, function*({ leader, members }) {
      const first = yield* leader()
      const late = members.find((one) => one !== first)!
      for (let n = 0; n < 500; n++) {
        late.delay = () => n > 100 && n < 300 ? Infinity : 1
        expect((yield* first.replica.ask(1)).type).toBe("replied")
        yield* Effect.sleep(10)
      }
      yield* Effect.sleep(1000)
      for (const member of members) {
        const { comparedIndex, comparisons, lastIndex, writesRefused } = yield* statusOf(member)
        expect(comparisons).toBeGreaterThan(5)
        expect([comparedIndex, writesRefused, yield* endOf(member)]).toEqual([lastIndex, undefined, undefined])
      }
    }))

  it("hash nothing while the group is idle", () => {
    let hashed = 0
    const of = (state: Sum) => (hashed++, adder.digest!.of(state))
    onVirtualCluster({ ...adder, digest: { format: "counted", of } }, {}, function*({ leader }) {
      const first = yield* leader()
      yield* Effect.sleep(2000)
      hashed = 0
      yield* Effect.sleep(10_000)
      expect(hashed).toBe(0)
      yield* first.replica.ask(1)
      yield* Effect.sleep(600)
      expect(hashed).toBe(3)
    })
  })
})

describe("A replica whose state differs from that of a majority", () => {
  it.each(["follower", "leader"])(
    "stops within a second and names the index, as a %s",
    (role) =>
      onVirtualCluster(adder, {}, function*({ leader, members }) {
        const first = yield* leader()
        const odd = role === "leader" ? first : members.find((one) => one !== first)!
        const others = members.filter((one) => one !== odd)
        yield* Effect.sleep(100)
        damage(odd, 100)
        yield* first.replica.ask(1)
        const { lastIndex } = yield* statusOf(first)
        yield* Effect.sleep(1000)
        const error = yield* endOf(odd)
        expect(error).toBeInstanceOf(DivergenceError)
        expect((error as Error).message).toContain(
          `the state of ${odd.id} differs from that of a majority at index ${lastIndex}`
        )
        yield* Effect.sleep(3000)
        expect(yield* (yield* leader(others)).replica.ask(1)).toEqual({ type: "replied", reply: 2 })
        expect(yield* Effect.forEach(others, endOf)).toEqual([undefined, undefined])
        expect(others.flatMap(({ lines }) => lines.filter((line) => line.includes("DIVERGED")))).toEqual([])
      })
  )
})

describe("Replicas without a majority for any state", () => {
  const reason = expect.stringMatching(/^DIVERGED the servers' states differ at index \d+ \(s\d: \w{8}; s\d: \w{8}/)

  it("all refuse writes, and say why in replies, logs, status and health", () =>
    onVirtualCluster(adder, {}, function*({ leader, members }) {
      const first = yield* leader()
      members.forEach((member, n) => damage(member, n))
      // Writes that go on must not put off the refusal.
      let answer = yield* first.replica.ask(1)
      for (let n = 0; n < 60 && answer.type === "replied"; n++) {
        yield* Effect.sleep(50)
        answer = yield* first.replica.ask(1)
      }
      expect(answer).toEqual({ type: "refused", reason })
      yield* Effect.sleep(5000)
      for (const member of members) {
        const status = yield* statusOf(member)
        expect(status.writesRefused).toEqual(reason)
        expect(replicaProblems(status)).toMatchObject([{
          severity: "error",
          text: expect.stringContaining("DIVERGED")
        }])
        expect(member.lines.filter((line) => line.includes("DIVERGED"))).toEqual([reason])
        expect(yield* endOf(member)).toBeUndefined()
      }
    }))

  it("refuse writes while two differ and the third is silent, and resume when it returns", () =>
    onVirtualCluster(adder, {}, function*({ leader, members }) {
      const first = yield* leader()
      const [odd, silent] = members.filter((one) => one !== first) as [Member<Sum>, Member<Sum>]
      yield* Effect.sleep(100)
      silent.delay = () => Infinity
      damage(odd, 100)
      yield* first.replica.ask(1)
      yield* Effect.sleep(700)
      // This entry follows the disputed index, so the third server can only agree at a later one.
      expect((yield* first.replica.ask(1)).type).toBe("replied")
      yield* Effect.sleep(3000)
      expect(yield* first.replica.ask(1)).toEqual({ type: "refused", reason })
      expect(yield* endOf(odd)).toBeUndefined()
      silent.delay = () => 1
      yield* Effect.sleep(3000)
      expect(yield* endOf(odd)).toBeInstanceOf(DivergenceError)
      expect(yield* first.replica.ask(1)).toEqual({ type: "replied", reply: 3 })
      expect((yield* statusOf(first)).writesRefused).toBeUndefined()
      expect(first.lines.at(-1)).toMatch(/^a majority agrees on the state at index \d+: writes are taken again$/)
    }))
})
