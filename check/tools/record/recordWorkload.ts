/** Runs one workload with concurrent clients, and writes its history. */
import { setMaxListeners } from "node:events"
import { appendFileSync, writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../support/Random.ts"
import { DatabaseError, hadNoEffect, undefinedTable } from "./Database.ts"
import type { Database, Session } from "./Database.ts"
import { FinalReads } from "./finalReads.ts"
import type { ReadWritten, Write } from "./finalReads.ts"
import { readOf, transactionsOf } from "./workloads.ts"
import type { Step, Workload } from "./workloads.ts"

export interface Recording {
  readonly workload: Workload
  readonly file: string
  committed: number
  failed: number
  unknown: number
  /** The transactions that read all keys at the end. The three counts above exclude them. */
  finalReads: number
  /** The committed transactions with a write that is missing at the end; `null` if the final reads failed. */
  lost: number | null
  firstLost?: Write | undefined
  /** The number of commits through each host. */
  readonly hosts: Record<string, number>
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
/** A final read waits this many timeouts for a server that restarts. */
const finalTimeouts = 6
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

  /** Returns the line of the event. */
  add(type: EventType, client: number, steps: ReadonlyArray<Step>, error?: string): number {
    const time = process.hrtime.bigint() - this.#start
    const value = steps.map(([f, key, value]) => `[:${f} ${key} ${edn(value)}]`).join(" ")
    this.#lines.push(
      `{:index ${this.#index++}, :time ${time}, :type :${type}, :process ${client}, :f :txn, :value [${value}]`
        + `${error === undefined ? "" : `, :error ${JSON.stringify(error)}`}}\n`
    )
    if (this.#lines.length >= eventsPerWrite) this.flush()
    return this.#index
  }

  flush(): void {
    appendFileSync(this.#path, this.#lines.splice(0).join(""))
  }
}

/** Rejects if a client cannot connect at the start, or if the file cannot be written. */
export const recordWorkload = async (
  database: Database,
  workload: Workload,
  file: string,
  { clients, onProgress, seconds, seed, transactions, ...options }: RecordOptions
): Promise<Recording> => {
  const finished = new AbortController()
  const signal = AbortSignal.any([options.signal, finished.signal])
  setMaxListeners(0, signal)
  const recording: Recording = {
    workload,
    file,
    committed: 0,
    failed: 0,
    unknown: 0,
    finalReads: 0,
    lost: null,
    hosts: {},
    errors: {}
  }
  const finalReads = new FinalReads()
  const sessions: Array<Session> = []
  const processes = Array.from({ length: clients }, (_, client) => client)
  const next = transactionsOf(workload, new Random(seed))
  let started = 0

  const count = (error: unknown): string => {
    if (!(error instanceof DatabaseError)) throw error
    recording.errors[error.message] = (recording.errors[error.message] ?? 0) + 1
    return error.message
  }

  const runClient = async (client: number, history: HistoryFile, end: number): Promise<void> => {
    while (!signal.aborted && started < transactions && performance.now() < end) {
      const session = sessions[client]!
      if (!session.isOpen()) {
        try {
          sessions[client] = await database.connect(workload, signal, client)
        } catch (error) {
          count(error)
          await sleep(reconnectMs)
        }
        continue
      }
      const steps = next()
      started++
      const line = history.add("invoke", processes[client]!, steps)
      await session.transact(steps).then((results) => {
        recording.committed++
        recording.hosts[session.host] = (recording.hosts[session.host] ?? 0) + 1
        history.add("ok", processes[client]!, results)
        finalReads.add(line, steps, "ok")
      }, (error: unknown) => {
        const hasFailed = hadNoEffect(error)
        recording[hasFailed ? "failed" : "unknown"]++
        history.add(hasFailed ? "fail" : "info", processes[client]!, steps, count(error))
        if (hasFailed) return
        finalReads.add(line, steps, "info")
        // The transaction may still commit, so its process never continues.
        processes[client]! += clients
      })
    }
  }

  /** All attempts at a final read are one transaction in the history, because a failed read has no effect. */
  const finalReader = (client: number, history: HistoryFile): ReadWritten => async (keys) => {
    const steps = keys.map((key) => readOf(workload, key, []))
    recording.finalReads++
    history.add("invoke", processes[client]!, steps)
    const end = performance.now() + finalTimeouts * database.timeoutMs
    for (;;) {
      try {
        if (!sessions[client]!.isOpen()) sessions[client] = await database.connect(workload, signal, client)
        const written = await sessions[client]!.written(keys)
        history.add("ok", processes[client]!, keys.map((key, n) => readOf(workload, key, written[n]!)))
        return written
      } catch (error) {
        const reason = count(error)
        // A crash can lose the creation of the table too.
        const isAllLost = (error as DatabaseError).state === undefinedTable
        if (isAllLost || signal.aborted || performance.now() >= end) {
          history.add("fail", processes[client]!, steps, reason)
          return isAllLost ? keys.map(() => []) : undefined
        }
        await sleep(reconnectMs)
      }
    }
  }

  let ticker: NodeJS.Timeout | undefined
  try {
    sessions.push(...await Promise.all(processes.map((client) => database.connect(workload, signal, client))))
    const history = new HistoryFile(file)
    const start = performance.now()
    ticker = setInterval(() => onProgress?.(recording, (performance.now() - start) / 1000), progressMs)
    await Promise.all(sessions.map((_, client) => runClient(client, history, start + seconds * 1000)))
    const readers = sessions.slice(0, database.hosts).map((_, client) => finalReader(client, history))
    const isRead = !signal.aborted && (await Promise.all(readers.map((read) => finalReads.run(read)))).every(Boolean)
    if (isRead || finalReads.lost.size > 0) recording.lost = finalReads.lost.size
    recording.firstLost = [...finalReads.lost.values()].sort((a, b) => a.line - b.line)[0]
    history.flush()
    return recording
  } finally {
    clearInterval(ticker)
    finished.abort()
  }
}
