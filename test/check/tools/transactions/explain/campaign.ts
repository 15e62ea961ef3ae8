/**
 * Explanations of random small histories, held to the history and to brute force:
 *
 *     node test/check/tools/transactions/explain/campaign.ts --histories 100000 --seed 1
 *
 * Prints the counts, or the first explanation that is false or incomplete (exit code 1).
 */
import { parseArgs } from "node:util"
import { anomalyLines } from "../../../../../check/tools/transactions/explain/anomalyText.ts"
import { isOfVisibility, levels } from "../../../../../check/tools/transactions/history/levels.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { randomTransactions } from "../../../../../check/runs/histories/transactions/randomTransactions.ts"
import { auditExplanation } from "./auditExplanation.ts"

export interface ExplanationsReport {
  readonly explanations: number
  /** Explanations that assume an order of writes, and do not show the cycle of the opposite order. */
  readonly assuming: number
  readonly failure?: string
}

/** With `lagging`, the histories and levels are those between read committed and snapshot isolation. */
export const explanationsCampaign = (histories: number, seed: number, lagging: boolean = false): ExplanationsReport => {
  const random = new Random(seed)
  const counts = { explanations: 0, assuming: 0 }
  for (let n = 0; n < histories; n++) {
    const workload = random.of(["append", "register"] as const)
    const init = workload === "register" && random.percent(30) ? 0 : null
    const history = randomTransactions(random, workload, 3 + random.below(5), {
      init,
      repeats: random.percent(20),
      lagging
    })
    const level = lagging
      ? random.of(levels.filter(isOfVisibility))
      : random.percent(50)
      ? levels[0]!
      : random.of(levels)
    for (const anomaly of verifyTransactions(transactionsOf(history, init), level).anomalies) {
      counts.explanations++
      if (anomaly.isOneOfMany && anomaly.alternative === undefined) counts.assuming++
      const wrong = auditExplanation(history, anomaly, init)
      if (wrong === undefined) continue
      const lines = [`${level}: ${wrong}`, ...anomalyLines(anomaly), ...history.map((x) => JSON.stringify(x))]
      return { ...counts, failure: lines.join("\n") }
    }
  }
  return counts
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      histories: { type: "string", default: "100000" },
      seed: { type: "string", default: "1" },
      lagging: { type: "boolean", default: false }
    }
  })
  const { failure, ...counts } = explanationsCampaign(Number(values.histories), Number(values.seed), values.lagging)
  console.log(failure ?? JSON.stringify(counts))
  if (failure !== undefined) process.exitCode = 1
}
