/** The listeners that follow a replica's applied state, term and leader. */
import { awaitsEpoch } from "../backup/firstStart.ts"
import type { Applied } from "./Replicated.ts"
import type { PreparedReply } from "./Requests.ts"
import type { Steps } from "./Steps.ts"

/** The applied state in memory, which may not be durable yet. */
export const appliedOf = <State>({ leader, server, state }: Steps<State>): Applied<State> => ({
  state,
  index: server.lastApplied,
  term: server.currentTerm,
  leader: awaitsEpoch(server) ? null : leader
})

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
