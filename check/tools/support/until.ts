import { waitLimitMs } from "./timeLimits.ts"

/**
 * Polls until `holds` is true, and fails with a message that names `what` after the timeout. The first interval is
 * `again` milliseconds. Intervals then grow, because polling takes CPU time from the awaited work.
 */
export const until = async (what: string, holds: () => boolean | Promise<boolean>, again = 5): Promise<void> => {
  const limitMs = waitLimitMs()
  for (const start = performance.now(); !await holds(); again = Math.max(again, Math.min(1.2 * again, 50))) {
    if (performance.now() - start > limitMs) throw new Error(`waited ${limitMs / 1000} s in vain for ${what}`)
    await new Promise((resolve) => setTimeout(resolve, again))
  }
}
