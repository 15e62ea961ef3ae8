/** The situations of the stage `shards`. Each is an event of the environment, so every correct store can meet it. */
export const situations = {
  calls: "finished calls",
  migrations: "migrations",
  misrouted: "requests at a group that did not serve their shard",
  movedRetries: "retries of a write that another group had executed",
  earlyCopies: "shards that reached their target before their configuration",
  lateCopies: "copies of a shard that had already arrived",
  lateConfirmations: "confirmations for an earlier configuration",
  lostProposals: "lost proposals",
  leaders: "new leaders and restarts",
  frozenSnapshots: "restored snapshots with a frozen shard",
  outages: "calls that finished while a migration waited for a group that was down"
} as const

export type Met = Record<keyof typeof situations, number>
