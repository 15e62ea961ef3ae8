/** The sections of the course that the findings of the stage `sessions` name. */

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
