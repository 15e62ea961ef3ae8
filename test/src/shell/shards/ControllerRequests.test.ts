// Goal: an admin request makes at most one configuration, despite concurrent requests and lost replies. Method: the
// controller's store in memory, whose replies the test withholds.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { execute, keysOf } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import type { Wish } from "../../../../src/shards/Configs.ts"
import { ConfigCache } from "../../../../src/shell/shards/ConfigCache.ts"
import { makeControllerRequests } from "../../../../src/shell/shards/ControllerRequests.ts"
import { runOnVirtualTime } from "../../../support/virtualTime.ts"
import { Controller } from "./InMemoryController.ts"

const isCas = (request: Request) => request.type === "command" && request.operation.op === "cas"

/** Whether the request writes a configuration. */
const isWrite = (request: Request) =>
  request.type === "command" && isCas(request) && /^\d+$/.test(keysOf(request.operation)[0]!)

const grant = (controller: Controller, ...wishes: ReadonlyArray<Wish>) =>
  runOnVirtualTime(Effect.gen(function*() {
    const { grant } = yield* makeControllerRequests({
      replica: controller.replica,
      catalogue: new ConfigCache(4),
      groups: [1, 2, 3]
    })
    return yield* Effect.forEach(wishes, grant)
  }))

test("successive requests make successive configurations", async () => {
  const controller = new Controller()
  const outcomes = await grant(
    controller,
    { type: "join", groups: [1, 2] },
    { type: "move", shard: 1, group: 2 },
    { type: "leave", groups: [2] }
  )
  expect(outcomes).toMatchObject([
    { type: "done", config: { num: 1, holder: [1, 1, 2, 2] } },
    { type: "done", config: { num: 2, holder: [2, 1, 2, 2] } },
    { type: "done", config: { num: 3, holder: [1, 1, 1, 1] } }
  ])
  expect(controller.made).toBe(3)
})

test.each<readonly [wish: Wish, reason: string]>([
  [{ type: "join", groups: [2, 1] }, "group 1 has joined already"],
  [{ type: "join", groups: [4] }, "there is no group 4 (the cluster file has 1, 2, 3)"],
  [{ type: "leave", groups: [2] }, "group 2 has not joined (joined groups: 1)"],
  [{ type: "move", shard: 5, group: 1 }, "there is no shard 5 (there are 1 to 4)"],
  [{ type: "move", shard: 1, group: 1 }, "group 1 has shard 1 already"],
  [{ type: "move", shard: 1, group: 3 }, "group 3 has not joined (joined groups: 1)"]
])("%j makes no configuration: %s", async (wish, reason) => {
  const controller = new Controller()
  const [, refused] = await grant(controller, { type: "join", groups: [1] }, wish)
  expect(refused).toEqual({ type: "refused", reason })
  expect(controller.made).toBe(1)
})

test("a request that loses the race for a configuration number is recomputed from the winner's configuration", async () => {
  const controller = new Controller()
  controller.before = (request) => {
    if (!isWrite(request)) return
    controller.before = () => {}
    const other = JSON.stringify({ num: 1, groups: [3], holder: [3, 3, 3, 3] })
    controller.state = {
      ...controller.state,
      data: execute(controller.state.data, { op: "put", key: "1", value: other }).data
    }
  }
  expect(await grant(controller, { type: "join", groups: [1] })).toMatchObject([{
    type: "done",
    config: { num: 2, groups: [1, 3] }
  }])
})

test("a lost reply does not make a change twice", async () => {
  const controller = new Controller()
  let lost = 0
  controller.instead = (request) => isWrite(request) && ++lost < 3 ? { type: "notLeader", leader: "s1" } : undefined
  expect(await grant(controller, { type: "join", groups: [1] })).toMatchObject([{ type: "done", config: { num: 1 } }])
  expect(lost).toBe(3)
  expect(controller.made).toBe(1)
})

test("a change without a reply is reported as unknown, and a server that is not the leader redirects", async () => {
  const controller = new Controller()
  controller.instead = (request) => isWrite(request) ? { type: "unreachable", reason: "gone" } : undefined
  expect(await grant(controller, { type: "join", groups: [1] })).toMatchObject([{ type: "unknown" }])
  controller.leader = "s2"
  expect(await grant(controller, { type: "join", groups: [1] })).toEqual([{ type: "notLeader", leader: "s2" }])
})

test("the latest configuration is read through the log, and not from the stale state of a deposed leader", async () => {
  const controller = new Controller()
  const remembered = Effect.succeed({ state: controller.state, index: 0, term: 1, leader: "s1" })
  await grant(controller, { type: "join", groups: [1] }, { type: "join", groups: [2] })
  const cutOff = { ...controller.replica, applied: remembered }
  await runOnVirtualTime(Effect.gen(function*() {
    const { latest } = yield* makeControllerRequests({ replica: cutOff, catalogue: new ConfigCache(4), groups: [1, 2] })
    expect(yield* latest).toMatchObject({ type: "done", config: { num: 2 } })
    controller.instead = () => ({ type: "unreachable", reason: "cut off" })
    expect(yield* latest).toMatchObject({ type: "notDone" })
  }))
})

test("a server whose disk has stalled replies without waiting for its log", async () => {
  const controller = new Controller()
  controller.status = { stalledMs: 5000 }
  const replica = { ...controller.replica, applied: Effect.never }
  const { latest } = await Effect.runPromise(
    makeControllerRequests({ replica, catalogue: new ConfigCache(4), groups: [1] })
  )
  expect(await Effect.runPromise(latest)).toEqual({ type: "notLeader", leader: null })
})

test("a join whose tenure cannot be recorded makes no configuration", async () => {
  const controller = new Controller()
  controller.instead = (request) =>
    isCas(request) && !isWrite(request) ? { type: "refused", reason: "full" } : undefined
  expect(await grant(controller, { type: "join", groups: [1] })).toMatchObject([{ type: "notDone" }])
  expect(controller.made).toBe(0)
})
