/** The downtime after the leader is killed. */
import * as Effect from "effect/Effect"
import { downtimes, nameOf, ranges } from "../../cluster/downtime.ts"
import { duration } from "./cells.ts"
import type { Section } from "./Section.ts"

export const failover: Section = {
  name: "failover",
  tools: [],
  seconds: 25,
  measure: async (quick) => {
    const range = ranges.at(-1)!
    const { max, median, times } = await Effect.runPromise(downtimes(range, quick ? 1 : 15))
    return {
      head: ["election timeout", "kills", "shortest downtime", "median", "longest"],
      rows: [[nameOf(range), `${times.length}`, ...[times[0]!, median, max].map((ms) => duration(ms / 1000))]]
    }
  }
}
