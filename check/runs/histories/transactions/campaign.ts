/**
 * The checker of transactions against brute force on random small histories, as many as one likes:
 *
 *     node check/runs/histories/transactions/campaign.ts --histories 1000000 --seed 1
 *
 * `--transactions 7` makes them longer, `--workload register` leaves out lists, `--init 0` gives registers an initial
 * value, `--repeats` repeats values, and `--casual` records with a coarse clock and without some returns. Every third
 * history has lagging reads, and with `--lagging` all have. Prints the counts, or the first disagreement, shrunk (exit
 * code 1).
 */
import { parseArgs } from "node:util"
import { checkTransactions } from "../../../tools/transactions/decide/check.ts"
import {
  definitionOf,
  includes,
  isOfVisibility,
  levelOf,
  levels,
  mainLevels
} from "../../../tools/transactions/history/levels.ts"
import type { Level } from "../../../tools/transactions/history/levels.ts"
import { listAnomalies } from "../../../tools/transactions/explain/listAnomalies.ts"
import { transactionsOf } from "../../../tools/transactions/input/Transaction.ts"
import type { Transaction } from "../../../tools/transactions/input/Transaction.ts"
import type { Workload } from "../../../tools/transactions/history/Transactions.ts"
import { Random } from "../../../tools/support/Random.ts"
import { holds } from "./bruteForce.ts"
import { avoidsSingle, isMissedWrite, levelAgainst } from "./names.ts"
import { randomTransactions } from "./randomTransactions.ts"
import type { Variant } from "./randomTransactions.ts"

export { stepsPerKey } from "./work.ts"

/** One name of each level. */
export const distinctLevels: ReadonlyArray<Level> = levels.filter((level) => {
  const { isolation, time } = definitionOf(level)
  return levelOf(isolation, time) === level
})

const isBelow = (weak: Level, strong: Level): boolean => includes(strong, weak) && !includes(weak, strong)

const aliases = Map.groupBy(levels, (level) => levelOf(definitionOf(level).isolation, definitionOf(level).time))

/** The pairs of a weaker and a stronger level with no level between them. */
export const neighbours: ReadonlyArray<readonly [weak: Level, strong: Level]> = distinctLevels.flatMap((strong) =>
  distinctLevels
    .filter((weak) =>
      isBelow(weak, strong) && !distinctLevels.some((other) => isBelow(weak, other) && isBelow(other, strong))
    )
    .map((weak) => [weak, strong] as const)
)

export interface CampaignOptions extends Variant {
  readonly workload: Workload
  readonly histories: number
  readonly seed: number
  /** In each history; 3 to 5 unless told. */
  readonly transactions?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** What is compared with brute force: the checker unless told. */
  readonly check?: typeof checkTransactions
}

export interface CampaignReport {
  readonly histories: number
  /** Verdicts, of all levels. */
  readonly ok: number
  readonly illegal: number
  readonly unknown: number
  /** For each pair of neighbours, as "weak < strong": the histories that satisfy only the weaker level. */
  readonly separated: Readonly<Record<string, number>>
  /** For each anomaly, the histories in which some report names it. */
  readonly named: Readonly<Record<string, number>>
  readonly disagreement?: { readonly reason: string; readonly history: ReadonlyArray<Transaction> }
}

type Counts = Record<"ok" | "illegal" | "unknown", number> & Record<"separated" | "named", Record<string, number>>

const increment = (counts: Record<string, number>, name: string): void => {
  counts[name] = (counts[name] ?? 0) + 1
}

export const campaign = (options: CampaignOptions): CampaignReport => {
  const { histories, seed, signal, transactions, workload } = options
  const random = new Random(seed)
  const counts = { histories: 0, ok: 0, illegal: 0, unknown: 0, separated: {}, named: {} }
  for (; counts.histories < histories && signal?.aborted !== true; counts.histories++) {
    const variant = { ...options, lagging: options.lagging ?? counts.histories % 3 === 2 }
    const history = randomTransactions(random, workload, transactions, variant)
    const reason = objection(history, variant, counts)
    if (reason !== undefined) return { ...counts, disagreement: shrink(history, reason, variant) }
  }
  return counts
}

/** Is this one of the strongest levels that hold, or of the weakest that are violated? */
const isAtBorder = (level: Level, kept: ReadonlySet<Level>): boolean =>
  !neighbours.some(([weak, strong]) =>
    kept.has(level) ? weak === level && kept.has(strong) : strong === level && !kept.has(weak)
  )

const objection = (
  transactions: ReadonlyArray<Transaction>,
  { check = checkTransactions, init = null, lagging = false, repeats = false }: CampaignOptions,
  counts?: Counts
): string | undefined => {
  const history = transactionsOf(transactions, init)
  const satisfied = distinctLevels.filter((level) => holds(level, transactions, init))
  const kept = new Set(satisfied.flatMap((level) => aliases.get(level)!))
  for (const [weak, strong] of neighbours) {
    if (kept.has(strong) && !kept.has(weak)) return `brute force: ${strong} holds, and ${weak} does not`
    if (counts !== undefined && kept.has(weak) && !kept.has(strong)) increment(counts.separated, `${weak} < ${strong}`)
  }
  const names = new Set<string>()
  for (const level of distinctLevels) {
    // Lagging reads are for the levels of visibility, and other histories for the rest. Both meet each level at their border.
    if (isOfVisibility(level) !== lagging && !isAtBorder(level, kept)) continue
    const result = check(history, level)
    const { reason = "", strongest, verdict } = result
    const { anomalies, undecidedLevels } = listAnomalies(result, history)
    const misnamed = anomalies.find(({ name }) => kept.has(levelAgainst(name)))?.name
    if (misnamed !== undefined) return `${level}: ${misnamed} is named, and ${levelAgainst(misnamed)} holds`
    const unconfirmed = anomalies.find(({ steps }) => steps.some(({ basis }) => basis === "unconfirmed"))
    if (unconfirmed !== undefined) return `${level}: a step of ${unconfirmed.name} has no reason`
    for (const { name } of anomalies) {
      names.add(name)
      if (!isMissedWrite(name)) continue
      if (!isOfVisibility(level)) return `${level}: ${name} is named at a level that has other names`
      // Repeated values can hide the violation of the weaker level.
      const weaker = distinctLevels.find((other) => !kept.has(other) && isBelow(other, levelAgainst(name)))
      if (weaker !== undefined && !repeats) return `${level}: ${name} is named, and the weaker ${weaker} is violated`
    }
    if (counts !== undefined) counts[verdict]++
    if (verdict === "unknown") {
      const isExcused = /nothing to check$|dirty read/.test(reason) || (repeats && reason.endsWith("whose it was"))
      if (!isExcused) return `${level}: unknown of a small history: ${reason}`
      continue
    }
    const isKept = kept.has(level)
    if (isKept !== (verdict === "ok")) return `${level}: ${verdict}, and there is ${isKept ? "an" : "no"} order`
    if (isKept !== (anomalies.length === 0)) return `${level}: ${verdict} with ${anomalies.length} anomalies`
    const harmless = anomalies.find(({ breaks }) => kept.has(breaks) || !includes(level, breaks))
    if (harmless !== undefined) return `${level}: ${harmless.name} is said to break ${harmless.breaks}`
    if (strongest !== undefined && !kept.has(strongest)) return `${level}: ${strongest} is said to hold`
    // A level beside the requested one is not reported if the requested one holds.
    const isReported = (other: Level): boolean =>
      undecidedLevels.includes(other) || (strongest !== undefined && includes(strongest, other))
    const expected = mainLevels.filter((other) => kept.has(other) && (!isKept || includes(other, level)))
    const missed = expected.find((other) => !isReported(other))
    if (missed !== undefined) return `${level}: ${missed} holds, and is neither reported nor undecided`
  }
  if (counts !== undefined) { for (const name of names) increment(counts.named, name) }
  const claimsSingle = !repeats && kept.has("read-committed") && (names.has("G-single") || names.has("lost-update"))
  return claimsSingle && avoidsSingle(transactions) ? "a G-single is named, and an order of writes has none" : undefined
}

/** Leaves out transactions and operations as long as the checker is wrong about the rest. */
const shrink = (
  history: ReadonlyArray<Transaction>,
  reason: string,
  options: CampaignOptions
): NonNullable<CampaignReport["disagreement"]> => {
  const smaller = [
    ...history.map((x) => history.filter((y) => y !== x)),
    ...history.flatMap((x) =>
      x.operations.map((o) =>
        history.map((y) => (y === x ? { ...x, operations: x.operations.filter((p) => p !== o) } : y))
      )
    )
  ]
  for (const rest of smaller) {
    const still = objection(rest, options)
    if (still !== undefined) return shrink(rest, still, options)
  }
  return { reason, history }
}

if (import.meta.main) {
  const text = { type: "string" } as const
  const { values } = parseArgs({
    options: {
      histories: { ...text, default: "1000000" },
      seed: { ...text, default: "1" },
      workload: text,
      transactions: text,
      init: text,
      repeats: { type: "boolean", default: false },
      casual: { type: "boolean", default: false },
      lagging: { type: "boolean" }
    }
  })
  const transactions = values.transactions === undefined ? undefined : Number(values.transactions)
  for (const workload of ["append", "register"] as const) {
    if (values.workload !== undefined && values.workload !== workload) continue
    const start = performance.now()
    const init = workload === "register" && values.init !== undefined ? Number(values.init) : null
    const [histories, seed] = [Number(values.histories), Number(values.seed)]
    const { casual, lagging, repeats } = values
    const variant = { init, repeats, casual, ...(lagging === undefined ? {} : { lagging }) }
    const { disagreement, ...report } = campaign({ workload, histories, seed, transactions, ...variant })
    console.log(JSON.stringify({ workload, ...report, seconds: Math.round((performance.now() - start) / 1000) }))
    if (disagreement === undefined) continue
    console.log(disagreement.reason)
    for (const x of disagreement.history) console.log(JSON.stringify(x))
    process.exitCode = 1
  }
}
