/**
 * Slow cases in a quick test file. A file that imports this one runs in the slow tier too, and only there at full size.
 * vitest.config.ts finds such files by that import.
 */
import { test } from "vitest"

const isSlowTier = process.env["LOCKSTEP_TIER"] === "slow"

/** A number of runs, or a list of cases, for each tier. */
export const sized = <A>(quick: A, slow: A): A => isSlowTier ? slow : quick

/** A test that exists only in the slow tier. Its file must keep a short case of the same kind. */
export const slowTest = (name: string, run: () => unknown): void => {
  if (isSlowTier) test(name, run)
}
