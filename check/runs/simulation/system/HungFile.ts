/** One file of one group hangs in its fsyncs, on a majority of that group's servers. The other groups must go on. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { folderOfLog } from "./SimulatedFiles.ts"
import type { Stage } from "./Stage.ts"

/** Longer than the limit of Progress. */
const hangMs = 5500
const writeEveryMs = 400
const workMs = 200

export const hangFile = Effect.fnUntraced(function*({ clients, workload, world }: Stage) {
  const running = [...world.logs].filter(([log]) => world.leaderOf(log) !== undefined)
  if (running.length === 0) return
  // The pipelines below have their keys in shard 1.
  const preferred = world.chance.percent(70) ? running.find(([name]) => name === world.logOf(1)) : undefined
  const [log, members] = preferred ?? world.chance.pick(running)
  // Clients are at work when the hang begins, so it strands their transactions, and their retries meet it.
  const work = yield* Effect.forkChild(clients.work(world.now + 2 * workMs, 30))
  yield* Effect.sleep(workMs)
  // Without shards there is no other group, so the majority must go on instead.
  const count = world.sharing === undefined ? Math.max(1, members.length >> 1) : (members.length >> 1) + 1
  for (const id of world.chance.shuffled(members).slice(0, count)) {
    world.tell(id, `the fsyncs of its log ${log} hang`)
    world.hungFiles.set(id, `${folderOfLog(log)}/log-`)
  }
  const write = (key: string): Effect.Effect<unknown> =>
    Effect.timeoutOption(clients.withRedis((client) => client.send([["SET", key, "1"]])), writeEveryMs)
  const keys = workload.probeKeys("beside a hung file", world.shards)
  const round = Effect.all([...keys.map(write), Effect.sleep(writeEveryMs)], { concurrency: "unbounded" })
  const hang = Effect.map(Effect.timeoutOption(Effect.forever(round), hangMs), () => world.hungFiles.clear())
  // The batches of these pipelines may miss their deadline, and commit later.
  const pipelines = Array.from({ length: 4 }, () => clients.pipeline())
  yield* Effect.all([hang, Fiber.join(work), ...pipelines], { concurrency: "unbounded" })
})
