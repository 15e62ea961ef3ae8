/** Durability: the log on disk against its specification, and crashes everywhere. */
import * as Effect from "effect/Effect"
import { crashPoints, crashSpec, whileSaving } from "../../runs/durability/CrashPoints.ts"
import { refineBatch } from "../../runs/durability/Refinement.ts"
import { countsText } from "./countsText.ts"
import { row } from "./Row.ts"
import type { SuiteOptions } from "./Options.ts"
import { grouped } from "../../tools/support/figures.ts"

/** Of the log of our own on a disk that forgets. */
export const refinementRow = ({ deep, seed, signal }: SuiteOptions) =>
  row("durability", "the file log refines Disk.tla", Effect.promise(async () => {
    const { counts, missed: [missed], runs, violation } = await refineBatch(seed, deep ? 20_000 : 2_000, signal)
    if (violation !== undefined) {
      return { status: "failed" as const, found: `${violation.property} (seed ${violation.seed})`, detail: violation.detail }
    }
    if (signal.aborted) return { status: "stopped" as const, found: "interrupted" }
    if (missed !== undefined) return { status: "failed" as const, found: `${missed}, after ${grouped(runs)} runs` }
    const rich = countsText(counts, ["powerCuts", "kills", "unacknowledgedLost", "unacknowledgedKept", "refused"])
    return { status: "ran" as const, found: `${grouped(counts["operations"]!)} disk operations in ${grouped(runs)} runs, each a valid step; ${rich}` }
  }))

/** Events of the runs in which servers crash everywhere; one more makes them about twice as many. */
const crashEvents = 12

/** The fewest different worlds right after a crash. */
const crashStates = 100_000

export const crashRow = ({ signal }: SuiteOptions) =>
  row("durability", `a crash at every point of all runs of ${crashEvents} events`, Effect.promise(async () => {
    const found = await crashPoints(crashSpec, crashEvents, { signal })
    const ahead = await crashPoints(crashSpec, crashEvents - 1, { ...whileSaving, signal })
    const violation = found.violation ?? ahead.violation
    if (violation !== undefined) return { status: "failed" as const, found: violation.property, detail: violation.detail }
    if (found.interrupted || ahead.interrupted) return { status: "stopped" as const, found: "interrupted" }
    if (ahead.tailsLost === 0) return { status: "failed" as const, found: "no crash lost an entry that was sent" }
    const never = Object.entries(found.kinds).find(([, count]) => count === 0)
    if (never !== undefined || found.crashStates < crashStates) {
      return { status: "failed" as const, found: never === undefined ? `only ${grouped(found.crashStates)} crash states` : `never: ${never[0]}` }
    }
    const { recordKept, recordLost, someSent } = found.kinds
    return {
      status: "ran" as const,
      found: `${grouped(found.crashStates)} distinct crash states from ${grouped(found.crashes)} crashes, ${grouped(found.worlds)} global states; `
        + `record lost ${grouped(recordLost)}, kept ${grouped(recordKept)}, some messages sent ${grouped(someSent)}; `
        + `with sendWhileSaving and ${crashEvents - 1} events, ${grouped(ahead.crashStates)} crash states, sent entries lost ${grouped(ahead.tailsLost)}`
    }
  }))
