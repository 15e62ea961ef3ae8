/** What the name of an anomaly claims, in terms of the levels that brute force decides. */
import type { Level } from "../../../tools/transactions/levels.ts"

/** An isolation that forbids each name. An `internal` read may break read committed too. */
const isolations: Readonly<Record<string, Level>> = {
  // Read uncommitted ignores the writes of unknown outcome, which a G0 may contain.
  G0: "read-committed",
  G1a: "read-committed",
  G1b: "read-committed",
  G1c: "read-committed",
  "thin-air-read": "read-committed",
  "duplicate-elements": "read-committed",
  "incompatible-order": "read-committed",
  "future-read": "read-committed",
  internal: "snapshot-isolation",
  "lost-update": "snapshot-isolation",
  "G-single": "snapshot-isolation",
  "G-nonadjacent": "snapshot-isolation",
  "G2-item": "serializable"
}

/** A level that no history with this anomaly satisfies. */
export const levelAgainst = (name: string): Level => {
  const [, kind, time] = /^(.*?)(-process|-realtime)?$/.exec(name)!
  const isolation = isolations[kind!]
  if (isolation === undefined) throw new Error(`no anomaly is called ${name}`)
  return `${time === undefined ? "" : time === "-process" ? "strong-session-" : "strong-"}${isolation}` as Level
}
