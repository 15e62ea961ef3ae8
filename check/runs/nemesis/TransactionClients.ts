/**
 * Clients that run transactions during fault injection. A transaction's effect on a key is recorded in that key's
 * history. The whole transaction is recorded in Jepsen's format, for `lockstep verify`.
 */
import * as Effect from "effect/Effect"
import { writeFileSync } from "node:fs"
import type { Said } from "../../../src/kv/Map.ts"
import type { Operation as Recorded } from "../../tools/linearizability/history/History.ts"
import { transactionsAt } from "../../tools/transactions/verify.ts"
import type { TransactionsReport } from "../../tools/transactions/verify.ts"
import type { Load } from "./Clients.ts"
import { firstTimeoutMs, lastPatience, Pace, recovery } from "./ClientPacing.ts"
import type { PaceOptions } from "./ClientPacing.ts"
import type { Values, Wanted, Workload } from "./workloads.ts"

/** How a transaction ended. `none`: it had no effect, and never will. */
export type Ended =
  | { readonly type: "committed" | "unknown"; readonly values: Values; readonly changes: ReadonlyArray<Said> }
  | { readonly type: "none" }

/** Runs it, and gives up after `patience` milliseconds. */
export type Transact = (wanted: Wanted, patience: number) => Effect.Effect<Ended>

export interface TransactionClientsOptions extends PaceOptions {
  readonly clients: ReadonlyArray<Transact>
  /** It begins, and reads all keys in the end. */
  readonly patient: Transact
  readonly workload: Workload
}

/** A look, locks, and what decides. */
const usualSteps = 3

/** In the end so many keys are read at one moment. */
const keysTogether = 8

interface Event {
  readonly process: number
  readonly type: "invoke" | "ok" | "fail" | "info"
  readonly f: "txn"
  readonly value: ReturnType<Workload["told"]>
  /** Microseconds of the run. */
  readonly time: number
}

export class TransactionClients implements Load {
  readonly history: Array<Recorded> = []
  readonly complaints: Array<string> = []
  answered = 0
  unknown = 0
  /** In the order of their times. */
  readonly events: Array<Event> = []
  readonly #options: TransactionClientsOptions
  readonly #pace: Pace
  #numbers = 0

  constructor(options: TransactionClientsOptions) {
    this.#options = options
    this.#pace = new Pace({ ...options, steps: options.workload.steps ?? usualSteps })
  }

  readonly work: Effect.Effect<void> = Effect.suspend(() => {
    const { clients, now, patient, workload: { first, next } } = this.#options
    // It tells how long an answer takes here, before anybody gives up.
    const begin = Effect.suspend(() =>
      this.#record(
        this.#numbers++,
        patient,
        first ?? { keys: next(now() / 1000).keys, change: () => [] },
        firstTimeoutMs
      )
    )
    return Effect.andThen(
      Effect.repeat(begin, { until: ({ type }) => type === "committed" || this.#pace.isOver }),
      Effect.all(clients.map((client) => this.#ask(client)), { concurrency: "unbounded", discard: true })
    )
  })

  finish(): void {
    this.#pace.finish()
  }

  lastReads(): ReadonlyArray<Effect.Effect<boolean>> {
    const keys = [...new Set(this.history.map(({ key }) => key))].sort()
    const parts = Array.from(
      { length: Math.ceil(keys.length / keysTogether) },
      (_, n) => keys.slice(n * keysTogether, (n + 1) * keysTogether)
    )
    const read = (keys: ReadonlyArray<string>) =>
      Effect.suspend(() =>
        this.#record(this.#numbers++, this.#options.patient, { keys, change: () => [] }, lastPatience)
      )
    return parts.map((keys) => Effect.map(read(keys), ({ type }) => type === "committed"))
  }

  during(from: number, to: number): { readonly answered: number; readonly inVain: number } {
    return this.#pace.during(this.history, from, to)
  }

  /** Are they strictly serializable? Leaves the history in a file, which `lockstep verify` decides in the same way. */
  judge(file: string): TransactionsReport {
    writeFileSync(file, this.events.map((event) => `${JSON.stringify(event)}\n`).join(""))
    const reader = transactionsAt("strict-serializable", 60_000)(file, "jepsen-json")
    for (const [n, event] of this.events.entries()) {
      const wrong = reader.add(event, n + 1)
      if (wrong !== undefined) throw new Error(`${file}:${n + 1}: ${wrong}`)
    }
    return reader.report(0) as TransactionsReport
  }

  /** Transaction after transaction. */
  #ask(client: Transact): Effect.Effect<void> {
    let number = this.#numbers++
    return this.#pace.keep(
      Effect.suspend(() =>
        Effect.flatMap(
          this.#record(number, client, this.#options.workload.next(this.#options.now() / 1000), this.#pace.patience),
          ({ type }) => {
            if (type !== "unknown") return Effect.void
            // As for Jepsen: who doesn't know what has become of it is somebody else from then on.
            number = this.#numbers++
            return Effect.sleep(recovery)
          }
        )
      )
    )
  }

  #record(process: number, client: Transact, wanted: Wanted, patience: number): Effect.Effect<Ended> {
    return Effect.suspend(() => {
      const { told, wrong } = this.#options.workload
      const call = this.#pace.moment()
      const first = this.history.length
      this.history.push(
        ...wanted.keys.map((key): Recorded => ({
          client: process,
          op: "get",
          key,
          value: null,
          call,
          return: null,
          output: null
        }))
      )
      const place = this.events.length
      const event = { process, f: "txn" } as const
      this.events.push({ ...event, type: "invoke", value: wanted.keys.flatMap((key) => told(key, null)), time: call })
      return Effect.map(client(wanted, patience), (ended) => {
        const time = this.#pace.moment()
        const { type } = ended
        if (type === "none") {
          wanted.keys.forEach((_, n) => this.history[first + n] = { ...this.history[first + n]!, applied: false })
          this.events.push({ ...event, type: "fail", value: this.events[place]!.value, time })
          return ended
        }
        const isKnown = type === "committed"
        const changes = new Map(ended.changes)
        const operations = (isKnown: boolean) =>
          wanted.keys.flatMap((key) => told(key, isKnown ? ended.values.get(key)! : null, changes.get(key)))
        wanted.keys.forEach((key, n) => {
          const [from, to] = [ended.values.get(key)!, changes.get(key)]
          const what = to === undefined
            ? { output: isKnown ? from : null }
            : { op: "cas", value: [from, to], output: isKnown ? true : null }
          this.history[first + n] = { ...this.history[first + n]!, ...what, return: isKnown ? time : null }
        })
        // What it writes follows from what it has read.
        this.events[place] = { ...this.events[place]!, value: operations(false) }
        this.events.push({ ...event, type: isKnown ? "ok" : "info", value: operations(isKnown), time })
        if (!isKnown) {
          this.unknown += wanted.keys.length
          return ended
        }
        this.answered++
        this.#pace.learn(time - call)
        const complaint = wrong?.(new Map([...ended.values, ...changes]))
        if (complaint !== undefined)
          this.complaints.push(`line ${this.events.length} of the transactions: ${complaint}`)
        return ended
      })
    })
  }
}
