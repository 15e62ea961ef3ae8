// Goal: no optional field of a model changes a verdict, also beside choices and lost replies. Method: draw the fields
// and a small history, and compare each entrance with a brute force that sees only the service's plain functions.
import { expect, test } from "vitest"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { checkBoundedStaleness, oneOf, OnlineChecker, sequential } from "../../../../../entries/linearizability.ts"
import { long } from "../../../../support/long.ts"
import { seed } from "../../../../support/seed.ts"
import { sized } from "../../../../support/tier.ts"
import { assertion, feed, fileWith, functions, verify } from "../entrances.ts"
import { historyOf, isLinearizable, isSequential } from "./choices.ts"

/** A cache of two entries. If `any` has a choice, no reply says which entry was evicted, or which one `warm` loaded. */
const program = (any) => ({
  put: (s, key) =>
    s.keys.includes(key) || s.keys.length < 2
      ? [{ keys: [...new Set([...s.keys, key])].sort() }, null]
      : any(s.keys.map((kept) => [{ keys: [kept, key].sort() }, null])),
  has: (s, key) => [s, s.keys.includes(key)],
  peek: (s) => s.keys.length === 0 ? [s, null] : any(s.keys.map((key) => [s, key])),
  take: (s) =>
    s.keys.length === 0 ? [s, null] : any(s.keys.map((key) => [{ keys: s.keys.filter((k) => k !== key) }, key])),
  warm: (_, key) => any([[{ keys: [key] }, null], [{ keys: ["a", "b"] }, null]])
})
const first = ([outcome]) => outcome
const init = { keys: ["a", "b"] }

const call = (below) => {
  const op = ["put", "put", "has", "has", "has", "peek", "take", "warm"][below(8)]
  return [op, op === "peek" || op === "take" ? null : "abc"[below(3)]]
}

/** Each is true of the program, and needs its `this`. */
const fields = {
  reads(x) {
    return this.isRead(x)
  },
  overwrites(x) {
    return !this.isRead(x) && x.op === "warm" && x.output === null
  },
  alike(x) {
    return JSON.stringify([this.isRead(x), x.op, x.value, x.return === null, x.output])
  },
  hash(s) {
    return this.textOf(s).length
  },
  equal(a, b) {
    return this.textOf(a) === this.textOf(b)
  },
  partition(x) {
    return this.textOf({ keys: [x.key.toLowerCase()] })
  }
}

const modelOf = (kind, names) => {
  class Cache {
    #reads = ["has", "peek"]
    name = "cache"
    init = init
    isRead(x) {
      return this.#reads.includes(x.op)
    }
    textOf(s) {
      return s.keys.join(this.#reads[0])
    }
    step(s, x) {
      const [next, output] = program(first)[x.op](s, x.value)
      return x.return === null || x.output === output ? this.isRead(x) ? s : next : undefined
    }
  }
  for (const name of names) Cache.prototype[name] = fields[name]
  const made = kind === "a step" ? {} : sequential(init, program(kind === "choices" ? oneOf : first))
  return Object.assign(new Cache(), made, names.includes("alike") ? { alike: fields.alike } : {})
}

/** Two objects, whose keys come in two spellings if the model has a partition. Half of the histories have an edited reply. */
const drawHistory = (service, random, hasPartition) => {
  const history = [..."xy"].flatMap((key, object) =>
    historyOf(service, random, { calls: object === 0 ? 7 : 2, clients: 1 + random.below(3), loss: 0.2 }).map((x) => ({
      ...x,
      client: 3 * object + x.client,
      key: hasPartition && random.below(2) === 0 ? key.toUpperCase() : key
    }))
  )
  const answered = history.filter((x) => x.return !== null && x.output !== null)
  const x = answered[random.below(2 * answered.length + 1)]
  if (x !== undefined) x.output = x.op === "has" ? !x.output : "abc"[random.below(3)]
  return history
}

const online = (history, model) => {
  const checker = new OnlineChecker(model, { timeoutMs: Infinity })
  const events = history.flatMap((x) => [[x.call, x, false], ...x.return === null ? [] : [[x.return, x, true]]])
  const tickets = new Map()
  for (const [time, x, isReturn] of events.sort(([a], [b]) => a - b)) {
    if (isReturn) checker.complete(tickets.get(x), time, x.output)
    else tickets.set(x, checker.invoke(x, time))
  }
  return checker.result()
}

/** `verify` loads a module, which finds the model here. */
const fromFile = (history, model) => {
  globalThis.drawnModel = model
  return verify(history, { path: fileWith("export default globalThis.drawnModel", "mjs") })
}

const BOUND = 4

test.for(["choices", "a program", "a step"])("each entrance agrees with the brute force on %s", long, async (kind) => {
  const random = new Random(seed)
  const service = { init, call, program: (any) => program(kind === "choices" ? any : first) }
  const met = new Set()
  for (let run = 0; run < sized(kind === "choices" ? 250 : 60, 3000); run++) {
    const names = Object.keys(fields).filter(() => random.below(2) === 0)
    const history = drawHistory(service, random, names.includes("partition"))
    const objects = (operations) => [...Map.groupBy(operations, ({ key }) => key.toLowerCase()).values()]
    const isRight = objects(history).every((own) => isLinearizable(service, own))
    const stale = history.map((x) => names.includes("reads") && x.op === "has" ? { ...x, stale: true } : x)
    const widened = stale.map((x) => x.stale ? { ...x, call: x.call - BOUND } : x)
    const model = modelOf(kind, names)
    const results = {
      check: [functions.checkLinearizable(history, model), isRight],
      assertion: [assertion(history, model), isRight],
      feed: [feed(history, model), isRight],
      checker: [online(history, model), isRight],
      ...run % 5 === 0 && { verify: [await fromFile(history, model), isRight] },
      staleness: [
        checkBoundedStaleness(stale, model, BOUND),
        objects(widened).every((own) => isLinearizable(service, own))
      ],
      // No client uses both objects.
      sequential: [
        functions.checkSequential(history, model),
        objects(history).every((own) => isSequential(service, own))
      ]
    }
    for (const [entrance, [{ reason, verdict }, holds]] of Object.entries(results)) {
      // A short history may lack evidence.
      if (
        holds && verdict === "unknown"
        && /nothing to check|never returned|no update|allows whatever|finer clock/.test(reason)
      ) continue
      expect(verdict, JSON.stringify({ entrance, names, reason, history })).toBe(holds ? "ok" : "illegal")
      met.add(`${entrance} ${verdict}`)
      for (const name of names) met.add(`${name} ${verdict}`)
    }
  }
  expect(met.size).toBe(2 * (7 + Object.keys(fields).length))
})
