// Elle in a child process, which checks one history after the other.
import { spawn } from "node:child_process"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import type { Json } from "../../entries/linearizability.ts"
import { mainLevels } from "../../check/tools/transactions/history/levels.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import { eventsOf } from "../../check/tools/transactions/input/Transaction.ts"
import type { Transaction } from "../../check/tools/transactions/input/Transaction.ts"
import type { Workload } from "../../check/tools/transactions/history/Transactions.ts"

export interface Opinion {
  /** `none`: Elle has thrown an exception, and `anomalies` says which. */
  readonly verdict: "ok" | "illegal" | "unknown" | "none"
  readonly anomalies: ReadonlyArray<string>
}

const verdicts: Readonly<Record<string, Opinion["verdict"]>> = { true: "ok", false: "illegal", ":unknown": "unknown" }

const opinion = (text: string): Opinion => {
  const [said, ...anomalies] = text.split(" ")
  return said === "failed"
    ? { verdict: "none", anomalies: [anomalies.join(" ")] }
    : { verdict: verdicts[said!]!, anomalies: anomalies.sort() }
}

const edn = (value: Json): string => {
  if (value === null) return "nil"
  return Array.isArray(value) ? `[${value.map((part) => edn(part as Json)).join(" ")}]` : JSON.stringify(value)
}

const operationsOf = (value: Json): string =>
  `[${
    (value as ReadonlyArray<readonly [string, Json, Json]>).map(([name, key, x]) => `[:${name} ${edn(key)} ${edn(x)}]`)
      .join(" ")
  }]`

export class Elle {
  readonly #process
  readonly #lines

  /** `classpath` has Elle and all that it needs, as the whole of elle-cli does. */
  constructor(classpath: string, memory = "8g") {
    const judge = fileURLToPath(new URL("judge.clj", import.meta.url))
    this.#process = spawn("java", [
      `-Xmx${memory}`,
      "-Djava.awt.headless=true",
      "-cp",
      classpath,
      "clojure.main",
      judge
    ], { stdio: ["pipe", "pipe", "inherit"] })
    this.#lines = createInterface({ input: this.#process.stdout })[Symbol.asyncIterator]()
  }

  async #ask(question: string): Promise<ReadonlyArray<string>> {
    this.#process.stdin.write(`${question}\n`)
    const { done, value } = await this.#lines.next()
    if (done === true) throw new Error("Elle has ended: is the class path whole?")
    return value.split("\t")
  }

  /** On each level. */
  async judge(transactions: ReadonlyArray<Transaction>, workload: Workload): Promise<ReadonlyMap<Level, Opinion>> {
    const events = eventsOf(transactions)
    // Elle must be told also of those who never got an answer.
    const open = events.filter(({ event, n }) => event.type === "invoke" && transactions[n]!.return === null).map(
      ({ event }) => ({ ...event, type: "info" })
    )
    const written = [...events.map(({ event }) => event), ...open].map(({ process, type, value }) =>
      `{:process ${String(process)} :type :${String(type)} :f :txn :value ${operationsOf(value!)}}`
    )
    const answers = await this.#ask(`{:workload :${workload} :events [${written.join(" ")}]}`)
    return new Map(mainLevels.map((level, n) => [level, opinion(answers[n]!)]))
  }

  /** Of a file, strict serializability, and the seconds that it took to read and to check. */
  async judgeFile(
    file: string,
    workload: Workload
  ): Promise<Opinion & { readonly readSeconds: number; readonly seconds: number }> {
    const [answer, read, checked] = await this.#ask(`{:workload :${workload} :file ${JSON.stringify(file)}}`)
    return { ...opinion(answer!), readSeconds: Number(read) / 1000, seconds: Number(checked) / 1000 }
  }

  end() {
    this.#process.stdin.end()
  }
}
