/** Repeats a saved run, and compares the adapter's replies with the saved ones. */
import type { Adapter } from "../adapter/Adapter.ts"
import { Recovery } from "../calm/Recovery.ts"
import { type Action, perform, type Skipped } from "../moves/actions.ts"
import type { Exchange, Run } from "../run/Run.ts"
import { beginning, findingOf, verdictOf, withLoss } from "./finding.ts"
import type { Options, Report, SavedRun, Verdict } from "./Report.ts"
import { addRun, emptySummary } from "./summary.ts"

/** An adapter with threads may need several attempts. */
const attemptsWithThreads = 20

/** Leaves out the ids of messages, which an adapter may choose freely, and the machine, which a saved run may lack. */
const essenceOf = (exchange: Exchange | undefined): string =>
  JSON.stringify(
    exchange && [exchange.step, exchange.outcome],
    (key, value) => key === "id" || key === "replyTo" || key === "machine" ? undefined : value
  )

const firstDifference = (one: ReadonlyArray<Exchange>, other: ReadonlyArray<Exchange>): number | undefined => {
  const at = (one.length > other.length ? one : other).findIndex((_, at) => essenceOf(one[at]) !== essenceOf(other[at]))
  return at < 0 ? undefined : at
}

const deliveries = (actions: ReadonlyArray<Action>): number => actions.filter(({ op }) => op === "deliver").length

/** Why a replay without a violation is no pass. A fix may well remove some of the messages. */
const doubtOf = ({ actions, calm }: SavedRun, { forbidden: [forbidden], missing }: Skipped): string | undefined => {
  if (forbidden) return `the adapter's traits forbid a saved step (${"keep" in forbidden ? "duplicate" : forbidden.op})`
  const [absent, all] = [deliveries(missing), deliveries(actions)]
  if (2 * absent > all) return `the adapter did not send ${absent} of the saved run's ${all} delivered messages`
  return missing.length === actions.length && !calm ? "the replay took no saved step" : undefined
}

/** `passed` means that this one run violates no rule, for example after a fix. The caller closes the adapter. */
export const replay = async (
  adapter: Adapter,
  saved: SavedRun,
  { ignore = [], signal }: Pick<Options, "ignore" | "signal"> = {}
): Promise<Report> => {
  const aside = [...new Set([...saved.ignore, ...ignore])]
  const setup = { servers: saved.servers, seed: saved.seed, aside, judgesDeath: true }
  const begin = beginning(adapter, signal)
  const summary = emptySummary()
  let run: Run | undefined
  let skipped: Skipped = { missing: [], forbidden: [] }
  let differsAt: number | undefined
  const recovery = new Recovery()
  const verdict = await verdictOf(async (): Promise<Verdict> => {
    do {
      run = await begin(setup)
      skipped = await perform(run, saved.actions)
      differsAt = firstDifference(run.transcript, saved.transcript)
      if (saved.calm) await recovery.judge(run, saved.calm, () => begin(setup))
      run.finish()
      addRun(summary, run)
    } while (!run.violation && !run.traits.deterministic && summary.runs < attemptsWithThreads)
    if (run.violation) return { verdict: "violated", finding: await withLoss(findingOf(run, setup), begin, signal) }
    if (!run.traits.deterministic) {
      return { verdict: "undecided", reason: `the adapter has threads, and ${summary.runs} replays violated no rule` }
    }
    const reason = recovery.counts.unjudged > 0 ? "the calm phase had no verdict" : doubtOf(saved, skipped)
    return reason === undefined ? { verdict: "passed" } : { verdict: "undecided", reason }
  }, signal)
  if (verdict.verdict === "failed") differsAt ??= run && firstDifference(run.transcript, saved.transcript)
  const count = skipped.missing.length + skipped.forbidden.length
  return { ...verdict, seed: saved.seed, summary, traits: run?.traits, differsAt, skipped: count }
}
