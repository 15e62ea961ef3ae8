// Goal: a correct lock passes with `keepsNumber`, and without it the report names the cause. Method: a lock service
// that loses one reply, through the recorder and through the property.
import fc from "fast-check"
import { expect, test } from "vitest"
import {
  assertLinearizable,
  checkSequential,
  lock,
  Recorder,
  register
} from "../../../../../check/tools/linearizability/index.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"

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

test("a lock that a stranger releases fails without that note", async () => {
  const message = await recorded(lockService({ faulty: true }), undefined, async (a, b) => {
    await afterTimeout(a)
    await b.release("b", "x")
  })
  expect(message).toContain("not linearizable")
  expect(message).not.toContain(NOTE)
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

test.for([[false, "ok"], [true, "illegal"]])(
  "with keepsNumber %s, a client that misses its write after a timeout is sequentially %s",
  async ([keepsNumber, verdict]) => {
    const recorder = new Recorder()
    const service = {
      write: async (value) => value === 2 ? Promise.reject(new Error("no reply")) : null,
      read: async () => null
    }
    const client = recorder.wrap(service, {
      write: (value) => ({ op: "write", key: "x", value }),
      read: () => ({ op: "read", key: "x" })
    }, { keepsNumber })
    await client.write(1)
    await client.write(2).catch(() => {})
    await client.read()
    expect(checkSequential(recorder.history(), register).verdict).toBe(verdict)
  }
)
