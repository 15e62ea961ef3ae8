// Which operations got replies. The doubts about an operation that never got one all begin here.
import { isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"

export class Replies {
  /** For the name of each operation, its calls so far. That number is 0 once a call has a reply. */
  readonly #calls = new Map<string, number>()
  #hasValue = false

  /** `isTelling` is false of a reply that may only repeat its call. */
  static of(
    { length, opNames, ops, outputs, returns }: History,
    isTelling: (row: number) => boolean = () => true
  ): Replies {
    const replies = new Replies()
    const [answered, columns] = [new Uint8Array(opNames.length), { returns }]
    for (let row = 0; row < length; row++) {
      const op = ops[row]!
      if (answered[op] === 1 && replies.#hasValue) continue
      if (isAnswered(columns, row)) {
        answered[op] = 1
        replies.noteReply(opNames[op]!, outputs[row] !== 0 && isTelling(row))
      } else replies.noteNoReply(opNames[op]!)
    }
    return replies
  }

  noteReply(op: string, hasValue: boolean): void {
    this.#hasValue ||= hasValue
    this.#calls.set(op, 0)
  }

  noteNoReply(op: string): void {
    const calls = this.#calls.get(op)
    if (calls !== 0) this.#calls.set(op, (calls ?? 0) + 1)
  }

  /** Whether any reply has a value other than null. */
  get hasValue(): boolean {
    return this.#hasValue
  }

  /** The operations that never got a reply, each with its number of calls. */
  get unanswered(): ReadonlyMap<string, number> {
    return new Map(this.#calls.entries().filter(([, calls]) => calls > 0))
  }
}
