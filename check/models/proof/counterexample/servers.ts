/** The three servers of every counterexample. */
import type { ServerId } from "../../../../src/raft/Server.ts"

export const ids: ReadonlyArray<ServerId> = ["s1", "s2", "s3"]

/** The sets of servers that are not empty. The last has all three. */
export const subsets: ReadonlyArray<ReadonlyArray<ServerId>> = [1, 2, 3, 4, 5, 6, 7].map((bits) =>
  ids.filter((_, n) => bits >> n & 1)
)
