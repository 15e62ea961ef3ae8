// Each recorder numbers its clients from 0. Joined histories must not take two clients 0 for one.
import { History } from "../history/History.ts"
import type { Operation } from "../history/History.ts"

/** Processes cannot agree on numbers, so the offset is random. The last three digits of a client stay as they are. */
export const randomOffset = (): number => 1000 * process.getBuiltinModule("node:crypto").randomInt(1, 2_000_000)

/** A recorder's history. Its reports have the clients from 0, and its `operations` can be joined with another's. */
export class RecordedHistory extends History {
  readonly #offset: number

  constructor(history: History, offset: number, firstClients: ReadonlyMap<number, number>) {
    super({ ...history, firstClients })
    this.#offset = offset
  }

  override operations(): ReadonlyArray<Operation> {
    return super.operations().map((x) => ({
      ...x,
      client: x.client + this.#offset,
      ...x.firstClient !== undefined && { firstClient: x.firstClient + this.#offset }
    }))
  }
}

/** The operations with the clients that the model gets, also if the history is a recorder's. */
export const operationsOf = (history: History): ReadonlyArray<Operation> => History.prototype.operations.call(history)
