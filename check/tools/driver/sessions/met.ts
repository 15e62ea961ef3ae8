/** The situations that a search must meet, or else its pass would say nothing about the mistakes that show in them. */
export const situations = {
  calls: "finished calls",
  duplicates: "writes that were committed again",
  overtakenRetries: "retries after another client's write",
  replacedEntries: "proposals that another entry replaced",
  deposedReads: "gets at a deposed leader",
  lateReplies: "replies that arrived during a later call",
  restarts: "restarts",
  installs: "snapshots from a leader",
  duplicatesOfSnapshots: "duplicates of an entry in a restored snapshot",
  recoveries: "calls that had to finish with one server down"
} as const

export type Met = Record<keyof typeof situations, number>

export const nothingMet = (): Met => Object.fromEntries(Object.keys(situations).map((name) => [name, 0])) as Met
