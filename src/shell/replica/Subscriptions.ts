/** The listeners that follow a replica's applied state, term and leader. */
import type { Applied } from "./Replicated.ts"
import type { PreparedReply } from "./Requests.ts"

interface Subscription<State> {
  readonly listener: (applied: Applied<State>) => void
  /** What the listener has last been sent, or what held when it subscribed. */
  latest: Applied<State>
}

const isSame = <State>(a: Applied<State>, b: Applied<State>): boolean =>
  Object.is(a.state, b.state) && a.term === b.term && a.leader === b.leader

export class Subscriptions<State> {
  readonly #all = new Set<Subscription<State>>()

  get isEmpty(): boolean {
    return this.#all.size === 0
  }

  /** Adds a listener for the changes after `current`, and returns a function that removes it. */
  add(listener: Subscription<State>["listener"], current: Applied<State>): () => void {
    const subscription = { listener, latest: current }
    this.#all.add(subscription)
    return () => void this.#all.delete(subscription)
  }

  /** Prepares a call of each listener for which `applied` is a change. */
  notices(applied: Applied<State>): ReadonlyArray<PreparedReply> {
    return [...this.#all].filter(({ latest }) => !isSame(latest, applied)).map((subscription) => {
      subscription.latest = applied
      return () => {
        if (this.#all.has(subscription)) subscription.listener(applied)
      }
    })
  }
}
