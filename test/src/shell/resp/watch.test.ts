// Goal: EXEC runs exactly if no watched key was written or has expired since its first WATCH, and then runs atomically.
// Method: random commands of three connections, compared with a small model; other writers and expiry also strike
// between a command's read and its write.
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { describe, expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { readModeOf, withoutPresence } from "../../../../src/client/ReadMode.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { bytesLimit } from "../../../../src/shell/resp/Command.ts"
import { table } from "../../../../src/shell/resp/Commands.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { MemoryGateway, memoryReplica, serverOf, Terminal, testClient, testLimits, testServer } from "./fakes.ts"

type Words = ReadonlyArray<string>

const keys = ["a", "b", "c"]
/** The empty value is not an absent one, and the others differ only in their last byte. */
const values = ["", "x".repeat(40) + "\xfe", "x".repeat(40) + "\xff"]

/** The store, as the manual describes it. */
class Model {
  readonly entries = new Map<string, { readonly value: string; readonly end: number | undefined }>()
  /** How often each key was written or has expired. */
  readonly changes = new Map<string, number>()
  time = 0

  #touch(key: string): void {
    this.changes.set(key, (this.changes.get(key) ?? 0) + 1)
  }

  pass(ms: number): void {
    this.time += ms
    for (const [key, { end = Infinity }] of this.entries) if (end < this.time) this.run(["DEL", key])
  }

  run([name, key = "", value = "", option, ms]: Words): string {
    const old = this.entries.get(key)
    const flag = (done: boolean, entry?: typeof old): string => {
      if (done) this.#touch(key)
      if (done && entry !== undefined) this.entries.set(key, entry)
      return `:${Number(done)}\r\n`
    }
    switch (name) {
      case "GET":
        return old === undefined ? "$-1\r\n" : `$${old.value.length}\r\n${old.value}\r\n`
      case "SET":
        this.#touch(key)
        this.entries.set(key, {
          value,
          end: option === "PX" ? this.time + Number(ms) : option && old?.end || undefined
        })
        return "+OK\r\n"
      case "SETNX":
        return flag(old === undefined, { value, end: undefined })
      case "DEL":
        return flag(this.entries.delete(key))
      case "PEXPIRE":
        return flag(old !== undefined, old && { ...old, end: this.time + Number(value) })
      case "PERSIST":
        return flag(old?.end !== undefined, old && { ...old, end: undefined })
      default:
        return "+OK\r\n"
    }
  }
}

/** A connection, as the manual describes it. */
class ModelConnection {
  readonly watched = new Map<string, number | undefined>()
  queue: Array<Words> | undefined
  isBroken = false

  reply(words: Words, store: Model): string {
    const [name, ...rest] = words
    const { isBroken, queue } = this
    if (name === "RESET") return this.#end("+RESET\r\n")
    if (name === "EXEC" || name === "DISCARD") {
      if (queue === undefined) return "-ERR"
      if (name === "DISCARD" || isBroken) return this.#end(name === "EXEC" ? "-EXECABORT" : "+OK\r\n")
      const hasChanged = [...this.watched].some(([key, count]) => store.changes.get(key) !== count)
      return this.#end(hasChanged ? "*-1\r\n" : `*${queue.length}\r\n${queue.map((one) => store.run(one)).join("")}`)
    }
    if (queue !== undefined) {
      if (name !== "WATCH" && name !== "MULTI") return queue.push(words) > 0 ? "+QUEUED\r\n" : ""
      this.isBroken = true
      return "-ERR"
    }
    if (name === "MULTI") this.queue = []
    if (name === "UNWATCH") this.watched.clear()
    if (name === "WATCH") {
      for (const key of rest) if (!this.watched.has(key)) this.watched.set(key, store.changes.get(key))
    }
    return store.run(words)
  }

  #end(reply: string): string {
    this.watched.clear()
    this.queue = undefined
    this.isBroken = false
    return reply
  }
}

const randomCommand = (random: Random, { queue }: ModelConnection): Words => {
  const [key, value] = [random.of(keys), random.of(values)]
  if (random.percent(8)) return random.of([["UNWATCH"], ["DISCARD"], ["RESET"], ["EXEC"], ["MULTI"], ["WATCH", key]])
  if (queue !== undefined && random.percent(45)) return ["EXEC"]
  if (queue === undefined && random.percent(65))
    return random.of([["MULTI"], ["WATCH", key], ["WATCH", key, random.of(keys)]])
  return random.of([
    ["GET", key],
    ["SET", key, value],
    ["SET", key, value, "PX", "150"],
    ["SET", key, value, "KEEPTTL"],
    ["SETNX", key, value],
    ["DEL", key],
    ["PEXPIRE", key, "250"],
    ["PERSIST", key]
  ])
}

/** Waits for this many bytes of replies. The store in memory needs turns of the event loop, but no time. */
const replyTo = async (terminal: Terminal, command: string, bytes = 1): Promise<string> => {
  terminal.output = ""
  terminal.send(command)
  for (let turn = 0; turn < 1000 && terminal.output.length < bytes; turn++) await new Promise(setImmediate)
  return terminal.output
}

test.each([1, 2, 3])("transactions reply and write as the model does (seed %i)", async (seed) => {
  const random = new Random(seed)
  const store = new Model()
  const met = new Set<string>()
  let strikes = 0
  const strike = (): void => {
    const [key, value] = [random.of(keys), random.of([null, ...values])]
    if (random.percent(30)) {
      for (const one of [store, gateway]) one.pass(100)
    } else {
      store.run(value === null ? ["DEL", key] : ["SET", key, value])
      gateway.execute(value === null ? { op: "delete", key } : { op: "put", key, value })
    }
  }
  const gateway: MemoryGateway = new MemoryGateway(({ op }) =>
    Effect.sync(() => {
      if (op !== "get" && strikes++ < 2 && random.percent(50)) strike()
    })
  )
  const server = serverOf(gateway)
  const connections = keys.map(() => [new Terminal(server), new ModelConnection()] as const)
  for (let step = 0; step < 3000; step++) {
    if (random.percent(10)) strike()
    const [terminal, model] = random.of(connections)
    const words = randomCommand(random, model)
    strikes = 0
    const reply = (await replyTo(terminal, encodeCommand(words))).replace(/^(-\w+) .*\r\n$/, "$1")
    if (words[0] === "EXEC" && model.watched.size > 0)
      met.add(`${/^\*\d/.test(reply) ? "runs" : reply.trim()} ${strikes > 0}`)
    const { data, ends = Table.empty } = gateway.kv
    const stored = Table.entries(data).map(([key, value]) => [key, { value, end: Table.get(ends, key) }] as const)
    const expected = model.reply(words, store)
    expect({ step, words, reply, stored: new Map(stored) }).toEqual({
      step,
      words,
      reply: expected,
      stored: store.entries
    })
  }
  // Watched transactions have run and failed, both before and after they tried to write.
  expect([...met]).toEqual(expect.arrayContaining(["runs true", "runs false", "*-1 true", "*-1 false"]))
})

test("of transactions that wait for one key and run in one batch, each sees the writes of those before it", async () => {
  const gate = Latch.makeUnsafe(true)
  const gateway = new MemoryGateway(() => gate.await)
  const server = serverOf(gateway)
  const terminals = ["1", "2", "3", "4"].map(() => new Terminal(server))
  for (const [n, terminal] of terminals.entries()) {
    // The first one only holds the turn, and the last one watches another key.
    const commands = n === 0
      ? "WATCH k\r\nMULTI\r\nGET k"
      : `WATCH ${n === 3 ? "other" : "k"}\r\nMULTI\r\nAPPEND k ${n}`
    await replyTo(terminal, `${commands}\r\n`, "+OK\r\n+OK\r\n+QUEUED\r\n".length)
  }
  gate.closeUnsafe()
  const replies = terminals.map((terminal) => replyTo(terminal, "EXEC\r\n"))
  gate.openUnsafe()
  expect(await Promise.all(replies)).toEqual(["*1\r\n$-1\r\n", "*1\r\n:1\r\n", "*-1\r\n", "*1\r\n:2\r\n"])
  expect(gateway.execute({ op: "get", key: "k" })).toBe("13")
})

test("WATCH and EXEC ask the leader, also on a connection that has asked for stale reads", async () => {
  const gateway = new MemoryGateway()
  const modes: Array<string> = []
  const { read } = gateway.service
  Object.assign(gateway.service, { read: ((...args) => (modes.push(args[2]), read(...args))) satisfies typeof read })
  const terminal = new Terminal(serverOf(gateway), { ...testClient(), chosenReadMode: "stale" })
  await replyTo(terminal, "WATCH k\r\nMULTI\r\nEXEC\r\n", "+OK\r\n+OK\r\n*0\r\n".length)
  expect(modes.map(readModeOf)).toEqual(["linearizable", "linearizable"])
})

describe.each(["stale", "lease"])("a connection that has chosen %s reads", (chosen) => {
  /** Returns a function that sends commands, and gives the modes of the reads that they cause. */
  const start = async () => {
    const gateway = new MemoryGateway()
    const modes: Array<string> = []
    const read = (
      keys,
      timeoutMs,
      mode = "linearizable"
    ) => (modes.push(mode), gateway.service.read(keys, timeoutMs, mode))
    const front = {
      ...memoryReplica(),
      read: (keys, mode, _, reply) => (modes.push(mode), reply(keys.map(() => null)))
    }
    const terminal = new Terminal(testServer({ ...gateway.service, read }, memoryReplica(), front))
    await terminal.hear(`LOCKSTEP.READ ${chosen}\r\n`)
    return async (commands: string): Promise<ReadonlyArray<string>> => {
      await terminal.hear(commands)
      return modes.splice(0).map(withoutPresence)
    }
  }

  test("reads linearizably while it watches a key: with every command, alone and in a pipeline", async () => {
    const examples = [...table]
      .filter(([name, { keys, writes }]) => keys !== undefined && writes !== true && !/^(WATCH|LOCKSTEP)/.test(name))
      .map(([name, { example }]) => encodeCommand([name, ...example]))
    expect(examples.length).toBeGreaterThan(10)
    const named = [`LOCKSTEP.READ ${chosen} k\r\n`, `LOCKSTEP.READ present-${chosen} k\r\n`]
    for (const command of [...examples, ...named]) {
      for (const count of [1, 3]) {
        const modesOf = await start()
        const [, ...modes] = await modesOf(`WATCH other\r\n${command.repeat(count)}`)
        expect(modes, command).not.toEqual([])
        expect(modes, command).not.toContain(chosen)
      }
    }
  })

  test.each(["UNWATCH", "MULTI\r\nEXEC", "MULTI\r\nDISCARD", "EXEC x"])("has that mode again after %j", async (end) => {
    const modesOf = await start()
    await modesOf(`WATCH k\r\n${end}\r\n`)
    expect(await modesOf("GET k\r\n")).toEqual([chosen])
    expect(await modesOf("GET k\r\nGET k\r\n")).toEqual([chosen])
  })
})

test("a WATCH that fails keeps the keys that were watched before", async () => {
  let fails = false
  const gateway = new MemoryGateway(() =>
    fails ? Effect.fail({ _tag: "Unavailable", message: "no leader" }) : Effect.void
  )
  const terminal = new Terminal(serverOf(gateway))
  await replyTo(terminal, "WATCH a\r\n")
  fails = true
  expect(await replyTo(terminal, "WATCH b\r\n")).toMatch(/^-BUSY /)
  fails = false
  expect(await terminal.hear("SET a 1\r\nMULTI\r\nEXEC\r\n")).toBe("+OK\r\n+OK\r\n*-1\r\n")
})

test("a transaction and the watched keys may reach their size limits exactly", async () => {
  const terminal = new Terminal(serverOf(new MemoryGateway()))
  const limit = bytesLimit(testLimits)
  const echoes = (bytes: number): string => [200, 200, bytes - 412].map((n) => `ECHO ${"x".repeat(n)}\r\n`).join("")
  expect(await terminal.hear(`MULTI\r\n${echoes(limit)}EXEC\r\n`)).toContain("+QUEUED\r\n*3\r\n")
  expect(await terminal.hear(`MULTI\r\n${echoes(limit + 1)}EXEC\r\n`)).toContain("-EXECABORT")
  for (let n = 0; n < limit / 64; n++)
    expect(await replyTo(terminal, `WATCH ${`${n}`.padEnd(64, "x")}\r\n`)).toBe("+OK\r\n")
  expect(await replyTo(terminal, "WATCH k\r\n")).toMatch(/^-ERR watched keys/)
})
