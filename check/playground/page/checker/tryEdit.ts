/** Tries edited rules in a worker, before the page runs them. */
import type { Texts } from "../../Data.ts"
import { modelsFor } from "../../search/bugs.ts"
import { runTo } from "../../search/Run.ts"
import { data } from "../engine/data.ts"
import { compileRules } from "../engine/Rules.ts"
import { endOf, getSession } from "../session/session.ts"
import { inWorker } from "./worker.ts"

/** The seconds without progress after which a rule counts as endless. */
const timeout = 10

/** `file:line` of the first line that the edits change. */
const firstChange = (edits: Texts, texts: Texts): string => {
  const [file = "edit", text = ""] = Object.entries(edits).find(([name, edited]) => edited !== texts[name]) ?? []
  const lines = texts[file]?.split("\n") ?? []
  return `${file}:${Math.max(text.split("\n").findIndex((line, n) => line !== lines[n]), 0) + 1}`
}

/** One line that names the place, if the edited rules cannot be parsed, throw or do not terminate. */
export const tryEdit = async (edits: Texts): Promise<string | undefined> => {
  const { mutant, node, rules: { texts } } = getSession()
  const placed = (error: string): string => {
    const [line = ""] = error.split("\n")
    return /^\S+\.ts:\d+/.test(line) ? line : `${firstChange(edits, texts)}: ${line}`
  }
  try {
    const rules = compileRules(data, { mutant, edits })
    const trial = { run: runTo(endOf(node).moment), models: modelsFor(data, Object.keys(edits)) }
    // Ticks are counted instead of time, so that a suspended tab does not look like an endless rule.
    let ticks = 0
    const { result, stop } = inWorker({ rules, probes: true }, "trialRun", trial, () => ticks = 0)
    const watchdog = setInterval(() => ++ticks >= timeout && stop(), 1000)
    const ending = await result
    clearInterval(watchdog)
    if ("result" in ending) return undefined
    return placed("error" in ending ? ending.error : `the edited rule did not return within ${timeout} seconds`)
  } catch (error) {
    return placed(error instanceof Error ? error.message : String(error))
  }
}
