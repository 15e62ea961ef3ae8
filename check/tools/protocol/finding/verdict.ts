/** The one rule for a check that has found no violation: whatever was cut off is undecided. */
import type { Counts, Finding, LimitName } from "./Finding.ts"

/** A part of the question that the check has not answered. */
export interface Gap {
  readonly reason: string
  /** The option that has cut the part off. */
  readonly limit?: LimitName
}

/** `checked` is the title of a pass. With gaps, the first one is the title, and the others are the detail. */
export const withoutViolation = (checked: string, counts: Counts, gaps: ReadonlyArray<Gap>): Finding => {
  const [first, ...others] = gaps
  if (first === undefined) return { verdict: "holds", title: checked, counts }
  const limit = gaps.find((gap) => gap.limit !== undefined)?.limit
  return {
    verdict: "undecided",
    title: first.reason,
    counts,
    ...limit === undefined ? {} : { limit },
    ...others.length === 0 ? {} : { detail: others.map(({ reason }) => reason) }
  }
}

/** Applies the rule to gaps that show after the search. A violation stands. */
export const withGaps = <F extends Finding>(finding: F, gaps: ReadonlyArray<Gap>): F => {
  if (finding.verdict !== "holds") return finding
  const decided = withoutViolation(finding.title, finding.counts, gaps)
  const detail = [...decided.detail ?? [], ...finding.detail ?? []]
  return { ...finding, ...decided, ...detail.length === 0 ? {} : { detail } }
}
