/** Runs one workload with concurrent clients, and writes its history. */
import { setMaxListeners } from "node:events"
import { appendFileSync, writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../support/Random.ts"
import { DatabaseError, hadNoEffect } from "./Database.ts"
import type { Connect, Session } from "./Database.ts"
import { transactionsOf } from "./workloads.ts"
import type { Step, Workload } from "./workloads.ts"

export interface Recording {
  readonly workload: Workload
  readonly file: string
  committed: number
  failed: number
  unknown: number
  /** How often each error ended a transaction or an attempt to reconnect. */
  readonly errors: Record<string, number>
}

export interface RecordOptions {
  readonly clients: number
  /** No transaction starts after this time, or after this number of transactions. */
  readonly seconds: number
  readonly transactions: number
  readonly seed: number
  /** Ends the recording at once. The history is complete up to that moment. */
  readonly signal: AbortSignal
  readonly onProgress?: (recording: Recording, seconds: number) => void
}

const reconnectMs = 100
const progressMs = 250

type EventType = "invoke" | "ok" | "fail" | "info"

const eventsPerWrite = 1000

const edn = (value: Step[2]): string =>
  value === null ? "nil" : typeof value === "number" ? `${value}` : `[${value.map(edn).join(" ")}]`

/** Writes the events of transactions in Jepsen's EDN, which Elle reads too. */
class HistoryFile {
  readonly #path: string
  readonly #start = process.hrtime.bigint()
  readonly #lines: Array<string> = []
  #index = 0

  /** Creates the file, which must not exist. */
  constructor(path: string) {
    this.#path = path
    writeFileSync(path, "", { flag: "wx" })
  }

  add(type: EventType, client: number, steps: ReadonlyArray<Step>, error?: string): void {
    const time = process.hrtime.bigint() - this.#start
    const value = steps.map(([f, key, value]) => `[:${f} ${key} ${edn(value)}]`).join(" ")
    this.#lines.push(
      `{:index ${this.#index++}, :time ${time}, :type :${type}, :process ${client}, :f :txn, :value [${value}]`
        + `${error === undefined ? "" : `, :error ${JSON.stringify(error)}`}}\n`
    )
    if (this.#lines.length >= eventsPerWrite) this.flush()
  }

  flush(): void {
    appendFileSync(this.#path, this.#lines.splice(0).join(""))
  }
}

/** Rejects if a client cannot connect at the start, or if the file cannot be written. */
export const recordWorkload = async (
  connect: Connect,
  workload: Workload,
  file: string,
  { clients, onProgress, seconds, seed, transactions, ...options }: RecordOptions
): Promise<Recording> => {
  const finished = new AbortController()
  const signal = AbortSignal.any([options.signal, finished.signal])
  setMaxListeners(0, signal)
  const recording: Recording = { workload, file, committed: 0, failed: 0, unknown: 0, errors: {} }
  const next = transactionsOf(workload, new Random(seed))
  let started = 0

  const count = (error: unknown): string => {
    if (!(error instanceof DatabaseError)) throw error
    recording.errors[error.message] = (recording.errors[error.message] ?? 0) + 1
    return error.message
  }

  const runClient = async (session: Session, client: number, history: HistoryFile, end: number): Promise<void> => {
    while (!signal.aborted && started < transactions && performance.now() < end) {
      if (!session.isOpen()) {
        try {
          session = await connect(workload, signal)
        } catch (error) {
          count(error)
          await sleep(reconnectMs)
        }
        continue
      }
      const steps = next()
      started++
      history.add("invoke", client, steps)
      await session.transact(steps).then((results) => {
        recording.committed++
        history.add("ok", client, results)
      }, (error: unknown) => {
        const hasFailed = hadNoEffect(error)
        recording[hasFailed ? "failed" : "unknown"]++
        history.add(hasFailed ? "fail" : "info", client, steps, count(error))
        // The transaction may still commit, so its process never continues.
        if (!hasFailed) client += clients
      })
    }
  }

  let ticker: NodeJS.Timeout | undefined
  try {
    const sessions = await Promise.all(Array.from({ length: clients }, () => connect(workload, signal)))
    const history = new HistoryFile(file)
    const start = performance.now()
    ticker = setInterval(() => onProgress?.(recording, (performance.now() - start) / 1000), progressMs)
    await Promise.all(sessions.map((session, client) => runClient(session, client, history, start + seconds * 1000)))
    history.flush()
    return recording
  } finally {
    clearInterval(ticker)
    finished.abort()
  }
}
