/**
 * Histories of transactions of any length, as a strictly serializable database answers, in Jepsen's EDN:
 *
 *     node test/check/tools/transactions/generate.ts --transactions 1000000 --workload register --clients 20 > /tmp/h.edn
 *
 * `--stale 0.001` is the share of transactions that read an old snapshot; `--open 0.01` that of unknown outcome.
 * `--plant G2-item` has this anomaly when nine tenths are over; anomalyExamples.ts has their names.
 * `--clients 300 --keys 30 --writes 1000000` gives concurrent blind writes. With a late anomaly on registers, finding
 * the strongest level may need a longer `--timeout`.
 */
import { writeSync } from "node:fs"
import { parseArgs } from "node:util"
import type { Workload } from "../../../../check/tools/transactions/history/Transactions.ts"
import type { Json } from "../../../../entries/linearizability.ts"
import type { MicroOperation } from "../../../../entries/transactions.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { planted } from "./anomalyExamples.ts"
import type { ClientEvent } from "./anomalyExamples.ts"

export interface Shape {
  readonly workload: Workload
  readonly transactions: number
  readonly clients: number
  /** Objects in use at once; each is left for a new one after so many writes. */
  readonly keys: number
  readonly writes: number
  /** Shares of transactions: that read as if the last hundred had not been, and that are of unknown outcome. */
  readonly stale: number
  readonly open: number
  /** The share of transactions that abort. */
  readonly aborts?: number
  /** A client keeps its number after an unknown outcome, and that transaction may take effect later. */
  readonly goesOn?: boolean
  readonly seed: number
  /** The name of an anomaly that is there when nine tenths are over. */
  readonly plant?: string | undefined
}

const usual: Shape = {
  workload: "append",
  transactions: 10_000,
  clients: 10,
  keys: 10,
  writes: 32,
  stale: 0,
  open: 0,
  seed: 1
}

interface Pending {
  readonly client: number
  readonly kinds: ReadonlyArray<boolean>
  readonly keys: ReadonlyArray<number>
  readonly values: ReadonlyArray<number>
  /** Once it has run. */
  answer: ReadonlyArray<MicroOperation> | undefined
  /** Its client no longer waits for it. */
  isAbandoned?: boolean
}

const edn = (value: Json): string => {
  if (value === null) return "nil"
  if (Array.isArray(value)) return `[${value.map(edn).join(" ")}]`
  return typeof value === "string" ? `:${value}` : String(value)
}

/** The lines of the history, one event each. */
export function* generate(shape: Partial<Shape>): Generator<string, void, undefined> {
  for (const { client, operations, type } of simulate(shape))
    yield `{:process ${client}, :type :${type}, :f :txn, :value ${edn(operations)}}`
}

/** The events of the history, in their true order. */
export function* simulate(shape: Partial<Shape>): Generator<ClientEvent, void, undefined> {
  const { aborts = 0, goesOn = false } = shape
  const { clients, keys: keyCount, open, plant, seed, stale, transactions, workload, writes } = { ...usual, ...shape }
  const random = new Random(seed)
  const name = workload === "append" ? "append" : "w"
  const state = new Map<number, Array<number>>()
  const active = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }))
  let nextKey = keyCount
  const pending: Array<Pending> = []
  const idle = Array.from({ length: clients }, (_, client) => client)
  let nextClient = clients
  let invoked = 0
  const event = (client: number, type: ClientEvent["type"], operations: ClientEvent["operations"] = []) => ({
    client,
    type,
    operations
  })

  const run = (t: Pending) => {
    // Before the writes of the last few transactions, where the reads are stale.
    const back = random.fraction() < stale ? 1 + random.below(3) : 0
    t.answer = t.kinds.map((isRead, n) => {
      const key = t.keys[n]!
      const values = state.get(key) ?? []
      if (!isRead) {
        state.set(key, values)
        values.push(t.values[n]!)
        return [name, key, t.values[n]!]
      }
      const seen = back === 0 || t.kinds.includes(false) ? values : values.slice(0, -back)
      return ["r", key, workload === "append" ? [...seen] : seen.at(-1) ?? null]
    })
  }

  let isPlanted = plant === undefined
  while (invoked < transactions || pending.length > 0) {
    if (!isPlanted && invoked >= 0.9 * transactions) {
      isPlanted = true
      yield* planted(plant!, workload)
    }
    if (invoked < transactions && idle.length > 0 && (pending.length === 0 || random.percent(50))) {
      const client = idle.splice(random.below(idle.length), 1)[0]!
      const length = 1 + random.below(4)
      const kinds = Array.from({ length }, () => random.percent(50))
      const keys: Array<number> = []
      const values = kinds.map((isRead, n) => {
        const place = random.below(keyCount)
        const object = active[place]!
        keys[n] = object.key
        if (isRead) return 0
        if (object.writes + 1 === writes) active[place] = { key: nextKey++, writes: 0 }
        return ++object.writes
      })
      pending.push({ client, kinds, keys, values, answer: undefined })
      invoked++
      yield event(
        client,
        "invoke",
        kinds.map((isRead, n) => (isRead ? ["r", keys[n]!, null] : [name, keys[n]!, values[n]!]))
      )
      continue
    }
    const place = random.below(pending.length)
    const t = pending[place]!
    if (t.answer === undefined && t.isAbandoned !== true && goesOn && random.fraction() < open) {
      t.isAbandoned = true
      idle.push(t.client)
      yield event(t.client, "info")
      continue
    }
    const isAborted = t.answer === undefined && aborts > 0 && random.fraction() < aborts
    if (t.answer === undefined && !isAborted) {
      run(t)
      continue
    }
    pending.splice(place, 1)
    if (t.isAbandoned === true) continue
    const isOpen = random.fraction() < open
    idle.push(isOpen && !goesOn ? nextClient++ : t.client)
    yield isOpen ? event(t.client, "info") : event(t.client, isAborted ? "fail" : "ok", t.answer)
  }
}

if (import.meta.main) {
  const number = { type: "string" } as const
  const { values } = parseArgs({
    options: {
      workload: number,
      transactions: number,
      clients: number,
      keys: number,
      writes: number,
      stale: number,
      open: number,
      seed: number,
      plant: number
    }
  })
  const { plant, workload = "append", ...numbers } = values
  const shape = {
    workload: workload as Workload,
    plant,
    ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, Number(value)]))
  }
  let text = ""
  for (const line of generate(shape)) {
    text += `${line}\n`
    if (text.length < 1 << 20) continue
    writeSync(1, text)
    text = ""
  }
  writeSync(1, text)
}
