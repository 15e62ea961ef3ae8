// Goal: connections share the budget without a deadlock, starvation or a leak. Method: conversations without sockets.
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Gateway } from "../../../../src/client/Gateway.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { Intake } from "../../../../src/shell/resp/Intake.ts"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { sliceBytes } from "../../../../src/wire/replyParts.ts"
import { bulk, encode, encodeCommand } from "../../../../src/wire/Resp.ts"
import { MemoryGateway, Terminal, testServer } from "./fakes.ts"

const limit = 100_000
const busy = "-BUSY not done: the server holds too much data in transit; retry later\r\n"
const set = (bytes: number): string => encodeCommand(["SET", "k", "v".repeat(bytes)])
const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve))
}

const pass = async (ms: number): Promise<void> => {
  vi.advanceTimersByTime(ms)
  await settled()
}

/** The store replies once `store` is open, and time moves only by `pass`. Every test ends with the check that nothing stays in the budget. */
const start = () => {
  const now = (): number => Date.now()
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] })
  const [budget, store] = [new ByteBudget(limit, { smallBytes: 2000 }), Latch.makeUnsafe(false)]
  const begun: Array<unknown> = []
  const gateway = new MemoryGateway((operation) =>
    Effect.andThen(Effect.sync(() => begun.push(operation)), store.await)
  )
  /** The time that each write was given, if it was not the usual one. */
  const timeouts: Array<number | undefined> = []
  const service: Gateway["Service"] = {
    ...gateway.service,
    execute: (operation, timeoutMs) =>
      Effect.andThen(Effect.sync(() => timeouts.push(timeoutMs)), gateway.service.execute(operation))
  }
  const server = {
    ...testServer(service),
    turns: new OptimisticCommands({ gateway: service, now, commandTimeout: 1000 }),
    limits: { key: 64, value: 2 ** 20 },
    intake: new Intake(budget),
    now
  }
  const all: Array<Terminal> = []
  onTestFinished(async () => {
    for (const { conversation } of all) conversation.abandon()
    await open()
    const timers = vi.getTimerCount()
    vi.useRealTimers()
    expect([budget.held, timers]).toEqual([0, 0])
  })
  const open = (): Promise<void> => {
    store.openUnsafe()
    return settled()
  }
  const connect = (bytes = ""): Terminal => {
    const terminal = new Terminal(server)
    all.push(terminal)
    terminal.send(bytes)
    return terminal
  }
  const check = async (times: number): Promise<void> => {
    for (let n = 0; n < times; n++) {
      server.intake.check(all.map(({ conversation }) => conversation))
      await settled()
    }
  }
  return { begun, budget, check, connect, open, store, timeouts }
}

/** Sends the start of a request, and returns a function that sends the rest. */
const upload = (terminal: Terminal, request: string): () => void => {
  terminal.send(request.slice(0, 1000))
  return () => terminal.send(request.slice(1000))
}

test("uploads beyond the budget wait unread, while small requests are served", async () => {
  const { begun, budget, connect, open } = start()
  const writers = Array.from({ length: 10 }, () => connect())
  const rests = writers.map((writer) => upload(writer, set(20_000)))
  for (const [n, finish] of rests.entries()) if (!writers[n]!.paused) finish()
  expect([begun.length, writers.filter(({ paused }) => paused).length]).toEqual([3, 7])
  expect(connect("PING\r\n").output).toBe("+PONG\r\n")
  await open()
  for (const finish of rests.slice(3)) {
    finish()
    await settled()
  }
  expect(writers.map(({ output }) => output)).toEqual(writers.map(() => "+OK\r\n"))
  expect(budget.held).toBe(0)
})

const keys = Array.from({ length: 80 }, (_, n) => `key:${n}`)

test.each([
  ["an MGET of 80 keys", encodeCommand(["MGET", ...keys]), /^\*80\r\n/],
  ["an inline command", `SET k ${"v".repeat(20_000)}\r\n`, /^\+OK/],
  ["a transaction", `MULTI\r\n${set(5000).repeat(3)}EXEC\r\n`, /\*3\r\n/]
])("%s that is wholly read passes slow uploads and their queue", async (_, request, reply) => {
  const { connect, open } = start()
  await open()
  for (const bytes of [40_000, limit, limit]) upload(connect(), set(bytes))
  expect(await connect().hear(request)).toMatch(reply)
})

test("wholly read requests run side by side while replies fill the budget, and repay the reserve", async () => {
  const { begun, budget, connect, open, store } = start()
  budget.take(2 * limit)
  for (const round of [1, 2, 3]) {
    store.closeUnsafe()
    for (const _ of [1, 2, 3]) connect(set(15_000))
    expect(begun).toHaveLength(3 * round)
    await open()
  }
  budget.release(2 * limit)
})

test("open transactions leave half of the reserve to other wholly read requests", async () => {
  const { connect, open } = start()
  await open()
  upload(connect(), set(limit))
  for (let n = 0; n < 10; n++) connect(`MULTI\r\n${set(10_000)}`)
  expect(await connect().hear(set(15_000))).toBe("+OK\r\n")
})

test("a request leaves the queue when its last packet is read", async () => {
  const { connect, open } = start()
  await open()
  for (const bytes of [limit, limit]) upload(connect(), set(bytes))
  const request = set(1500)
  const client = connect(request.slice(0, 100))
  expect([client.output, client.paused]).toEqual(["", false])
  expect(await client.hear(request.slice(100))).toBe("+OK\r\n")
})

test.each([
  ["RESP", set(20_000)],
  ["inline", `SET k ${"v".repeat(20_000)}\r\n`]
])("wholly read %s requests beyond the budget, the reserve and the overdraft get BUSY at once", async (_, request) => {
  const { begun, connect, open } = start()
  const writers = Array.from({ length: 10 }, () => connect(request))
  await settled()
  expect([begun.length, writers.map(({ output }) => output).join("")]).toEqual([6, busy.repeat(4)])
  await open()
  expect(await writers[9]!.hear(request)).toBe("+OK\r\n")
})

test.each([
  ["commands", encodeCommand(["MSET", ...[..."abcdefghijkl"].flatMap((key) => [key, "v".repeat(10_000)])])],
  ["transactions", `MULTI\r\n${set(10_000).repeat(12)}EXEC\r\n`]
])("interleaved %s, each larger than the budget, all finish", async (_, request) => {
  const { budget, connect, open } = start()
  await open()
  const writers = Array.from({ length: 6 }, () => connect())
  const sent = writers.map(() => 0)
  for (let round = 0; round < 6 * request.length / 5000 + 6; round++) {
    for (const [n, writer] of writers.entries()) {
      if (writer.paused) continue
      writer.send(request.slice(sent[n], sent[n]! += 5000))
    }
    expect(budget.held).toBeLessThan(limit + request.length)
    await settled()
  }
  for (const { output } of writers) expect(output).toMatch(/^[^-]*\+OK\r\n$/)
})

test("a forwarded command runs while Redis commands and Raft's traffic fill the budget", async () => {
  const { budget, connect } = start()
  budget.take(limit)
  for (const _ of [1, 2]) connect(set(limit))
  const forwarded = encodeCommand(["LOCKSTEP.DO", "1", "1", "1", "put", "k", "v".repeat(limit)])
  expect(await connect().hear(forwarded.repeat(3))).toMatch(/^(-SESSIONEXPIRED.*\r\n){3}$/)
  budget.release(limit)
})

test("an overdue request gets BUSY and aborts its transaction, and the connection goes on", async () => {
  const { begun, connect, open } = start()
  connect(set(limit))
  const late = connect("MULTI\r\n")
  const finish = upload(late, `${set(limit)}EXEC\r\nPING\r\n`)
  await pass(600)
  expect(late.paused).toBe(true)
  await pass(1)
  await open()
  finish()
  expect(late.output).toBe(`+OK\r\n${busy}-EXECABORT Transaction discarded because of previous errors.\r\n+PONG\r\n`)
  expect(begun).toHaveLength(1)
})

test.each(["SET", "APPEND"])("%s has only the time that its wait has left, and the next command all", async (name) => {
  const { connect, open, timeouts } = start()
  connect(set(limit))
  const late = connect()
  // With its overhead, the value takes 100 ms to transfer.
  const finish = upload(late, encodeCommand([name, "k", "v".repeat(limit - 256)]))
  await pass(400)
  await open()
  await pass(60_000)
  finish()
  await late.hear(set(1))
  expect([timeouts, late.output.includes("-")]).toEqual([[undefined, 700, undefined], false])
})

test("a request that gets room after its deadline, because the process was paused, never runs", async () => {
  const { begun, connect, open } = start()
  connect(set(limit))
  const late = connect()
  const finish = upload(late, set(limit))
  vi.setSystemTime(Date.now() + 1200)
  await open()
  finish()
  expect([late.output, begun.length]).toEqual([busy, 1])
})

test("an INCR that falls back to a transaction keeps its deadline", async () => {
  let time = 0
  const gateway = new MemoryGateway(() => Effect.sync(() => void (time += 1000)))
  gateway.execute({ op: "put", key: "k", value: "no number" })
  const terminal = new Terminal(testServer(gateway.service, undefined, undefined, () => time))
  expect(await terminal.hear("INCR k\r\n")).toMatch(/^-BUSY/)
  expect(gateway.operations.map(({ op }) => op)).toEqual(["put", "add"])
})

test("neither a slow upload nor the commands before it use up a request's time", async () => {
  const { connect, open, timeouts } = start()
  const client = connect(set(1))
  const finish = upload(client, set(limit))
  await pass(60_000)
  await open()
  await pass(60_000)
  finish()
  expect([client.output, timeouts]).toEqual(["+OK\r\n+OK\r\n", [undefined, undefined]])
})

test.each(["EVAL", "evalsha"])("an overdue %s gets LOADING, because it may be django-redis's", async (name) => {
  const { connect } = start()
  connect(set(limit))
  const late = connect()
  const finish = upload(late, encodeCommand([name, "s".repeat(limit), "1", "k", "1"]))
  await pass(601)
  finish()
  expect(late.output).toBe(busy.replace("BUSY", "LOADING"))
})

test("many stalled clients do not delay a refusal", async () => {
  const { connect } = start()
  for (let n = 0; n < 10; n++) connect(set(limit).slice(0, 100))
  const last = connect()
  const finish = upload(last, set(limit))
  await pass(601)
  finish()
  expect(last.output).toBe(busy)
})

test("fewer uploads are admitted at once after slow replies, and more after fast ones", async () => {
  const { connect, open, store } = start()
  const admittedAtOnce = async (latencyMs: number): Promise<number> => {
    store.closeUnsafe()
    const writers = Array.from({ length: 5 }, () => connect())
    const rests = writers.map((writer) => upload(writer, set(10_000)))
    const count = writers.filter(({ paused }) => !paused).length
    for (const finish of rests) finish()
    await pass(latencyMs)
    await open()
    return count
  }
  const counts: Array<number> = []
  for (const latencyMs of [500, 0, 0, 0, 0]) counts.push(await admittedAtOnce(latencyMs))
  expect(counts).toEqual([5, 1, 2, 3, 5])
})

test("after slow replies the room returns, but not while a large command runs", async () => {
  const { check, connect, open, store } = start()
  const finish = upload(connect(), set(limit))
  finish()
  await pass(500)
  await open()
  const waitsBehindUpload = async (): Promise<boolean> => {
    const [first, second] = [connect(), connect()]
    for (const writer of [first, second]) upload(writer, set(10_000))
    const { paused } = second
    for (const { conversation } of [first, second]) conversation.abandon()
    await settled()
    return paused
  }
  await check(1)
  expect(await waitsBehindUpload()).toBe(true)
  store.closeUnsafe()
  connect(set(2500))
  await check(3)
  expect(await waitsBehindUpload()).toBe(true)
  await open()
  await check(1)
  expect(await waitsBehindUpload()).toBe(false)
})

test("EXEC never waits, and its commands count until it ends", () => {
  const { begun, budget, connect } = start()
  const client = connect(`MULTI\r\n${set(20_000)}`)
  connect(set(limit))
  client.send("EXEC\r\n")
  expect(begun).toHaveLength(2)
  expect(budget.held).toBeGreaterThan(limit + 20_000)
})

test("a request beyond the queue gets BUSY at once", async () => {
  const { connect } = start()
  const writers = Array.from({ length: 18 }, () => connect())
  const rests = writers.map((writer) => upload(writer, set(limit)))
  await settled()
  rests[17]!()
  expect(writers.map(({ output }) => output).join("")).toBe(busy)
})

test.each([
  ["in a request", set(limit).slice(0, 100), true],
  ["in a transaction", `MULTI\r\n${set(limit)}`, true],
  ["after WATCH", encodeCommand(["WATCH", ...Array.from({ length: 400 }, (_, n) => `${n}`)]), true],
  ["before it reads", encodeCommand(["ECHO", "v".repeat(3 * limit)]), false]
])("a client that stalls %s is closed, but only when another needs its room", async (_, bytes, takes) => {
  const { check, connect, open } = start()
  await open()
  const stalled = Object.assign(connect(), { takes })
  stalled.send(bytes)
  await check(5)
  expect(stalled.ended).toBe(false)
  const other = connect()
  const finish = upload(other, set(limit))
  await check(1)
  finish()
  expect([stalled.ended, other.output]).toEqual([true, "+OK\r\n"])
})

test.each([[10, true], [30_000, false]])(
  "a client that sends %i bytes in a period is closed: %s",
  async (bytes, ends) => {
    const { check, connect } = start()
    const slow = connect(set(limit).slice(0, 100))
    upload(connect(), set(limit))
    for (const _ of [1, 2]) {
      slow.send("v".repeat(bytes))
      await check(1)
    }
    expect(slow.ended).toBe(ends)
  }
)

test("the request of a client that has gone counts until the store has replied", async () => {
  const { begun, connect, open } = start()
  for (let n = 0; n < 5; n++) connect(set(limit)).conversation.abandon()
  expect(begun).toHaveLength(1)
  const next = connect()
  const finish = upload(next, set(limit))
  expect(next.paused).toBe(true)
  await open()
  finish()
  expect(next.output).toBe("+OK\r\n")
})

test("a large WATCH that ends after its client has gone leaves nothing in the budget", async () => {
  const [budget, store] = [new ByteBudget(limit, { smallBytes: 2000 }), Latch.makeUnsafe(false)]
  const { service } = new MemoryGateway()
  const server = testServer({ ...service, read: (keys) => Effect.andThen(store.await, service.read(keys)) })
  const terminal = new Terminal({ ...server, intake: new Intake(budget) })
  terminal.send(encodeCommand(["WATCH", ..."abcdefghij"]))
  terminal.conversation.abandon()
  store.openUnsafe()
  await settled()
  expect(budget.held).toBe(0)
})

test("a long value leaves in slices, and counts until its end", async () => {
  const { budget, connect, open } = start()
  await open()
  connect(set(2 ** 20))
  const reader = Object.assign(connect(), { takes: false })
  expect((await reader.hear("GET k\r\n")).length).toBeLessThan(2 * sliceBytes)
  expect(budget.held).toBeGreaterThan(2 ** 20)
  reader.takes = true
  reader.conversation.drained()
  expect([reader.output === encode(bulk("v".repeat(2 ** 20)), 2), budget.held]).toEqual([true, 0])
})
