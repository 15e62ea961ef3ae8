/** One file of one group hangs in its fsyncs, on a majority of that group's servers. The other groups must go on. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { recoveryMs } from "./HealthProbes.ts"
import { commandTimeoutMs } from "./Server.ts"
import { folderOfLog } from "./SimulatedFiles.ts"
import type { Stage } from "./Stage.ts"
import { strandTransaction } from "./StrandedTransaction.ts"

/** Longer than the limit of Progress. */
const hangMs = 5500
/** Longer than a command's deadline. */
const shortHangMs = commandTimeoutMs + 300
const writeEveryMs = 400
const workMs = 200

export const hangFile = Effect.fnUntraced(function*(stage: Stage) {
  const { clients, workload, world } = stage
  const running = [...world.logs].filter(([log]) => world.leaderOf(log) !== undefined)
  if (running.length === 0) return
  // A transaction is decided in its last shard. A hang there strands its keys.
  const preferred = world.chance.percent(80) ? running.find(([name]) => name === world.logOf(world.shards)) : undefined
  const [log, members] = preferred ?? world.chance.pick(running)
  // Clients are at work when the hang begins, so it strands their transactions, and their retries meet it.
  const work = yield* Effect.forkChild(clients.work(world.now + 2 * workMs, 30))
  const stranded = yield* Effect.forkChild(strandTransaction(stage, log))
  yield* Effect.sleep(workMs)
  // Without shards there is no other group, so the majority must go on instead.
  const count = world.sharing === undefined ? Math.max(1, members.length >> 1) : (members.length >> 1) + 1
  const victims = world.chance.shuffled(members).slice(0, count)
  const beginHang = (): void => {
    for (const id of victims) {
      world.tell(id, `the fsyncs of its log ${log} hang`)
      world.hungFiles.set(id, `${folderOfLog(log)}/log-`)
    }
  }
  beginHang()
  const write = (key: string): Effect.Effect<unknown> =>
    Effect.timeoutOption(clients.withRedis((client) => client.send([["SET", key, "1"]])), writeEveryMs)
  const keys = workload.probeKeys("beside a hung file", world.shards)
  const round = Effect.all([...keys.map(write), Effect.sleep(writeEveryMs)], { concurrency: "unbounded" })
  const hang = Effect.gen(function*() {
    yield* Effect.timeoutOption(Effect.forever(round), hangMs)
    yield* Fiber.interrupt(stranded)
    world.hungFiles.clear()
  })
  // The batches of these pipelines may miss their deadline, and commit later.
  const pipelines = (): Array<Effect.Effect<void>> => Array.from({ length: 4 }, () => clients.pipeline([world.shards]))
  yield* Effect.all([hang, Fiber.join(work), ...pipelines()], { concurrency: "unbounded" })
  if (world.sharing === undefined) return
  // After five seconds of silence, a server refuses the rest of a pipeline. A short hang lets that rest run.
  yield* Effect.sleep(recoveryMs)
  beginHang()
  const endHang = Effect.delay(Effect.sync(() => world.hungFiles.clear()), shortHangMs)
  yield* Effect.all([endHang, ...pipelines()], { concurrency: "unbounded" })
})
