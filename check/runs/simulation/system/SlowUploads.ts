/** Clients that upload large writes slowly, and so hold a server's budget for longer than a deadline. */
import * as Effect from "effect/Effect"
import * as net from "node:net"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { addressOf, commandTimeoutMs, limits } from "./Server.ts"
import { Process } from "./Sockets.ts"
import type { Stage } from "./Stage.ts"

const uploaders = 6
const uploadMs = 2.5 * commandTimeoutMs
const pieces = 25

const upload = Effect.fnUntraced(
  function*(id: ServerId, bytes: string) {
    const socket = yield* Effect.acquireRelease(
      Effect.sync(() => net.connect(addressOf(id)).on("error", () => {})),
      (opened) => Effect.sync(() => opened.destroy())
    )
    // Most of the command arrives at once, and its end trickles in.
    const tail = bytes.length - pieces
    yield* Effect.delay(Effect.sync(() => socket.write(bytes.slice(0, tail))), 100)
    for (const byte of bytes.slice(tail)) yield* Effect.delay(Effect.sync(() => socket.write(byte)), uploadMs / pieces)
  },
  Effect.scoped,
  Effect.provideService(Process, { address: "uploader", isAlive: () => true, run: (callback) => callback() })
)

/** Meanwhile, a large write must get its reply in time (Answered), and small commands must be served (HealthyServes). */
export const uploadSlowly = Effect.fnUntraced(function*({ clients, health, workload, world }: Stage) {
  const id = world.chance.pick(world.ids.filter((one) => world.isUp(one)))
  const [one, other] = workload.probeKeys("upload", 2, 1) as [string, string]
  const write = ["MSET", one, "x".repeat(limits.value), other, "x".repeat(limits.value)]
  world.tell(id, `has ${uploaders} clients that upload slowly`)
  const slow = Array.from({ length: uploaders }, () => upload(id, encodeCommand(write)))
  const quick = Effect.map(Effect.delay(clients.withRedis((client) => client.send([write]), [id]), 300), (outcome) => {
    if (outcome?.type === "refused") world.happens("refusedBehindUploads")
  })
  yield* health.during(Effect.all([...slow, quick], { concurrency: "unbounded", discard: true }), [id])
  // The uploaders leave without a reply, and the final audit assumes that no write is in flight.
  yield* Effect.sleep(commandTimeoutMs)
})
