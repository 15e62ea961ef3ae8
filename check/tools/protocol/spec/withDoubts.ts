/** Applies the rule of finding/verdict.ts to a finding that TLC's results would let hold. */
import { withGaps } from "../finding/index.ts"
import type { Finding, Gap } from "../finding/index.ts"

/** Each reason continues "no violation was found, but". A finding that does not hold stays as it is. */
export const withDoubts = <F extends Finding>(finding: F, doubts: ReadonlyArray<Gap>): F =>
  withGaps(
    finding,
    doubts.map((gap, k) => k > 0 ? gap : { ...gap, reason: `no violation was found, but ${gap.reason}` })
  )
