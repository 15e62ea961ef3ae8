/** The counters of a run, as a row shows them. */
import { grouped } from "../../tools/support/figures.ts"

/** The counters whose names are no plain words. */
const labels: Readonly<Record<string, string>> = {
  answered: "replies",
  unknown: "unknown outcomes",
  refused: "corruptions detected",
  crossShard: "cross-shard requests",
  "vanished.redis": "Redis client crashes"
}

const labelOf = (name: string): string =>
  labels[name] ?? name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)

/** For example, `leader changes 1,204, power cuts 87`. */
export const countsText = (counts: Readonly<Record<string, number>>, names: ReadonlyArray<string>): string =>
  names.map((name) => `${labelOf(name)} ${grouped(counts[name] ?? 0)}`).join(", ")
