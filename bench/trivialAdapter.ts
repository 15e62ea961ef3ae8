/** An adapter without a Raft, which leaves only the cost of the driver and the pipes. Each tick sends one message. */
import { readSync, writeSync } from "node:fs"
import type { Reply, Request } from "../check/tools/driver/adapter/protocol.ts"

const traits = { electionTimeoutMs: 300, heartbeatMs: 50, transport: "datagrams", restart: false } as const
const state = { term: 0, leader: false, commit: 0, log: [] }
let id = 0

const replyTo = (request: Request): Reply => {
  if (request.op === "reset") return { traits }
  return { state, sent: request.op === "tick" ? [{ id: ++id, to: request.server === 1 ? 2 : 1, text: "Ping" }] : [] }
}

// The driver waits for each reply, so a read returns one whole line.
const buffer = Buffer.alloc(4096)
for (let length = readSync(0, buffer); length > 0; length = readSync(0, buffer)) {
  writeSync(1, `${JSON.stringify(replyTo(JSON.parse(buffer.toString("utf8", 0, length)) as Request))}\n`)
}
