// Goal: a correct lock passes with `keepsNumber`, and is undecided without it. Method: a lock service
// that loses one reply, through the recorder and through the property.
import * as fc from "fast-check"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import {
  assertLinearizable,
  checkLinearizable,
  checkSequential,
  History,
  lock,
  OnlineChecker,
  Recorder,
  register,
  verifyFiles
} from "../../../../../entries/linearizability.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()

/** In a `faulty` service, anybody may release a lock. */
const lockService = ({ faulty = false, losesReply = true } = {}) => {
  const holders = new Map()
  return {
    tryacquire: async (owner, key) => {
      const isFree = !holders.has(key)
      if (isFree) holders.set(key, owner)
      if (!losesReply) return isFree
      losesReply = false
      throw new Error("no reply")
    },
    release: async (owner, key) => (faulty || holders.get(key) === owner) && holders.delete(key)
  }
}

const calls = { tryacquire: (_, key) => ({ op: "tryacquire", key }), release: (_, key) => ({ op: "release", key }) }
const messageOf = (run) => Promise.try(run).then(() => "passes", (error) => `${error.message} ${error.cause?.message}`)
const NOTE = "pass { keepsNumber: true }"

const recorded = async (service, options, program) => {
  const recorder = new Recorder()
  await program(recorder.wrap(service, calls, options), recorder.wrap(service, calls, options))
  return messageOf(() => assertLinearizable(recorder.history(), lock))
}

const afterTimeout = async (a) => {
  await a.tryacquire("a", "x").catch(() => {})
  await a.release("a", "x")
  await a.tryacquire("a", "x")
}

const twoAtOnce = async (a) => {
  await Promise.all([a.tryacquire("a", "x"), a.tryacquire("a", "y")])
  await a.release("a", "x")
  await a.release("a", "y")
}

test.for([[afterTimeout, true], [twoAtOnce, false]])(
  "a correct lock needs keepsNumber: %#",
  async ([program, losesReply]) => {
    expect(await recorded(lockService({ losesReply }), undefined, program)).toContain(NOTE)
    expect(await recorded(lockService({ losesReply }), { keepsNumber: true }, program)).toBe("passes")
  }
)

test.for([
  [{}, undefined, "unknown"],
  [{}, true, "ok"],
  [{}, false, "illegal"],
  [{ faulty: true }, undefined, "illegal"]
])("the service %j with keepsNumber %s is %s, also if joined or saved", async ([fault, keepsNumber, verdict]) => {
  const [service, recorders] = [lockService(fault), [new Recorder(), new Recorder()]]
  const [a, b] = recorders.map((recorder) => recorder.wrap(service, calls, { keepsNumber }))
  await afterTimeout(a)
  await b.release("b", "x")
  const joined = recorders.flatMap((recorder) => recorder.history().operations())
  expect(checkLinearizable(joined, lock).verdict).toBe(verdict)
  expect(checkLinearizable(History.of(joined).operations(), lock).verdict).toBe(verdict)
  const file = join(directory, "lock.jsonl")
  writeFileSync(file, joined.map((x) => JSON.stringify(x)).join("\n"))
  for (const key of [undefined, "x"]) {
    const { histories: [report] } = await verifyFiles([file], { model: "lock", key })
    expect([report.verdict, report.nothing?.includes(NOTE) ?? false]).toEqual([verdict, verdict === "unknown"])
  }
})

test("a lock that a stranger releases fails without that note", async () => {
  const message = await recorded(lockService({ faulty: true }), undefined, async (a, b) => {
    await afterTimeout(a)
    await b.release("b", "x")
  })
  expect(message).toContain("not linearizable")
  expect(message).not.toContain(NOTE)
})

/** The assertion's outcome, the online verdict and the number of calls of `onViolation`. */
const verdictsOn = async (service, options, program) => {
  const [checker, violations] = [new OnlineChecker(lock, { timeoutMs: Infinity }), []]
  const recorder = new Recorder({ online: { checker, onViolation: (violation) => violations.push(violation) } })
  await program(recorder.wrap(service, calls, options), recorder.wrap(service, calls, options))
  const asserted = await Promise.try(() => assertLinearizable(recorder.history(), lock)).then(
    () => "ok",
    ({ name }) => name
  )
  return [asserted, checker.result().verdict, violations.length]
}

/** The owner is a connection, so after the error the client releases as a stranger. */
const afterReconnect = async (a, b) => {
  await a.tryacquire("a", "x").catch(() => {})
  await b.tryacquire("b", "x")
  await a.release("a again", "x")
  await b.tryacquire("b", "x")
}

test.for([
  ["an owner that outlives an error", undefined, ["Undecided", "unknown", 0], afterTimeout],
  ["an owner that outlives an error", true, ["ok", "ok", 0], afterTimeout],
  ["an owner that outlives an error", false, ["NotLinearizable", "illegal", 1], afterTimeout],
  ["an owner that an error ends", undefined, ["ok", "ok", 0], afterReconnect],
  ["an owner that an error ends", true, ["NotLinearizable", "illegal", 1], afterReconnect]
])("%s, with keepsNumber %s, gives %j", async ([, keepsNumber, verdicts, program]) => {
  expect(await verdictsOn(lockService(), { keepsNumber }, program)).toEqual(verdicts)
})

test("online, a key is undecided with the remedy, and a real violation of another key is reported", async () => {
  const [checker, violations] = [new OnlineChecker(lock, { timeoutMs: Infinity }), []]
  const online = { checker, onViolation: ({ key }) => violations.push(key) }
  const service = lockService({ faulty: true })
  const [a, b] = [new Recorder({ online }).wrap(service, calls), new Recorder({ online }).wrap(service, calls)]
  await b.release("b", "y")
  await a.tryacquire("a", "x").catch(() => {})
  await a.release("a", "x")
  expect(checker.result()).toMatchObject({
    verdict: "unknown",
    reason: expect.stringContaining(NOTE),
    keys: [{ key: "y", verdict: "ok" }, { key: "x", verdict: "unknown", reason: "clients" }]
  })
  await a.tryacquire("a", "y")
  await b.release("b", "y")
  expect([checker.result().verdict, violations]).toEqual(["illegal", ["y"]])
})

/** If the clients `reconnect`, the owner is a connection, and an error ends it. */
const property = (options, reconnect = false) => {
  const commands = fc.constantFrom("tryacquire", "release").map((op) => ({
    op,
    key: "x",
    run: ({ connections, service }, client) =>
      service[op](`${client} ${connections[client] ?? 0}`, "x").catch((error) => {
        if (reconnect) connections[client] = 1
        throw error
      })
  }))
  const system = () => ({ service: lockService(), connections: [] })
  return messageOf(() => fc.assert(linearizable(lock, { system, commands, ...options }), { seed: 1, numRuns: 60 }))
}

test("the property takes keepsNumber, and by default suits an owner that is a connection", async () => {
  expect(await property({ keepsNumber: true })).toBe("passes")
  expect(await property({})).toContain(NOTE)
  expect(await property({}, true)).toBe("passes")
})

test.for([[false, "ok"], [true, "illegal"], [undefined, "unknown"]])(
  "with keepsNumber %s, a client that misses its write after a timeout is sequentially %s",
  async ([keepsNumber, verdict]) => {
    const recorder = new Recorder()
    const service = {
      write: async (value) => value === 2 ? Promise.reject(new Error("no reply")) : null,
      read: async () => null
    }
    const client = recorder.wrap(
      service,
      { write: (value) => ({ op: "write", key: "x", value }), read: () => ({ op: "read", key: "x" }) },
      { keepsNumber }
    )
    await client.write(1)
    await client.write(2).catch(() => {})
    await client.read()
    expect(checkSequential(recorder.history(), register).verdict).toBe(verdict)
    // Another client's read shows that the write has had an effect.
    const seen = { client: -1, op: "read", key: "x", call: 0, return: Number.MAX_SAFE_INTEGER, output: 1 }
    const file = join(directory, `sequential-${keepsNumber}.jsonl`)
    writeFileSync(file, [...recorder.history().operations(), seen].map((x) => JSON.stringify(x)).join("\n"))
    expect((await verifyFiles([file], { consistency: "sequential" })).verdict).toBe(verdict)
  }
)
