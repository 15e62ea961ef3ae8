// The operations of a short feed, for the doubts that need a whole history.
import type { Operation } from "../history/History.ts"
import { compareTimes, timeOf } from "../history/timeOf.ts"
import type { Time } from "../history/timeOf.ts"

const MOST_OPERATIONS = 1000

export class FeedHistory {
  /** The first number of each client to which a recorder gave a new one. */
  readonly firstClients: Map<number, number> = new Map()
  readonly #operations: Array<Operation> = []
  #isWhole = true

  /** Whether the feed is short enough to keep its operations. */
  get isWhole(): boolean {
    return this.#isWhole
  }

  /** The number of operations that did not fail. */
  get accepted(): number {
    return this.#operations.filter((x) => x.applied !== false).length
  }

  add(x: Operation): void {
    this.#isWhole &&= this.#operations.push(x) <= MOST_OPERATIONS
    if (!this.#isWhole) this.#operations.length = 0
    else if (x.firstClient !== undefined) this.firstClients.set(x.client, x.firstClient)
  }

  /** The history as it was just before `limit`. A feed takes times of any form, so each becomes its rank. */
  before(limit: Time): ReadonlyArray<Operation> {
    const called = this.#operations.filter((x) => timeOf(x.call) < limit)
    const times = called.flatMap((x) => [timeOf(x.call), timeOf(x.return)]).filter((time) => time < limit)
    const ranks = new Map(times.sort(compareTimes).map((time, rank) => [time, rank]))
    return called.map((x) => {
      const [call, returned] = [ranks.get(timeOf(x.call))!, ranks.get(timeOf(x.return))]
      return { ...x, call, return: returned ?? null, output: returned === undefined ? null : x.output ?? null }
    })
  }
}
