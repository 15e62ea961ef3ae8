// Goal: a replica that fails or stops answers every pending admin request, wherever that request waits.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

const unknown = { type: "unknown", reason: expect.stringMatching(/^s\d ends$/) }

test.for([
  ["a membership change", (replica, other) => replica.reconfigure({ voters: [other], learners: [] }), unknown],
  ["a leadership transfer", (replica, other) => replica.transfer(other), unknown],
  ["a refusal that waits for the disk", (replica) => replica.transfer("s9"), unknown],
  ["a snapshot", (replica) => replica.snapshot, 0]
])("a failure ends %s", ([, request, expected]) => {
  const answer = onVirtualCluster(counter, {}, function*({ leader, members }) {
    const { disk, id, replica } = yield* leader()
    for (const member of members) member.delay = () => Infinity
    disk.closeUnsafe()
    yield* Effect.forkChild(replica.ask(1))
    yield* Effect.sleep(10)
    const pending = yield* Effect.forkChild(request(replica, members.find((member) => member.id !== id).id))
    yield* Effect.sleep(10)
    expect(pending.pollUnsafe()).toBeUndefined()
    replica.fail(new Error("a defect"))
    return yield* Fiber.join(pending).pipe(Effect.timeout(1000))
  })
  expect(answer).toEqual(expected)
})

test("an orderly stop ends a membership change", () => {
  const answer = onVirtualCluster(counter, {}, function*({ leader, members }) {
    const { id, replica, stop } = yield* leader()
    for (const member of members) member.delay = () => Infinity
    const pending = yield* Effect.forkChild(replica.reconfigure({ voters: [id], learners: [] }))
    yield* Effect.sleep(10)
    expect(pending.pollUnsafe()).toBeUndefined()
    yield* stop
    return yield* Fiber.join(pending).pipe(Effect.timeout(1000))
  })
  expect(answer).toEqual(unknown)
})

test("a request after the failure is redirected, because it has had no effect", () => {
  const answer = onVirtualCluster(counter, {}, function*({ leader }) {
    const { replica } = yield* leader()
    replica.fail(new Error("a defect"))
    return yield* replica.transfer()
  })
  expect(answer.type).toBe("notLeader")
})
