/** What the linearizability checker says about the clients' history. */
import { checkLinearizable } from "../../../tools/linearizability/check/check.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Verdict } from "../../../tools/linearizability/history/Result.ts"
import { kv } from "../../../tools/linearizability/models/kv.ts"

export interface Judgement {
  readonly verdict: Verdict
  /** The rows of the history that contradict each other. */
  readonly core: ReadonlyArray<number>
}

/** The check runs between two frames, so it must end soon; the verdict is then `unknown`. */
const TIMEOUT_MS = 500

export const judge = (history: ReadonlyArray<Operation>): Judgement => {
  const { keys, verdict } = checkLinearizable(history, kv, { timeoutMs: TIMEOUT_MS })
  const explanation = keys.find((key) => key.verdict === "illegal")?.explanation
  return { verdict, core: explanation?.core ?? [] }
}
