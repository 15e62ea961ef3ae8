// Isolation levels under Elle's names. Each combines an isolation with an order of transactions that must be respected.
import type { TransactionPromise } from "../../linearizability/weaker/promises.ts"

/** From the weakest to the strongest. */
const isolations = [
  "read-uncommitted",
  "read-committed",
  "monotonic-atomic-view",
  "read-atomic",
  "causal",
  "snapshot-isolation",
  "serializable"
] as const
export type Isolation = (typeof isolations)[number]

/** The order that a level respects: none, that of each process, or real time. */
export const times = ["none", "processes", "all"] as const
export type Time = (typeof times)[number]

export interface Definition {
  readonly isolation: Isolation
  readonly time: Time
}

const definitions = {
  "strict-serializable": { isolation: "serializable", time: "all" },
  "strong-serializable": { isolation: "serializable", time: "all" },
  "strong-session-serializable": { isolation: "serializable", time: "processes" },
  serializable: { isolation: "serializable", time: "none" },
  // Adya's PL-2.99 differs from serializability only in predicate reads, which histories do not contain.
  "repeatable-read": { isolation: "serializable", time: "none" },
  "strong-snapshot-isolation": { isolation: "snapshot-isolation", time: "all" },
  "strong-session-snapshot-isolation": { isolation: "snapshot-isolation", time: "processes" },
  "snapshot-isolation": { isolation: "snapshot-isolation", time: "none" },
  "strong-causal": { isolation: "causal", time: "all" },
  "strong-causal-cerone": { isolation: "causal", time: "all" },
  causal: { isolation: "causal", time: "processes" },
  "strong-session-causal": { isolation: "causal", time: "processes" },
  "strong-session-causal-cerone": { isolation: "causal", time: "processes" },
  "causal-cerone": { isolation: "causal", time: "none" },
  "strong-read-atomic": { isolation: "read-atomic", time: "all" },
  "strong-session-read-atomic": { isolation: "read-atomic", time: "processes" },
  "read-atomic": { isolation: "read-atomic", time: "none" },
  "strong-monotonic-atomic-view": { isolation: "monotonic-atomic-view", time: "all" },
  "strong-session-monotonic-atomic-view": { isolation: "monotonic-atomic-view", time: "processes" },
  "monotonic-atomic-view": { isolation: "monotonic-atomic-view", time: "none" },
  "strong-read-committed": { isolation: "read-committed", time: "all" },
  "strong-session-read-committed": { isolation: "read-committed", time: "processes" },
  "read-committed": { isolation: "read-committed", time: "none" },
  "strong-read-uncommitted": { isolation: "read-uncommitted", time: "all" },
  "strong-session-read-uncommitted": { isolation: "read-uncommitted", time: "processes" },
  "read-uncommitted": { isolation: "read-uncommitted", time: "none" }
} as const satisfies Readonly<Record<string, Definition>>

export type Level = keyof typeof definitions

/** All levels. No level is stronger than an earlier one. */
export const levels = Object.keys(definitions) as ReadonlyArray<Level>

/** A result is stated in these levels and the requested one. Each implies the later ones. */
export const mainLevels = [
  "strict-serializable",
  "serializable",
  "snapshot-isolation",
  "read-atomic",
  "monotonic-atomic-view",
  "read-committed"
] as const

/** The isolations that say whom a read must see, from the weakest to the strongest, each with the name of its anomaly. */
export const visibilities = {
  "monotonic-atomic-view": "non-monotonic-read",
  "read-atomic": "fractured-read",
  causal: "causality-violation"
} as const satisfies Partial<Record<Isolation, string>>

export type Visibility = keyof typeof visibilities

export const isOfVisibility = (level: Level): boolean => definitions[level].isolation in visibilities

export const definitionOf = (level: Level): Definition => definitions[level]

/** The first name of the level with this definition. */
export const levelOf = (isolation: Isolation, time: Time): Level =>
  levels.find((level) => definitions[level].isolation === isolation && definitions[level].time === time)!

/** The level without real time, if the history records none. */
export const checkedIn = ({ hasRealTime }: { readonly hasRealTime: boolean }, level: Level): Level =>
  definitions[level].time === "all" && !hasRealTime ? levelOf(definitions[level].isolation, "processes") : level

/** Does every history that satisfies `level` satisfy `other`? */
export const includes = (level: Level, other: Level): boolean => {
  const [a, b] = [definitions[level], definitions[other]]
  const isIsolated = isolations.indexOf(a.isolation) >= isolations.indexOf(b.isolation)
  return isIsolated && times.indexOf(a.time) >= times.indexOf(b.time)
}

/** Do the anomalies violate read committed, and so all main levels? */
export const breakAll = (anomalies: ReadonlyArray<{ readonly breaks: Level }>): boolean =>
  anomalies.some(({ breaks }) => includes("read-committed", breaks))

/** The level as a noun, for reports. */
export const promiseOf = (level: Level): TransactionPromise =>
  (level === "causal" ? "strong-session-causal" : level).replace(/causal(-cerone)?/, "causal-consistency")
    .replaceAll("-", " ").replace("serializable", "serializability") as TransactionPromise
