/** Turns failing runs and failures of the adapter into the data of a report. */
import { setImmediate } from "node:timers/promises"
import { type Adapter, AdapterError } from "../adapter/Adapter.ts"
import { faultsOf, isStuck } from "../calm/Stuck.ts"
import { explanationOf } from "../explanation/Explanation.ts"
import { perform } from "../moves/actions.ts"
import { ignoredIn } from "../run/ignoredIn.ts"
import { Run } from "../run/Run.ts"
import { allRules, lossRules, type Rule } from "../run/Violation.ts"
import { continueToLoss } from "../scenarios/index.ts"
import { faultyActionsOf } from "../shrink/guesses.ts"
import { shrink } from "../shrink/shrink.ts"
import type { FailingRun, Finding, Verdict } from "./Report.ts"
import { signatureOf } from "./signature.ts"

const runsToShrinkLoss = 60

export type Setup = Pick<FailingRun, "servers" | "seed"> & {
  readonly aside: ReadonlyArray<Rule>
  readonly judgesDeath: boolean
}

export type Begin = (setup: Setup) => Promise<Run>

/** Begins runs until the signal aborts. An adapter in this process would otherwise never yield to the event loop. */
export const beginning = (adapter: Adapter, signal: AbortSignal | undefined): Begin => async (setup) => {
  await setImmediate()
  signal?.throwIfAborted()
  return Run.begin(adapter, setup)
}

const failingRunOf = (run: Run, seed: number): FailingRun => {
  const { traits, lines } = run
  return { servers: run.servers.length, seed, traits, violation: run.violation!, transcript: faultsOf(run), lines }
}

export const findingOf = (run: Run, { servers, seed, aside }: Setup): Finding => ({
  ...failingRunOf(run, seed),
  after: ignoredIn(run),
  signature: signatureOf(run),
  explanation: explanationOf(run.violation!, run.transcript),
  saved: {
    format: "lockstep-drive-1",
    servers,
    seed,
    rule: run.violation!.rule,
    ignore: aside,
    ...isStuck(run.violation) && { calm: run.violation.calm },
    actions: faultyActionsOf(run),
    transcript: faultsOf(run)
  }
})

/** Adds a visible loss, shrunk, if the finding is none and a scenario reaches one. */
export const withLoss = async (finding: Finding, begin: Begin, signal: AbortSignal | undefined): Promise<Finding> => {
  const { servers, seed, rule, actions } = finding.saved
  if (signal?.aborted) return { ...finding, interrupted: true }
  if (lossRules.includes(rule) || rule === "Stuck" || finding.violation.stderr !== undefined) return finding
  const aside = allRules.filter((other) => !lossRules.includes(other))
  const blank = (size: number = servers): Promise<Run> => begin({ servers: size, seed, aside, judgesDeath: false })
  const replayed = async (): Promise<Run> => {
    const run = await blank()
    await perform(run, actions)
    return run
  }
  try {
    const loss = await continueToLoss({ replayed, blank, rule })
    if (loss === undefined) return finding
    const { afresh, scenario } = loss
    const isInFinding = !afresh && loss.run.violation!.step < finding.transcript.length
    const limits = { runs: runsToShrinkLoss, accepts: ({ violations }: Run) => violations.has(rule) }
    const { run } = isInFinding ? loss : await shrink(loss.run, undefined, blank, signal, limits)
    return { ...finding, loss: { ...failingRunOf(run, seed), scenario, afresh } }
  } catch (error) {
    if (signal?.aborted) return { ...finding, interrupted: true }
    // A broken state may well end the adapter; the finding stands without a loss.
    if (error instanceof AdapterError) return finding
    throw error
  }
}

/** A failure of the adapter becomes a verdict. */
export const verdictOf = async (judge: () => Promise<Verdict>, signal: AbortSignal | undefined): Promise<Verdict> => {
  try {
    return await judge()
  } catch (error) {
    signal?.throwIfAborted()
    if (!(error instanceof AdapterError)) throw error
    const { failure, message, requests, stderr } = error
    return { verdict: "failed", failure: { failure, message, requests, stderr } }
  }
}
