// Goal: a recorder's new numbers cause no wrong verdict at any entrance, and hide no real violation.
import { describe, expect, test } from "vitest"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { kv, lock, OnlineChecker, OnlineFeed, Recorder, verifyFiles } from "../../../../../entries/linearizability.ts"
import { main } from "../../../../support/Program.ts"
import { feed, fileWith, functions, saved, verify } from "../entrances.ts"

const quietly = (promise) => promise.catch(() => {})

/** The owner's first reply is lost, and it then releases its lock. A faulty service also lets a stranger release. */
const locked = async (options, { isFaulty = false, keys = ["job"] } = {}) => {
  const [recorder, holders] = [new Recorder(), new Map()]
  let replies = 0
  const connect = (owner) => ({
    tryacquire: async (key) => {
      const isFree = !holders.has(key)
      if (isFree) holders.set(key, owner)
      if (replies++ === 0) throw new Error("timeout")
      return isFree
    },
    release: async (key) => (isFaulty || holders.get(key) === owner) && holders.delete(key)
  })
  const calls = { tryacquire: (key) => ({ op: "tryacquire", key }), release: (key) => ({ op: "release", key }) }
  const [a, b] = ["a", "b"].map((owner) => recorder.wrap(connect(owner), calls, options))
  await quietly(a.tryacquire("job"))
  for (const key of keys) {
    await a.tryacquire(key)
    await a.release(key)
  }
  await a.tryacquire("job")
  await b.release("job")
  return recorder.history().operations()
}

describe.for(Object.entries({
  ...functions,
  feed,
  "verify --stale-bound": (operations) => verify(operations, lock, { staleBound: 0 }),
  "verify --consistency sequential": (operations) => verify(operations, lock, { consistency: "sequential" }),
  "a custom step with the name mutex": (operations) =>
    functions.checkLinearizable(operations, { name: "mutex", init: null, step: (holder, x) => lock.step(holder, x) }),
  "a lock with another name": (operations) => functions.checkLinearizable(operations, { ...lock, name: "kv" })
}))("%s", ([, check]) => {
  test("a correct lock is undecided, and passes with keepsNumber", async () => {
    expect(await check(await locked(), lock)).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("keepsNumber")
    })
    expect(await check(await locked({ keepsNumber: true }), lock)).toMatchObject({ verdict: "ok" })
  })

  test("a stranger's release is a violation", async () => {
    expect(await check(await locked({}, { isFaulty: true }), lock)).toMatchObject({ verdict: "illegal" })
  })
})

test("the operations of one key still have their first clients", async () => {
  const operations = (await locked({}, { keys: ["other", "job"] })).filter(({ key }) => key === "job")
  expect(functions.checkLinearizable(operations, lock).verdict).toBe("unknown")
})

/** The client's first read times out. Its second one may miss its own write. */
const session = async (isStale) => {
  const recorder = new Recorder()
  let [value, reads] = [null, 0]
  const client = recorder.wrap(
    {
      put: async (next) => void (value = next),
      get: async () => reads++ === 0 ? Promise.reject(new Error("timeout")) : isStale ? "a" : value
    },
    { put: (value) => ({ op: "put", key: "k", value }), get: () => ({ op: "get", key: "k" }) }
  )
  await client.put("a")
  await client.put("b")
  await quietly(client.get())
  await client.get()
  return recorder.history().operations()
}

test.for([
  [true, "strong-session-serializable", 3],
  [true, "strong-session-snapshot-isolation", 3],
  [false, "strong-session-serializable", 0],
  [true, "serializable", 0],
  [true, "strict-serializable", 1]
])("a session (stale: %s) at the level %s exits with %i", async ([isStale, level, status]) => {
  const args = [main(), "verify", saved(await session(isStale)), "--level", level]
  expect(spawnSync(process.execPath, args).status).toBe(status)
})

test("a model that ignores clients keeps its violation", async () => {
  expect([(await verify(await session(true), kv)).verdict, feed(await session(true), kv).verdict]).toEqual([
    "illegal",
    "illegal"
  ])
})

test("a feed returns the lost update of one shared client", async () => {
  const recorder = new Recorder()
  const client = recorder.wrap({ add: async () => 1 }, { add: () => ({ op: "add", key: "k" }) })
  await Promise.all([client.add(), client.add()])
  const step = (n, x) => x.return === null || x.output === n + 1 ? n + 1 : undefined
  const fed = new OnlineFeed(new OnlineChecker({ name: "counting", init: 0, step }))
  for (const x of recorder.history().operations()) fed.add(x)
  expect(fed.end()).toHaveLength(1)
})

describe("In Jepsen's files, a new process is a new client", () => {
  const took = (process, token) => [[process, "invoke", "acquire"], [process, "ok", "acquire", token]]
  const gave = (process) => [[process, "invoke", "release"], [process, "ok", "release"]]
  const lost = (process, f) => [[process, "invoke", f], [process, "info", f]]
  const verdictOn = async (events, options) => {
    const lines = events.flat().map(([process, type, f, value = "nil"]) =>
      `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}`
    )
    return (await verifyFiles([fileWith(lines.join("\n"), "edn")], options)).verdict
  }

  test.for([
    ["it frees the old one's lock", "illegal", [gave(2), took(1, 3)]],
    ["it acquires", "ok", [took(2, 2), gave(2), took(1, 3)]],
    ["a stranger releases its lock", "illegal", [took(2, 2), gave(1)]],
    ["there are two holders", "illegal", [gave(2), took(1, 3), took(2, 4)]]
  ])("%s: %s", async ([, verdict, events]) => {
    expect(await verdictOn([took(1, 1), gave(1), lost(0, "acquire"), ...events])).toBe(verdict)
  })

  test("it begins a new session", async () => {
    const done = (process, f, value) => [[process, "invoke", f, value], [process, "ok", f, value]]
    const events = [done(0, "write", 1), lost(0, "read"), done(1, "read"), done(1, "read", 1)]
    expect(await verdictOn(events, { consistency: "sequential" })).toBe("ok")
  })
})
