import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply, Request } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { checkAdapter } from "../../../../../check/tools/driver/run/checkAdapter.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"

type Fault = (request: Request, ask: (request: Request) => Reply, resets: number) => unknown

const faulty = (fault: Fault): Adapter => {
  const { ask, close } = createAdapter()
  let resets = 0
  return { ask: (request) => fault(request, ask, request.op === "reset" ? ++resets : resets) as Reply, close }
}

const replacing = (fields: object): Fault => (request, ask) => ({ ...ask(request), ...fields })

const changing = (part: "state" | "traits", fields: object): Fault => (request, ask) => {
  const reply = ask(request)
  return { ...reply, [part]: { ...reply[part], ...fields } }
}

const ignoring = (op: string): Fault => (request, ask) =>
  ask(request.op === op && "server" in request ? { op: "lose", server: request.server, id: -1 } : request)

/** A server is broken from its second start on. */
const afterRestart = (change: (request: Request, ask: (request: Request) => Reply) => unknown): Fault => {
  let starts = 0
  return (request, ask) => request.op === "start" && ++starts > 3 ? change(request, ask) : ask(request)
}

/** Followers ignore candidates for 100 ms after any AppendEntries. */
const sticking = (): Fault => {
  const texts = new Map<number, string>()
  const quiet = new Map<number, number>()
  return (request, ask) => {
    if (request.op === "tick") quiet.set(request.server, (quiet.get(request.server) ?? Infinity) + request.ms)
    if (request.op === "deliver") {
      const text = texts.get(request.id)!
      if (text.startsWith("AppendEntries")) quiet.set(request.server, 0)
      if (text.startsWith("RequestVote") && quiet.get(request.server)! < 100) return ask({ ...request, op: "lose" })
    }
    const reply = ask(request)
    for (const { id, text } of reply.sent ?? []) texts.set(id, text ?? "")
    return reply
  }
}

test("a correct adapter passes every check", async () => {
  const { checks, ok } = await checkAdapter(createAdapter())
  expect([ok, checks.length, checks.filter(({ status }) => status !== "ok")]).toEqual([true, 15, []])
})

test.for<readonly [string, string, Fault]>([
  ["protocol", "state.commit is missing", changing("state", { commit: undefined })],
  ["protocol", "s1 fails: no disk", (request, ask) => request.op === "start" ? { error: "no disk" } : ask(request)],
  ["election", "No tick has any effect", ignoring("tick")],
  ["election", "no tick sends a message", replacing({ sent: [] })],
  ["election", "No message is answered", ignoring("deliver")],
  ["election", 'check "leader"', changing("state", { leader: false })],
  ["commit", "No proposed value appears", ignoring("propose")],
  [
    "commit",
    "is never committed",
    (request, ask) => ({ ...changing("state", { commit: 0 })(request, ask, 0)!, applied: [] })
  ],
  ["apply", "applies no value", replacing({ applied: null })],
  ["timeouts", "heartbeatMs is 5, but", changing("traits", { heartbeatMs: 5 })],
  ["timeouts", "the longest timeout, is 80", changing("traits", { electionTimeoutMs: 80 })],
  ["sticky", "stickyMs is 0, but", sticking()],
  ["transport", 'no message has "replyTo"', changing("traits", { transport: "calls" })],
  ["restart", "still leads", afterRestart((request, ask) => ignoring("start")(request, ask, 0))],
  [
    "restart",
    "has lost its term and its log",
    afterRestart(() => ({ state: { term: 0, leader: false, commit: 0, log: [] } }))
  ],
  ["compact", "never advances", ignoring("compact")],
  ["reads", "no server answers a read", ignoring("read")],
  ["reads", "which nobody began", (request, ask) => ask(request.op === "read" ? { ...request, read: 99 } : request)],
  ["transfer", "does not become the leader", ignoring("transfer")],
  ["rules", "AppliedUncommitted", (request, ask) => {
    const reply = ask(request)
    return { ...reply, applied: reply.applied?.map(([index, value]) => [index + 1, value]) }
  }],
  [
    "reset",
    "of the previous run",
    (request, ask, resets) => request.op === "reset" && resets > 1 ? createAdapter().ask(request) : ask(request)
  ],
  [
    "determinism",
    "give another",
    (request, ask, resets) => ask(request.op === "reset" ? { ...request, seed: resets * 999 } : request)
  ]
])("the check %s fails first, with: %s", async ([name, text, fault]) => {
  const { checks, ok } = await checkAdapter(faulty(fault))
  expect(ok).toBe(false)
  expect(checks.find(({ status }) => status === "failed")).toMatchObject({ name, text: expect.stringContaining(text) })
})

test("what an adapter does not claim is skipped", async () => {
  const traits = { restart: false, compact: false, deterministic: false }
  const { checks, ok } = await checkAdapter(faulty(changing("traits", traits)))
  expect(ok).toBe(true)
  expect(checks.filter(({ status }) => status === "skipped").map(({ name }) => name))
    .toEqual(["restart", "compact", "determinism"])
})

test("reads and transfers are checked only with their traits", async () => {
  const { checks, ok } = await checkAdapter(faulty(changing("traits", { reads: null, transfer: false })))
  expect([ok, checks.filter(({ name }) => name === "reads" || name === "transfer")]).toEqual([true, []])
})

/** A second start rebuilds only a leader. */
const keepingMemory = (): Fault => {
  const started = new Set<number>()
  return (request, ask) => {
    if (request.op === "reset") {
      started.clear()
      return ask(request)
    }
    const { op, server } = request
    if (op !== "start" || !started.has(server)) {
      started.add(server)
      return ask(request)
    }
    const reply = ask({ op: "cut", server, peer: server })
    return reply.state?.leader ? ask(request) : reply
  }
}

test.for<readonly [string, Fault]>([
  ['"ack" is unknown', replacing({ ack: [] })],
  ['"state.votedFor" is unknown', changing("state", { votedFor: 1 })],
  ['"traits.restarts" is unknown', changing("traits", { restarts: true })],
  ["A restarted candidate still counts", keepingMemory()],
  ["keep their commit index", keepingMemory()]
])("a warning fails no check: %s", async ([text, fault]) => {
  const { ok, warnings } = await checkAdapter(faulty(fault))
  expect({ ok, warnings }).toEqual({ ok: true, warnings: expect.arrayContaining([expect.stringContaining(text)]) })
})

test("a correct adapter gets no warning", async () => {
  expect((await checkAdapter(createAdapter())).warnings).toBeUndefined()
})
