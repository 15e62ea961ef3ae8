/** The sections of the course that the findings of the stage `shards` name. */

export const chapter = "docs/learn/8-sharding.md"

const exercise = "Write the sharded store"
const routing = "A client with an old configuration"

export const sections = {
  controller: "How Join and Leave choose the shards to move",
  migration: "Moving a shard",
  routing,
  sessions: "A retry follows its shard",
  order: "One configuration at a time",
  exercise,
  // The rules that this stage shares with `sessions` name these keys.
  leader: routing,
  reads: exercise,
  matching: exercise,
  snapshots: exercise
} as const
