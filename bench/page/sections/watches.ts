/** Watches, compared with etcd. */
import { follower, measureWatches, own, shared } from "../../cluster/watch.ts"
import type { WatchFigures } from "../../cluster/watch.ts"
import { both, compareRates, pick, tableOf } from "./cells.ts"
import { paceOf } from "./Section.ts"
import type { Section } from "./Section.ts"

export const watches: Section = {
  name: "watches",
  tools: ["etcd", "Go"],
  seconds: 80,
  measure: async (quick) => {
    const plans = [{ ...follower, row: "1 on a follower, lone writes" }, own, shared]
    const measured = await measureWatches(
      paceOf(quick, 3),
      quick ? plans.map((plan) => ({ ...plan, watchers: Math.min(plan.watchers, 100) })) : plans
    )
    return tableOf(
      ["watchers", "etcd, writes/s", "Lockstep", "ratio", "delay p50, ms", "delay p99, ms", "writes delivered, %"],
      measured.map((rounds) => {
        const of = (name: keyof WatchFigures) => pick(rounds, (round) => round[name])
        const delivered = both(pick(rounds, (round) => 100 * round.delivered))
        return compareRates(rounds.plan.row, of("perSecond"), both(of("startP50Ms")), both(of("startP99Ms")), delivered)
      })
    )
  }
}
