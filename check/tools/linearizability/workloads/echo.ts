// The echo workload of Maelstrom.
import { differenceOf, operandOf } from "../../pages/ValueLabels.ts"
import { labelled } from "../history/reportLabels.ts"
import { isAnswered } from "../history/History.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { anything } from "../models/shapes.ts"
import { firstOf, mention } from "./Workload.ts"
import type { Workload } from "./Workload.ts"

/** Maelstrom records the whole body of the reply. Other clients record only the echoed value. */
const isEcho = (value: Json, reply: Json): boolean => {
  const body = reply as { readonly [field: string]: Json } | null
  const sent = canonical(value)
  return [body?.[":echo"], body?.["echo"], reply].some((echoed) => echoed !== undefined && canonical(echoed) === sent)
}

/** `echo` returns the operation's value, or a map with that value in its field `echo`. */
export const echo: Workload<null> = {
  name: "echo",
  promise: "exact echoes",
  operations: { echo: { value: anything, output: anything } },
  init: null,
  step: (state, x) => x.return === null || isEcho(x.value, x.output) ? state : undefined,
  judge: (history, rows) => {
    const { outputs, texts, values } = history
    const answered = rows.filter((row) => isAnswered(history, row))
    if (answered.length === 0) return { verdict: "unknown", reason: "no echo was answered" }
    const wrong = answered.filter((row) => !isEcho(texts.json(values[row]!), texts.json(outputs[row]!)))
    const [first] = wrong
    if (first === undefined) return { verdict: "ok" }
    const [sent, reply] = [texts.text(values[first]!), texts.text(outputs[first]!)]
    const reason = `${mention(history, first)} sent ${labelled(sent)}, and the reply was ${labelled(reply)}`
      + differenceOf(operandOf(sent, "the request", labelled), [operandOf(reply, "the reply", labelled)])
      + firstOf(wrong.length, answered.length, "replies")
    return { verdict: "illegal", rows: [first], reason }
  }
}
