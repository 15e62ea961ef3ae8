// If every order of register writes has a cycle, an explanation may have to assume one order. The checker's order may
// contradict the flow of values, and its cycle then looks like a G0 or G1c that the history does not have.
import { Deadline } from "../history/Deadline.ts"
import { rungOf } from "../decide/Decisions.ts"
import type { Cycle } from "../decide/judge.ts"
import type { Level } from "../history/levels.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { cycleFor } from "../search/search.ts"
import { READ } from "../history/Transactions.ts"
import { concluded } from "../graph/versionOrder.ts"
import { NONE } from "../history/Versions.ts"

/** The cycle of an order of writes that read committed allows. Without such an order, the given cycle. */
export const plausibleCycle = (cycle: Cycle, level: Level): Cycle => {
  const placement = { ...cycle.placement, patience: new Deadline(Infinity) }
  const { committed, history, isPassing, versions } = placement
  const order = writersFirst(placement)
  if (order.length < history.length) return cycle
  const chains = placement.chains.copy()
  const latest = placement.initial.slice()
  for (const t of order.filter((one) => committed[one] === 1)) {
    for (let i = history.starts.at(t); i < history.endOf(t); i++) {
      if (history.kinds.at(i) === READ || isPassing[i] === 1) continue
      chains.follow(versions[i]!, latest[history.keys.at(i)]!)
      latest[history.keys.at(i)] = versions[i]!
    }
  }
  const found = cycleFor(placement, concluded(placement, chains), rungOf(level))
  return found === "ok" ? cycle : { ...cycle, ...found }
}

/** The transactions, each after those that it read from. Those in or behind a cycle of reads are missing. */
const writersFirst = (placement: Placement): ReadonlyArray<number> => {
  const { history, owners, versions } = placement
  const readers = Array.from({ length: history.length }, (): Array<number> => [])
  const waiting = new Int32Array(history.length)
  for (const [i, reader] of owners.entries()) {
    const maker = versions[i] === NONE ? NONE : makerOf(placement, versions[i]!)
    if (maker === NONE || maker === reader) continue
    readers[maker]!.push(reader)
    waiting[reader]!++
  }
  const order = [...waiting.keys()].filter((t) => waiting[t] === 0)
  for (const t of order) for (const reader of readers[t]!) if (--waiting[reader]! === 0) order.push(reader)
  return order
}
