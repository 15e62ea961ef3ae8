import { expect, it } from "vitest"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { rungOf } from "../../../../../check/tools/transactions/decide/Decisions.ts"
import { cycleIn } from "../../../../../check/tools/transactions/graph/Dependencies.ts"
import { placeAgain } from "../../../../../check/tools/transactions/graph/Placement.ts"
import { hasOrderOfReads } from "../../../../../check/tools/transactions/graph/readsFrom.ts"
import {
  ABORTED,
  COMMITTED,
  OPEN,
  READ,
  Transactions,
  WRITE
} from "../../../../../check/tools/transactions/history/Transactions.ts"
import { concluded } from "../../../../../check/tools/transactions/graph/versionOrder.ts"

/** Transaction `t` writes `t` to key `t % 2`, and reads the writes of any transactions. */
const randomHistory = (random: Random): Transactions => {
  const history = new Transactions()
  history.workload = "register"
  const length = 2 + random.below(6)
  for (let t = 0; t < length; t++) {
    history.begin(random.below(3), 2 * t + 1, t + 1)
    for (let reads = random.below(3); reads > 0; reads--) {
      const writer = random.below(length)
      history.add(READ, history.key(writer % 2), writer)
    }
    history.add(WRITE, history.key(t % 2), t)
    history.end(t, random.percent(80) ? COMMITTED : random.percent(50) ? OPEN : ABORTED, 2 * t + 2)
  }
  return history
}

it.each(["read-committed", "strong-session-read-committed"] as const)(
  "the check without a graph agrees with the dependency graph of %s",
  (level) => {
    const [random, rung] = [new Random(1), rungOf(level)]
    const answers = Array.from({ length: 2_000 }, () => {
      const placement = placeAgain(randomHistory(random), new Deadline(Infinity))
      const hasOrder = hasOrderOfReads(placement, rung.time === "processes")
      expect(hasOrder).toBe(cycleIn(placement, concluded(placement, placement.chains), rung) === undefined)
      return hasOrder
    })
    expect(answers.filter((hasOrder) => hasOrder).length).toBeGreaterThan(300)
    expect(answers.filter((hasOrder) => !hasOrder).length).toBeGreaterThan(300)
  }
)
