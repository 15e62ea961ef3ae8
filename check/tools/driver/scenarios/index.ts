/** Scripted runs, and the continuation of a finding to a visible loss. */
import type { Run } from "../run/Run.ts"
import type { Rule } from "../run/Violation.ts"

export const scenarios: ReadonlyArray<{ readonly name: string; play(run: Run): Promise<void> }> = []

/** So far only the finding's own run is tried. */
export const continueToLoss = async (
  { replayed }: { replayed: () => Promise<Run>; blank: (servers?: number) => Promise<Run>; rule: Rule }
): Promise<{ run: Run; scenario: string; afresh: boolean } | undefined> => {
  const run = await replayed()
  return run.finish() && { run, scenario: "none", afresh: false }
}
