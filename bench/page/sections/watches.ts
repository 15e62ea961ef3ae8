/** Watches, compared with etcd. */
import { follower, measureWatches, own, shared } from "../../cluster/watch.ts"
import type { WatchFigures } from "../../cluster/watch.ts"
import { both, compareRates, pick } from "./cells.ts"
import type { Comparison, Sides } from "./cells.ts"
import { durableWrites, paceOf } from "./Section.ts"
import type { Section, Table } from "./Section.ts"

type Round = Pick<WatchFigures, "perSecond" | "startP50Ms" | "startP99Ms" | "delivered">
type Rounds = Sides<Round> & { readonly plan: { readonly row: string } }

const head = [
  "watchers",
  "etcd, writes/s",
  "Lockstep",
  "ratio",
  "delay p50, ms",
  "delay p99, ms",
  "writes delivered, %"
]

/** Merged writes save events, so rates are comparable only if every round has delivered nearly all writes. */
const isSameWork = ({ ours, theirs }: Rounds): boolean =>
  [...theirs, ...ours].every(({ delivered }) => delivered >= 0.99)

const compared = (rounds: Rounds): Comparison => {
  const of = (name: keyof Round): Sides<number> => pick(rounds, (round) => round[name])
  const delivered = both(pick(rounds, (round) => 100 * round.delivered))
  return compareRates(rounds.plan.row, of("perSecond"), both(of("startP50Ms")), both(of("startP99Ms")), delivered)
}

/** A row of unequal work keeps its figures, but has no ratio and is no case for a headline. */
export const watchTable = (measured: ReadonlyArray<Rounds>): Table => ({
  head,
  rows: measured.map((rounds) => {
    const { cells } = compared(rounds)
    return isSameWork(rounds) ? cells : cells.with(head.indexOf("ratio"), "unequal work")
  }),
  cases: measured.filter(isSameWork).map(compared)
})

export const watches: Section = {
  name: "watches",
  headline: durableWrites,
  tools: ["etcd", "Go"],
  seconds: 80,
  measure: async (quick) => {
    const plans = [{ ...follower, row: "1 on a follower, lone writes" }, own, shared]
    const measured = await measureWatches(
      paceOf(quick, 3),
      quick ? plans.map((plan) => ({ ...plan, watchers: Math.min(plan.watchers, 100) })) : plans
    )
    return watchTable(measured)
  }
}
