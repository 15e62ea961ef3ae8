/** The rules on what `saved` returns at a crash, and on what the constructor makes of it. */
import { entry } from "./blame.ts"
import { type Fault, fault } from "./Fault.ts"
import type { Call, Turn, View } from "./Turn.ts"

export const savedFields = ["term", "vote", "snapshot", "log"] as const

/** The calls that answer for a wrong saved field in place of `saved`. */
export type Culprits = Partial<Record<typeof savedFields[number] | "snapshotSum", Call | undefined>>

const text = (value: unknown): string => JSON.stringify(value ?? null)

export const restartFault = (turn: Turn, sums: ReadonlyMap<number, number>, culprits: Culprits): Fault | undefined => {
  const { after, before } = turn
  const saver = turn.calls.find(({ name }) => name === "saved")
  const saved = saver?.result as Partial<View & { snapshotSum: number }> | undefined
  const builder = entry(turn)
  for (const field of savedFields) {
    if (text(after[field]) === text(before[field])) continue
    const isSaved = saver === undefined || text(saved?.[field]) === text(before[field])
    const call = isSaved ? builder : culprits[field] ?? saver
    const action = `had ${field} ${text(before[field])} before its crash, and restarts with ${text(after[field])}`
    return fault("State", call, action, field === "vote" ? "forgotten-vote" : undefined)
  }
  if (after.role !== "follower") return fault("State", builder, `starts as a ${after.role}`)
  if (!(after.commit >= after.snapshot[0] && after.commit <= before.commit)) {
    const action = `restarts with commit ${after.commit}, but its snapshot ends at index ${after.snapshot[0]}`
    return fault("State", builder, action)
  }
  const sum = sums.get(after.commit)
  if (after.sum === sum) return undefined
  const call = saver === undefined || saved?.snapshotSum === sum ? builder : culprits.snapshotSum ?? saver
  const action = `restarts with sum ${after.sum}, but the values up to index ${after.commit} add up to ${sum}`
  return fault("Compaction", call, action)
}
