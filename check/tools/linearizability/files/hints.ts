// Hints that name an option which may change a verdict: when the model was guessed, the initial value differs, or
// information is missing.
import { UNKNOWN } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import { answersNumbers, hasAnswer } from "../models/index.ts"
import { allowsEverything, neverAllowed } from "../models/validateModel.ts"
import type { Format } from "./read.ts"
import type { PromiseReport } from "../weaker/promises.ts"
import { finalReadNotes } from "../workloads/finalReads.ts"

/** The options that the user gave explicitly, and that are therefore not guesses. */
export interface Told {
  readonly model?: string | undefined
  readonly fail?: string | undefined
  readonly nil?: string | undefined
}

export const hintsFor = (
  history: History,
  format: Format,
  model: Model,
  { bad, promise, undecided, verdict }: PromiseReport,
  told: Told
): ReadonlyArray<string> => {
  const hints: Array<string> = [...finalReadNotes(history, promise === "eventual consistency")]
  const isTold = told.model !== undefined
  if (verdict === "ok" && allowsEverything(history, model))
    hints.push(`model ${model.name} allows whatever is answered: does its step look at the output?`)
  for (const name of bad.length > 0 ? neverAllowed(history, model) : []) {
    const written = { enq: "enqueue", deq: "dequeue" }[name]
    const call = written === undefined || !format.startsWith("jepsen")
      ? ""
      : `; what events call ${written} is ${name} for a model`
    hints.push(`model ${model.name} allows ${name} in no state${call}`)
  }
  if (bad.length > 0 && format === "jepsen-log") {
    if (told.fail === undefined && hasAnswer(history, "cas", false)) {
      hints.push(
        "a compare-and-set that failed is taken for one that found another value; --fail no-effect says that it only had no effect"
      )
    }
    if (told.nil === undefined && hasAnswer(history, "read", null)) {
      hints.push(
        "a read of nil is taken for one that found nothing there; --nil anything says that it may have read anything"
      )
    }
  }
  if (bad.length > 0 && model.name === "counter" && format.startsWith("jepsen") && answersNumbers(history, "add")) {
    hints.push("what an add answers is taken for the counter's new value")
  }
  if (bad.length > 0 && (model.name === "set" || model.name === "counter") && !isTold) {
    const weaker = model.name === "set" ? "g-set" : "pn-counter"
    hints.push(`checked for linearizability; --model ${weaker} checks for eventual consistency, as Maelstrom does`)
  }
  if (bad.length > 0 && model.name === "queue" && !isTold) {
    hints.push("taken for a queue that is first in, first out; --model unordered-queue asks for no order")
  }
  const [first, ...more] = firstReadsOfNobodys(history, model, new Set(bad.map(({ key }) => key)))
  if (first !== undefined) {
    const other = writtenOtherwise(history, first.value)
    const next = more.find(({ value }) => value !== first.value)
    if (other !== undefined) hints.push(`${first.value} was read, and ${other} written: a string is no number`)
    else if (next === undefined)
      hints.push(`nobody wrote ${first.value}; if it was there at first, say --init '${first.value}'`)
    else hints.push(
        `nobody wrote ${first.value} to ${first.key} and ${next.value} to ${next.key}; if they were there at first, --key and --init say it of each key alone`
      )
  }
  const unknown = history.returns.reduce((count, returned) => (returned === UNKNOWN ? count + 1 : count), 0)
  if (undecided.some(({ reason }) => reason === "time") && unknown > 0) {
    hints.push(
      `${unknown} outcomes are unknown; where it is known whether they took effect, "applied" says it (docs/check/history-formats.md)`
    )
  }
  return hints
}

/** The values that the first reads of bad keys saw, if no operation has them; of a few keys. */
const firstReadsOfNobodys = (
  history: History,
  model: Model,
  bad: ReadonlySet<string>
): ReadonlyArray<{ readonly key: string; readonly value: string }> => {
  const { from, name } = model
  if (from === undefined || history.opNames.includes("append") || !["register", "cas", "kv", "kv-empty"].includes(name))
    return []
  const { keyNames, keys, length, opNames, ops, outputs, returns, texts, values } = history
  const first = new Map<number, number>()
  for (let i = 0; i < length; i++) {
    const isRead = opNames[ops[i]!] === "read" || opNames[ops[i]!] === "get"
    if (isRead && Number.isFinite(returns[i]) && bad.has(keyNames[keys[i]!]!) && !first.has(keys[i]!))
      first.set(keys[i]!, outputs[i]!)
  }
  return [...first].slice(0, 3).flatMap(([key, output]) => {
    const value = texts.text(output)
    const isMade = value === "null" || value === model.init
      || values.some((made, i) => keys[i] === key && made !== 0 && texts.text(made).includes(value))
    return isMade ? [] : [{ key: keyNames[key]!, value }]
  })
}

/** Many clients answer strings where numbers were given. */
const writtenOtherwise = ({ texts, values }: History, read: string): string | undefined => {
  const value = JSON.parse(read) as Json
  const other = typeof value === "number"
    ? String(value)
    : typeof value === "string" && value.trim() !== ""
    ? Number(value)
    : NaN
  return !Number.isNaN(other) && values.includes(texts.of(other)) ? JSON.stringify(other) : undefined
}
