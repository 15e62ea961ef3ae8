/**
 * A comparison of the transaction checker with Elle, on random small histories or on files:
 *
 *     node bench/elle/compare.ts --classpath elle-cli-standalone.jar --histories 10000 --seed 1
 *     node bench/elle/compare.ts --classpath elle-cli-standalone.jar history.edn
 *
 * The class path must contain Elle 0.2 and its dependencies, as the jar of elle-cli does. If the checkers disagree on a
 * random history, the definition of the isolation level decides. Exit code 1: Elle was right, or the checkers disagree
 * on a file.
 */
import { resolve } from "node:path"
import { parseArgs } from "node:util"
import { verifyFiles } from "../../entries/linearizability.ts"
import { verifyTransactions } from "../../check/tools/transactions/verifyTransactions.ts"
import { mainLevels } from "../../check/tools/transactions/history/levels.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import { transactionsOf } from "../../check/tools/transactions/input/Transaction.ts"
import type { Workload } from "../../check/tools/transactions/history/Transactions.ts"
import { transactionsAt } from "../../check/tools/transactions/verify.ts"
import type { TransactionsReport } from "../../check/tools/transactions/verify.ts"
import { Random } from "../../check/tools/support/Random.ts"
import { holds } from "../../check/runs/histories/transactions/bruteForce.ts"
import { randomTransactions } from "../../check/runs/histories/transactions/randomTransactions.ts"
import { Elle } from "./Elle.ts"
import type { Opinion } from "./Elle.ts"

type Verdict = Opinion["verdict"]

/** Who is right about a history, which has an order on this level, or none. */
const outcomeOf = (ours: Verdict, theirs: Verdict, truth: Verdict): string => {
  if (ours === theirs) return `both ${ours}`
  if (theirs === "none") return "Elle throws an exception"
  const isWrong = (verdict: Verdict) => (verdict === "ok" || verdict === "illegal") && verdict !== truth
  if (isWrong(ours)) return `Lockstep is wrong: ${ours}`
  if (isWrong(theirs)) return theirs === "ok" ? "only Lockstep finds it" : "Elle is wrong: illegal"
  return ours === truth ? `only Lockstep decides: ${ours}` : `only Elle decides: ${theirs}`
}

/** Elle has one more word for anomalies without predicates, and takes each client's order for that of time. */
const common = (name: string): string =>
  name.replace(/^(G-single|G-nonadjacent)-item/, "$1").replace(/-process$/, "-realtime")

const compareRandom = async (elle: Elle, workload: Workload, histories: number, seed: number) => {
  const random = new Random(seed)
  const outcomes = new Map<string, { readonly counts: Map<Level, number>; readonly first: unknown }>()
  const count = (outcome: string, level: Level, example: unknown) => {
    const { counts } = outcomes.getOrInsertComputed(outcome, () => ({ counts: new Map(), first: example }))
    counts.set(level, (counts.get(level) ?? 0) + 1)
  }
  for (let n = 0; n < histories; n++) {
    const transactions = randomTransactions(random, workload)
    const opinions = await elle.judge(transactions, workload)
    for (const level of mainLevels) {
      const { anomalies, verdict } = verifyTransactions(transactionsOf(transactions), level)
      const theirs = opinions.get(level)!
      const names = anomalies.map(({ name }) => name)
      const example = { level, ours: names, elle: theirs.anomalies, transactions }
      const outcome = outcomeOf(
        verdict,
        theirs.verdict,
        verdict === theirs.verdict || holds(level, transactions) ? "ok" : "illegal"
      )
      if (outcome.startsWith("Lockstep is wrong")) process.exitCode = 1
      count(outcome, level, example)
      if (outcome === "both illegal" && !names.some((name) => theirs.anomalies.map(common).includes(common(name))))
        count("  by other names", level, example)
    }
  }
  const row = (title: string, cells: ReadonlyArray<number | string>) =>
    console.log(`${title.padEnd(32)}${cells.map((cell) => String(cell).padStart(23)).join("")}`)
  row(`${workload}: ${histories} histories`, mainLevels)
  const sorted = [...outcomes].sort(([a], [b]) => order(a) - order(b))
  for (const [outcome, { counts }] of sorted) row(outcome, mainLevels.map((level) => counts.get(level) ?? 0))
  for (const [outcome, { first }] of sorted)
    if (!outcome.startsWith("both")) console.log(`\n${outcome.trim()}, such as\n${JSON.stringify(first)}`)
}

/** Agreement first, and then what isn't. */
const order = (outcome: string): number =>
  ["both ok", "both unknown", "both illegal", "  by other names"].indexOf(outcome)
  + (outcome.startsWith("both") || outcome.startsWith(" ") ? 0 : 9)

const compareFile = async (elle: Elle, file: string) => {
  const { histories: [report] } = await verifyFiles([file], { transactions: transactionsAt("strict-serializable") })
  const { anomalies, model, readSeconds, seconds, verdict } = report as TransactionsReport
  const theirs = await elle.judgeFile(resolve(file), model === "rw-register" ? "register" : "append")
  if (verdict !== theirs.verdict) process.exitCode = 1
  const told = (
    who: string,
    x: { readonly verdict: string; readonly readSeconds: number; readonly seconds: number },
    names: ReadonlyArray<string>
  ) =>
    `  ${who.padEnd(8)}  ${x.verdict.padEnd(7)}  read in ${x.readSeconds.toFixed(1)} s, checked in ${
      x.seconds.toFixed(1)
    } s  ${names.join(" ")}`
  console.log(
    [
      file,
      told(
        "Lockstep",
        { verdict, readSeconds, seconds },
        anomalies.map(({ name }) => name)
      ),
      told("Elle", theirs, theirs.anomalies)
    ].join("\n")
  )
}

const text = { type: "string" } as const
const { positionals: files, values } = parseArgs({
  allowPositionals: true,
  options: { classpath: text, histories: { ...text, default: "1000" }, seed: { ...text, default: "1" }, workload: text }
})
if (values.classpath === undefined) {
  console.error("--classpath: expected the jar of elle-cli, or another class path that has Elle")
  process.exit(2)
}
const elle = new Elle(values.classpath)
try {
  for (const file of files) await compareFile(elle, file)
  for (const workload of files.length > 0 ? [] : (["append", "register"] as const)) {
    if (values.workload === undefined || values.workload === workload)
      await compareRandom(elle, workload, Number(values.histories), Number(values.seed))
  }
} finally {
  elle.end()
}
