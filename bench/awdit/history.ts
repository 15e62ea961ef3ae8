/** Generated histories in Plume's format, which both AWDIT and Lockstep read. */
import { Random } from "../../check/tools/support/Random.ts"

const keys = 10_000
const stepsEach = 8
/** A snapshot misses at most this many of the latest commits. */
const maxLag = 20

const [x, y] = [keys, keys + 1]

/** Transactions on two further keys that violate AWDIT's level, and no weaker one. No two share a session. */
const faults = {
  "read-committed": [[`w(${x},1`], [`r(${x},1`, `w(${x},2`, `w(${y},1`], [`r(${y},1`, `r(${x},1`]],
  "read-atomic": [[`w(${x},1`], [`r(${x},1`, `w(${x},2`, `w(${y},1`], [`r(${x},1`, `r(${y},1`]],
  causal: [[`w(${x},1`], [`r(${x},1`, `w(${x},2`], [`r(${x},2`, `w(${y},1`], [`r(${y},1`, `r(${x},1`]]
} as const

export type AwditLevel = keyof typeof faults

/**
 * Each transaction reads a recent snapshot that has its session's commits, so the history is causally consistent.
 * The transactions of `fault` follow nine tenths of the others. The text lists one session after the other.
 */
export const plumeHistory = (transactions: number, sessions: number, fault?: AwditLevel): string => {
  const random = new Random(1)
  // The value n of a key is its nth write.
  const writers = Array.from({ length: keys }, (): Array<number> => [])
  const lines = Array.from({ length: sessions }, (): Array<string> => [])
  const lastCommit = new Int32Array(sessions).fill(-1)
  const commit = (session: number, t: number, steps: ReadonlyArray<string>): void => {
    lines[session]!.push(steps.map((step) => `${step},${session},${t})\n`).join(""))
    lastCommit[session] = t
  }
  const injection = fault === undefined ? [] : faults[fault]
  const injectedAt = Math.floor(0.9 * transactions)
  for (let t = 0; t < transactions; t++) {
    const injected = injection[t - injectedAt]
    if (injected !== undefined) {
      commit(t - injectedAt, t, injected)
      continue
    }
    const session = random.below(sessions)
    const snapshot = Math.max(lastCommit[session]!, t - 1 - random.below(maxLag + 1))
    const used = new Set<number>()
    while (used.size < stepsEach) used.add(random.below(keys))
    const steps = [...used].map((key) =>
      random.percent(50)
        ? `r(${key},${writers[key]!.findLastIndex((writer) => writer <= snapshot) + 1}`
        : `w(${key},${writers[key]!.push(t)}`
    )
    commit(session, t, steps)
  }
  return lines.flat().join("")
}
