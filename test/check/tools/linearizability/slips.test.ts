// Goal: no entry of the checker passes a faulty store because of a slip in the recording. Method: a seeded store has
// one stale read, so that a slip which hides that read or its write makes the history pass. Each entry gets the history
// with one slip, from a caller that ignores errors until it asks for the verdict.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { setImmediate } from "node:timers/promises"
import { describe, expect, test } from "vitest"
import {
  checkLinearizable,
  kv,
  OnlineChecker,
  OnlineFeed,
  Recorder,
  verifyFiles
} from "../../../../entries/linearizability.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { seed } from "../../../support/seed.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const directory = temporaryDirectory()
const RUNS = 10

/** Overlapping calls on two keys, and then a put and a get of a third. A faulty store loses that last put. */
const historyOf = (random: Random, isFaulty: boolean) => {
  const stored = new Map()
  const history = Array.from({ length: 12 }, (_, n) => {
    const [key, isPut] = [`${random.below(2)}`, random.percent(50)]
    if (isPut) stored.set(key, `v${n}`)
    const times = { call: 100 * (n + 3 - random.below(3)) - 1 - n, return: 100 * (n + 3 + random.below(3)) + 1 + n }
    const call = isPut ? { op: "put", value: `v${n}`, output: null } : { op: "get", value: null }
    return { client: n, key, output: stored.get(key) ?? null, ...call, ...times }
  })
  return [
    ...history,
    { client: 20, op: "put", key: "7", value: "last", call: 2000, return: 2010, output: null },
    { client: 21, op: "get", key: "7", value: null, call: 2020, return: 2030, output: isFaulty ? null : "last" }
  ]
}

const ignoringErrors = (run) => {
  try {
    run()
  } catch {
    // A loop under faults takes the error for a timeout.
  }
}

const onlineChecker = () => new OnlineChecker(kv, { timeoutMs: Infinity })

/** Each entry gets the `recorded` history. `real` has the same operations, with the times at which they happened. */
const entries = {
  function: async (recorded) => checkLinearizable(recorded, kv, { timeoutMs: Infinity }).verdict,
  file: async (recorded) => {
    const file = join(directory, "history.jsonl")
    writeFileSync(file, recorded.map((x) => JSON.stringify(x)).join("\n"))
    return (await verifyFiles([file], { model: "kv", timeoutMs: Infinity })).verdict
  },
  recorder: async (recorded, real) => {
    const checker = onlineChecker()
    const replies = recorded.map(() => Promise.withResolvers())
    const client = new Recorder({ online: { checker, onViolation() {} } }).wrap(
      { send: (n) => replies[n].promise },
      {
        send: (n) => ({ op: recorded[n].op, key: recorded[n].key, value: recorded[n].value, output: (reply) => reply })
      }
    )
    const events = real.flatMap((x, n) => [
      { time: x.call, happen: () => void client.send(n).catch(() => {}) },
      { time: x.return, happen: () => replies[n].resolve(recorded[n].output) }
    ])
    for (const { happen } of events.sort((a, b) => a.time - b.time)) await setImmediate(happen())
    return checker.result().verdict
  },
  feed: async (recorded, real, random) => {
    const checker = onlineChecker()
    const feed = new OnlineFeed(checker)
    for (const n of [...real.keys()].sort((a, b) => real[a].call - real[b].call)) {
      if (random.percent(30)) ignoringErrors(() => feed.watermark(recorded[n].call))
      ignoringErrors(() => feed.add(recorded[n]))
    }
    ignoringErrors(() => feed.end())
    return checker.result().verdict
  }
}

const verdictsOn = async (recorded, real, random) => {
  const verdicts = {}
  for (const [name, entry] of Object.entries(entries)) {
    verdicts[name] = await entry(recorded, real, random).catch(() => "refused")
  }
  return verdicts
}

const isPut = (x) => x.client === 20
const isGet = (x) => x.client === 21
const where = (isMeant, change) => (x) => isMeant(x) ? { ...x, ...change(x) } : x
const ofLastKey = (keyOf) => where((x) => isPut(x) || isGet(x), ({ key }) => ({ key: keyOf(key) }))
const everywhere = (change) => where(() => true, change)
const withTimes = (timeOf) => everywhere((x) => ({ call: timeOf(x.call), return: timeOf(x.return) }))
const cyclic = () => {
  const response = { status: 200 }
  return Object.assign(response, { request: { response } })
}

const slips = {
  "a put has the server's reply as its output": where((x) => x.op === "put", () => ({ output: "OK" })),
  "a put has a cyclic response as its output": where(isPut, () => ({ output: cyclic() })),
  "a put has a number as its value": where(isPut, () => ({ value: 1 })),
  "a put has no value": where(isPut, () => ({ value: undefined })),
  "a put has another name": where(isPut, () => ({ op: "set" })),
  "a get has another name": where(isGet, () => ({ op: "GET" })),
  "a get has its key as its value": where(isGet, ({ key }) => ({ value: key })),
  "a get has a Buffer as its output": where(isGet, () => ({ output: Buffer.alloc(0) })),
  "a get has a Map as its output": where(isGet, () => ({ output: new Map() })),
  "a get has a bigint as its output": where(isGet, () => ({ output: 0n })),
  "a get has no output": where(isGet, () => ({ output: undefined })),
  "a get has its key as a number": where(isGet, () => ({ key: 7 })),
  "a get has no key": where(isGet, () => ({ key: undefined })),
  "a key is an array": ofLastKey((key) => ["table", key]),
  "a key is a Buffer": ofLastKey((key) => Buffer.from(key)),
  "a key is an object with a bigint": ofLastKey((key) => ({ id: BigInt(key) })),
  "times are ISO strings": withTimes((time) => new Date(time).toISOString()),
  "times are dates": withTimes((time) => new Date(time)),
  "times are strings of digits": withTimes(String),
  "times are nanoseconds that a number would round": withTimes((time) => 2n ** 70n + BigInt(time)),
  "times are in words": withTimes((time) => `${time} ms`),
  "times are missing": withTimes(() => undefined),
  "a get has no call": where(isGet, () => ({ call: undefined })),
  "a get has its latency as its return": where(isGet, (x) => ({ return: x.return - x.call })),
  "every return has another name": everywhere((x) => ({ return: undefined, end: x.return }))
}

/** These slips can pass, in the entries named. docs/check/history-library.md lists them under "What is not checked". */
const documented = {
  "a get has no return, and a null output": [where(isGet, () => ({ return: undefined })), ["feed"]],
  "a get has the return null": [where(isGet, () => ({ return: null })), ["function", "file", "feed"]],
  "a get returns at NaN, which JSON writes as null": [where(isGet, () => ({ return: Number.NaN })), ["file"]],
  "the clock is coarse": [withTimes((time) => Math.floor(time / 1000)), ["function", "file", "feed"]]
}

const passingEntries = async (slip) => {
  const random = new Random(seed)
  const passing = new Set()
  for (let run = 0; run < RUNS; run++) {
    const real = historyOf(random, true)
    for (const [entry, verdict] of Object.entries(await verdictsOn(real.map(slip), real, random))) {
      if (verdict === "ok") passing.add(entry)
    }
  }
  return passing
}

test.for([[false, "ok"], [true, "illegal"]])(
  "without a slip, all entries agree: faulty %s",
  async ([faulty, verdict]) => {
    const random = new Random(seed)
    for (let run = 0; run < RUNS; run++) {
      const real = historyOf(random, faulty)
      expect(await verdictsOn(real, real, random))
        .toEqual({ function: verdict, file: verdict, recorder: verdict, feed: verdict })
    }
  }
)

describe("no entry passes a faulty store", () => {
  test.for(Object.keys(slips))("if %s", async (name) => expect(await passingEntries(slips[name])).toEqual(new Set()))
})

describe("only the documented entries pass a faulty store", () => {
  test.for(Object.keys(documented))("if %s", async (name) => {
    const [slip, passing] = documented[name]
    expect(await passingEntries(slip)).toEqual(new Set(passing))
  })
})
