/** What the linearizability checker says about the clients' history. */
import { decideLinearizability } from "../../../tools/linearizability/check/check.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Verdict } from "../../../tools/linearizability/history/Result.ts"
import { kv } from "../../../tools/linearizability/models/kv.ts"

export interface Judgement {
  readonly verdict: Verdict
  /** The rows of the history that contradict each other. */
  readonly core: ReadonlyArray<number>
  /** For each key of a linearizable history, its rows in an order that explains the replies. */
  readonly orders: ReadonlyArray<ReadonlyArray<number>>
}

export const verdictLabels: Readonly<Record<Verdict, string>> = {
  ok: "✓ linearizable",
  illegal: "✕ not linearizable",
  unknown: "? undecided"
}

/** The check runs between two frames, so it must end soon; the verdict is then `unknown`. */
const TIMEOUT_MS = 500

export const judge = (history: ReadonlyArray<Operation>): Judgement => {
  const { keys, verdict } = decideLinearizability(history, kv, { timeoutMs: TIMEOUT_MS })
  const explanation = keys.find((key) => key.verdict === "illegal")?.explanation
  const orders = verdict === "ok" ? keys.map((key) => key.verdict === "ok" ? [...key.witness] : []) : []
  return { verdict, core: explanation?.core ?? [], orders }
}
