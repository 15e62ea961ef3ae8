// Goal: membership changes through a node are safe, and their errors are accurate. Method: servers on virtual time.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { adder, onVirtualNodes } from "./virtualNodes.ts"

const refusal = (reason: string): object => ({ _tag: "ChangeRefused", reason: expect.stringContaining(reason) })

it("concurrent changes all take effect, and a learner votes only after its promotion", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node }] = yield* group.elected
    yield* Effect.forEach(["s4", "s5"], group.start)
    const changes = [node.addMember("s4", { peers: "s4:1" }), node.addMember("s5", { peers: "s5:1", learner: true })]
    yield* Effect.all(changes, { concurrency: 2 })
    expect(yield* node.status).toMatchObject({ voters: ["s1", "s2", "s3", "s4"], learners: ["s5"], version: 1 })
    yield* node.promoteMember("s5")
    yield* node.removeMember("s4")
    expect(yield* node.status).toMatchObject({ voters: ["s1", "s2", "s3", "s5"], learners: [], problems: [] })
  }))

it("a server that does not catch up stays a learner, and the same call resumes", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node }] = yield* group.elected
    const add = node.addMember("s4", { peers: "s4:1" })
    expect((yield* Effect.flip(add)).message).toMatch(/^outcome unknown: .* s4 has caught up/)
    expect(yield* Effect.flip(node.promoteMember("s4"))).toMatchObject(refusal("s4 has caught up"))
    expect(yield* Effect.flip(node.addMember("s4", { peers: "s4:2" }))).toMatchObject(refusal("already a member"))
    yield* group.start("s4")
    yield* add
    expect((yield* node.status).voters).toContain("s4")
  }))

it("a removal that would lose the quorum needs force", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node }, up, down] = yield* group.elected
    yield* down!.close
    expect(yield* Effect.flip(node.removeMember(up!.id))).toMatchObject(refusal("without a quorum"))
    expect(yield* node.submit(1)).toBe(1)
    expect((yield* Effect.flip(node.removeMember(up!.id, { force: true })))._tag).toBe("OutcomeUnknown")
  }))

it("bad input is refused, and a follower names the leader", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ id, node }, follower] = yield* group.elected
    expect(yield* Effect.flip(node.addMember("four", { peers: "s4:1" }))).toMatchObject(refusal("an id like"))
    expect(yield* Effect.flip(node.addMember("s4", { peers: "s4" }))).toMatchObject(refusal("HOST:PORT"))
    expect(yield* Effect.flip(node.promoteMember("s4"))).toMatchObject(refusal("not a member"))
    expect(yield* Effect.flip(node.transferLeadership("s4"))).toMatchObject(refusal("no vote"))
    for (const call of [follower!.node.removeMember("s4"), follower!.node.transferLeadership()])
      expect(yield* Effect.flip(call)).toMatchObject({ _tag: "NotLeader", leader: id })
  }))

it("a leader transfers leadership, and its successor removes itself", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node }, next] = yield* group.elected
    yield* node.transferLeadership(next!.id)
    yield* next!.node.removeMember(next!.id)
    expect(yield* node.submit(1)).toBe(1)
    expect((yield* Effect.flip(next!.node.status)).message).toContain("removed from the cluster")
  }))
