/** Repeats a saved run, and compares the adapter's replies with the saved ones. */
import { type Adapter, AdapterError } from "../adapter/Adapter.ts"
import { Recovery } from "../calm/Recovery.ts"
import { type Action, perform, type Skipped } from "../moves/actions.ts"
import type { Exchange, Run } from "../run/Run.ts"
import { type Begin, beginning, findingOf, verdictOf, withLoss } from "./finding.ts"
import type { Finding, Options, Report, SavedRun, Verdict } from "./Report.ts"
import { addRun, emptySummary } from "./summary.ts"

/** An adapter with threads may need several attempts. */
const attemptsWithThreads = 20

/**
 * A finding is repeatable if it shows so often in twice as many replays. Whatever its probability, less than one unfixed
 * finding in 1,000 does that and then hides in all of `attemptsWithThreads` independent attempts.
 */
const repeats = 5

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

interface Attempt {
  readonly run: Run
  readonly skipped: number
  readonly differsAt: number | undefined
  readonly doubt: string | undefined
}

const attempt = async (saved: SavedRun, run: Run, begin: () => Promise<Run>): Promise<Attempt> => {
  const skipped = await perform(run, saved.actions)
  const differsAt = firstDifference(run.transcript, saved.transcript)
  const recovery = new Recovery()
  if (saved.calm) await recovery.judge(run, saved.calm, begin)
  run.finish()
  const doubt = recovery.counts.unjudged > 0 ? "the calm phase had no verdict" : doubtOf(saved, skipped)
  return { run, skipped: skipped.missing.length + skipped.forbidden.length, differsAt, doubt }
}

/** Records whether the finding of an adapter with threads is repeatable, so that its later absence means something. */
export const withRepeatability = async (finding: Finding, begin: Begin, signal?: AbortSignal): Promise<Finding> => {
  const { saved, seed, servers, traits } = finding
  if (traits.deterministic) return finding
  const again = (): Promise<Run> => begin({ servers, seed, aside: saved.ignore, judgesDeath: true })
  let shown = 0
  try {
    for (let left = 2 * repeats; left > 0 && shown < repeats; left--) {
      const { run } = await attempt(saved, await again(), again)
      if (run.violation?.rule === saved.rule) shown++
    }
  } catch (error) {
    if (!signal?.aborted && !(error instanceof AdapterError)) throw error
  }
  return { ...finding, saved: { ...saved, repeatable: shown === repeats } }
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
  let last: Attempt | undefined
  const verdict = await verdictOf(async (): Promise<Verdict> => {
    let reason: string | undefined
    do {
      run = await begin(setup)
      last = await attempt(saved, run, () => begin(setup))
      reason ??= last.doubt
      addRun(summary, run)
    } while (!run.violation && !run.traits.deterministic && summary.runs < attemptsWithThreads)
    if (run.violation) return { verdict: "violated", finding: await withLoss(findingOf(run, setup), begin, signal) }
    if (!run.traits.deterministic && !saved.repeatable) {
      reason ??= `the adapter has threads, and ${summary.runs} replays violated no rule, `
        + "but the finding is not known to be repeatable"
    }
    return reason === undefined ? { verdict: "passed" } : { verdict: "undecided", reason }
  }, signal)
  const differsAt = verdict.verdict === "failed"
    ? run && firstDifference(run.transcript, saved.transcript)
    : last?.differsAt
  const gone = verdict.verdict === "passed" && !aside.includes(saved.rule) ? saved.rule : undefined
  return { ...verdict, seed: saved.seed, summary, traits: run?.traits, differsAt, skipped: last?.skipped ?? 0, gone }
}
