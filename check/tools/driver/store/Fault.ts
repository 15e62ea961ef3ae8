/** A method's mistake, and the section of the course that explains the rule. */
import type { Method } from "./Store.ts"

export const chapter = "docs/learn/6-clients.md"

export const sections = {
  reads: "Linearizability",
  leader: "Finding the leader",
  sessions: "Sessions",
  arrival: "Why duplicates are detected when an entry is applied",
  matching: "Matching replies to requests",
  snapshots: "Sessions in a snapshot",
  exercise: "Write the store"
} as const

export interface Fault {
  readonly method: Method
  /** Continues a sentence whose subject is the method. */
  readonly text: string
  readonly section: keyof typeof sections
  /** Marks the faults of `apply` that `blame` examines further. */
  readonly symptom?: "executedTwice" | "noResult"
}
