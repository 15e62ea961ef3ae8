// The unique-ids workload of Jepsen and Maelstrom.
import { labelled } from "../history/reportLabels.ts"
import { isAnswered } from "../history/History.ts"
import { canonical } from "../history/Texts.ts"
import { anything } from "../models/shapes.ts"
import { firstOf, mention } from "./Workload.ts"
import type { Workload } from "./Workload.ts"

/** `generate` returns an ID, which is any JSON value, and never the same one twice. A state is the IDs so far. */
export const uniqueIds: Workload<ReadonlyArray<string>> = {
  name: "unique-ids",
  promise: "uniqueness",
  operations: { generate: { value: anything, output: anything } },
  init: [],
  step: (ids, x) => {
    if (x.return === null) return ids
    return ids.includes(canonical(x.output)) ? undefined : [...ids, canonical(x.output)].sort()
  },
  judge: (history, rows) => {
    const { outputs, texts } = history
    const answered = rows.filter((row) => isAnswered(history, row))
    if (answered.length === 0) return { verdict: "unknown", reason: "no ID was returned" }
    const firstWith = new Map<number, number>()
    const repeats: Array<number> = []
    for (const row of answered) {
      if (firstWith.has(outputs[row]!)) repeats.push(row)
      else firstWith.set(outputs[row]!, row)
    }
    const [second] = repeats
    if (second === undefined) return { verdict: "ok" }
    const first = firstWith.get(outputs[second]!)!
    const reason = `${mention(history, second)} returned ${labelled(texts.text(outputs[second]!))}, `
      + `as ${mention(history, first)} did${firstOf(repeats.length, answered.length, "IDs")}`
    return { verdict: "illegal", rows: [first, second], reason }
  }
}
