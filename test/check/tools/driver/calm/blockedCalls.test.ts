import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply, Request, Transport } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Recovery } from "../../../../../check/tools/driver/calm/Recovery.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const state = { term: 0, leader: false, commit: 0, log: [] }

/** s1 calls s2 at its first tick, and s3 at its second. No server does anything else, and only some reply. */
const callers = (transport: Transport, replying: ReadonlyArray<number>): Adapter => {
  let ticks = 0
  const ask = (request: Request): Reply => {
    if (request.op === "reset") return { traits: { transport, electionTimeoutMs: 100, heartbeatMs: 50, restart: true } }
    if (request.op === "tick" && request.server === 1 && ++ticks <= 2) {
      return { state, sent: [{ id: ticks, to: ticks + 1 }] }
    }
    const replies = request.op === "deliver" && replying.includes(request.server)
    return replies ? { state, sent: [{ id: 10 + request.id, to: 1, replyTo: request.id }] } : { state }
  }
  return { ask, close: () => {} }
}

test.for(
  [
    { name: "a call without a reply", transport: "calls", replying: [3], isStuck: false },
    { name: "calls that all have replies", transport: "calls", replying: [2, 3], isStuck: true },
    { name: "calls of an adapter that names no replies", transport: "calls", replying: [], isStuck: true },
    { name: "a datagram without a reply", transport: "datagrams", replying: [3], isStuck: true },
    { name: "a call whose receiver has restarted", transport: "calls", replying: [3], restart: 2, isStuck: true },
    { name: "a call whose caller has restarted", transport: "calls", replying: [3], restart: 1, isStuck: true }
  ] as const
)("a cluster that stops after $name is stuck: $isStuck", async ({ isStuck, replying, restart, transport }) => {
  const setup = { servers: 3, seed: 1 }
  const run = await Run.begin(callers(transport, replying), setup)
  await run.tick(1, 50)
  await run.deliver(run.inFlight[0])
  if (restart !== undefined) await run.restart(restart)
  const recovery = new Recovery()
  await recovery.judge(run, { servers: run.servers, losesAll: false }, () => Run.begin(exampleWith(), setup))
  expect(run.violation?.rule).toBe(isStuck ? "Stuck" : undefined)
  expect(recovery.counts.unjudged).toBe(isStuck ? 0 : 1)
})
