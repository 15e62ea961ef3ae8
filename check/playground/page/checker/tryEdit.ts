/** Tries edited rules in a worker, before the page runs them. */
import type { Texts } from "../../Data.ts"
import { suiteFor } from "../../search/bugs.ts"
import { runTo } from "../../search/Run.ts"
import { data } from "../engine/data.ts"
import { compileRules } from "../engine/Rules.ts"
import { endOf, getSession } from "../session/session.ts"
import { inWorker } from "./worker.ts"

/** The seconds without progress after which a rule counts as endless. */
const timeout = 10

/** The error of the edited rules, if they cannot be parsed, throw or do not terminate. */
export const tryEdit = async (edits: Texts): Promise<unknown> => {
  const { mutant, node } = getSession()
  try {
    const rules = compileRules(data, { mutant, edits })
    const trial = { run: runTo(endOf(node).moment), models: suiteFor(data, rules.texts) }
    // Ticks are counted instead of time, so that a suspended tab does not look like an endless rule.
    let ticks = 0
    const { result, stop } = inWorker({ rules, probes: true }, "trialRun", trial, () => ticks = 0)
    const watchdog = setInterval(() => ++ticks >= timeout && stop(), 1000)
    const ending = await result
    clearInterval(watchdog)
    if ("result" in ending) return undefined
    return "error" in ending ? ending.error : `the edited rule did not return within ${timeout} seconds`
  } catch (error) {
    return error
  }
}
