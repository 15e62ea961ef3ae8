/** Writes the events of transactions in Jepsen's EDN, which Elle reads too. */
import { appendFileSync, writeFileSync } from "node:fs"
import type { Step } from "./workloads.ts"

export type EventType = "invoke" | "ok" | "fail" | "info"

const eventsPerWrite = 1000

const edn = (value: Step[2]): string =>
  value === null ? "nil" : typeof value === "number" ? `${value}` : `[${value.map(edn).join(" ")}]`

export class HistoryFile {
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
