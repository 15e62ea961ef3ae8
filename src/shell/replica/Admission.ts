/**
 * The leader's last check before the log. It keeps out what could not be replicated, stored or migrated, and what the
 * quota or the heap has no room for. No limit is checked when an entry is applied, so replicas may differ in their
 * limits and versions.
 *
 * Most requests pass on bounds from the applied state. Any other request is judged on the state after the leader's
 * whole log, which is the state that the request would meet. A request without an effect on that state, such as a
 * retry, goes into the log and gets its reply there.
 */
import type { Answer } from "../../client/Servers.ts"
import { exceeded, fitsEntry } from "../../kv/Limits.ts"
import type { Limits } from "../../kv/Limits.ts"
import type { Demand, Machine } from "../../raft/Machine.ts"
import { entryAt, lastIndex, sizeOf } from "../../raft/Server.ts"
import type { Index, Server } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import { amendmentOf } from "./amendments.ts"
import { MemoryGuard, Quota } from "./Quota.ts"
import type { MemoryUse } from "./Quota.ts"
import type { AppliedEntry } from "./Replicated.ts"

type Leader = Pick<Server, "currentTerm" | "lastApplied" | "log">

type Refusal = Extract<Answer<never>, { readonly type: "busy" }> | { readonly type: "refused"; readonly reason: string }

export interface Screened<Item> {
  readonly admitted: ReadonlyArray<Item>
  /** The values of their entries. */
  readonly values: ReadonlyArray<string>
  readonly refused: ReadonlyArray<readonly [Item, Refusal]>
}

/** The most that the admitted, unapplied requests can add: heap, and bytes of cached replies. */
interface Pending {
  heap: number
  replies: number
}

const busy: Refusal = { type: "busy" }

const refusal = (reason: string): Refusal => ({ type: "refused", reason })

const noDemand: Demand = { kind: "release", heap: 0 }

/**
 * The maximum number of keys that may expire during a lookahead. More would block the server, which removes them in
 * slices.
 */
const maxLookaheadExpiries = 4096

/** Judges a request on the state that it would meet; `busy` while that state takes too long to compute. */
type Ahead<State> = (judge: (state: State) => Refusal | undefined) => Refusal | undefined

/**
 * Computes, on demand, the state after the log and after the values that are about to be appended to it. Each entry on
 * the way is added to `unapplied`.
 */
const lookAhead = <State>(
  { apply, expiry }: Pick<Machine<State, unknown, unknown>, "apply" | "expiry">,
  { currentTerm, lastApplied, log }: Leader,
  applied: State,
  values: ReadonlyArray<string>,
  unapplied: Array<AppliedEntry<State, unknown>>
): Ahead<State> => {
  const last = lastIndex(log)
  let [state, index, room] = [applied, lastApplied, maxLookaheadExpiries]
  return (judge) => {
    while (room > 0 && index < last + values.length) {
      index++
      const entry = index <= last
        ? entryAt(log, index)
        : { term: currentTerm, type: "command" as const, value: values[index - last - 1]! }
      const at = index
      const applying = (before: State): State => apply(before, at, entry).state
      const slice = expiry?.sweep(state, entry, room, applying).next()
      const swept = slice === undefined || slice.done === true ? { state, keys: 0 } : slice.value
      room -= swept.keys
      if (room <= 0) break
      const done = apply(swept.state, at, entry)
      unapplied.push({ entry, before: swept.state, state: done.state, reply: done.reply })
      state = done.state
    }
    return room > 0 ? judge(state) : busy
  }
}

export class Admission<State, Request> {
  readonly #machine: Machine<State, Request, unknown>
  readonly #limits: Limits
  readonly #quota: Quota<State, Request>
  readonly #memory: MemoryGuard<State>
  /** The batches that were admitted and are not applied, each with the index of its last entry. */
  #batches: Array<Pending & { readonly last: Index }> = []
  /** The reason for which the leader refuses every request, if it does. */
  closed: string | undefined

  constructor(
    machine: Machine<State, Request, unknown>,
    configuration: Pick<Configuration, "heapBytes" | "maxRaftStateBytes" | "maxStateBytes">,
    limits: Limits
  ) {
    this.#machine = machine
    this.#limits = limits
    this.#quota = new Quota(machine, configuration.maxStateBytes)
    this.#memory = new MemoryGuard(machine, configuration)
  }

  /** Divides a batch into the requests that the leader may append, in their order, and the others. */
  screen<Item extends { readonly request: Request }>(
    leader: Leader,
    state: State,
    batch: ReadonlyArray<Item>,
    elapsed: number
  ): Screened<Item> {
    const { lastApplied, log } = leader
    const [admitted, values, refused]: [Array<Item>, Array<string>, Array<readonly [Item, Refusal]>] = [[], [], []]
    const unapplied: Array<AppliedEntry<State, unknown>> = []
    const ahead = lookAhead(this.#machine, leader, state, values, unapplied)
    const earlier = this.#pendingAt(leader)
    const pending = { ...earlier }
    // No value grows by more than the entries before a request hold.
    let slack = sizeOf(log, lastApplied + 1, lastIndex(log))
    this.#memory.measure(leader, state)
    for (const candidate of batch) {
      const amend = amendmentOf<State, Request>(candidate.request)
      if (amend !== undefined && ahead(() => undefined) !== undefined) {
        refused.push([candidate, busy])
        continue
      }
      const request = amend?.(lastApplied, unapplied) ?? candidate.request
      const value = this.#machine.encode(request, elapsed, state)
      const demand = this.#machine.demands?.of(state, request) ?? noDemand
      const verdict = this.#closedRefusal(request, ahead)
        ?? this.#formRefusal(request, value, demand, ahead)
        ?? this.#roomRefusal(request, state, demand, pending, ahead)
        ?? this.#growthRefusal(request, demand, slack, pending, ahead)
      if (verdict !== undefined) {
        refused.push([candidate, verdict])
        continue
      }
      admitted.push(candidate)
      values.push(value)
      pending.heap += demand.heap
      if (demand.reply !== undefined) pending.replies += Math.min(demand.reply + slack, this.#limits.entry)
      slack += value.length
    }
    const own = { heap: pending.heap - earlier.heap, replies: pending.replies - earlier.replies }
    if (values.length > 0) this.#batches.push({ ...own, last: lastIndex(log) + values.length })
    return { admitted, values, refused }
  }

  /** The warnings about this state: one each time that it comes near a limit. */
  warnings(server: Leader, state: State): ReadonlyArray<string> {
    this.#memory.measure(server, state)
    return [this.#quota.warning(state), this.#memory.warning()].filter((warning) => warning !== undefined)
  }

  /** `undefined`: the memory is not guarded. */
  memory(server: Leader, state: State): MemoryUse | undefined {
    this.#memory.measure(server, state)
    return this.#memory.use
  }

  /** Whether the log has filled the heap that the state leaves, so that a snapshot must replace it now. */
  needsSnapshot(server: Leader, state: State): boolean {
    this.#memory.measure(server, state)
    return this.#memory.isLogFull
  }

  /** A batch beyond the end of the log was not appended. */
  #pendingAt({ lastApplied, log }: Leader): Pending {
    this.#batches = this.#batches.filter(({ last }) => last > lastApplied && last <= lastIndex(log))
    return this.#batches.reduce<Pending>(
      (sum, { heap, replies }) => ({ heap: sum.heap + heap, replies: sum.replies + replies }),
      { heap: 0, replies: 0 }
    )
  }

  #takesEffect(state: State, request: Request): boolean {
    return this.#machine.demands?.takesEffect(state, request) ?? true
  }

  /**
   * Refuses an entry that no log may hold. If a leader of an earlier version has appended it, a retry gets the reply.
   */
  #formRefusal(request: Request, value: string, { isUnreadable }: Demand, ahead: Ahead<State>): Refusal | undefined {
    if (isUnreadable === true) return refusal(exceeded.number)
    if (fitsEntry(value, this.#limits)) return undefined
    return ahead((future) =>
      this.#machine.once?.replyIn(future, request) === undefined ? refusal(exceeded.entry(this.#limits)) : busy
    )
  }

  /** A refusal says that the request has had no effect, so a retry of a request in the log passes. */
  #closedRefusal(request: Request, ahead: Ahead<State>): Refusal | undefined {
    const reason = this.closed
    if (reason === undefined) return undefined
    return ahead((future) =>
      this.#takesEffect(future, request) && this.#machine.once?.replyIn(future, request) === undefined
        ? refusal(reason)
        : undefined
    )
  }

  /** Refuses a request for which the quota or the heap has no room, or has none until earlier requests are applied. */
  #roomRefusal(
    request: Request,
    state: State,
    demand: Demand,
    pending: Pending,
    ahead: Ahead<State>
  ): Refusal | undefined {
    const verdict = this.#quota.refuses(state, request)
      ? refusal(this.#quota.reason)
      : !this.#memory.admits(demand, 0)
      ? refusal(this.#memory.reason)
      : !this.#memory.admits(demand, pending.heap)
      ? busy
      : undefined
    return verdict && ahead((future) => this.#takesEffect(future, request) ? verdict : undefined)
  }

  /** Refuses a value, an intent or a session that would be too large for a chunk of a migration. */
  #growthRefusal(
    request: Request,
    demand: Demand,
    slack: number,
    pending: Pending,
    ahead: Ahead<State>
  ): Refusal | undefined {
    const limits = this.#limits
    const largestItem = limits.entry - limits.value
    const largestCache = limits.entry / 2
    const isDoubtful = (demand.value !== undefined && demand.value + slack > limits.value)
      || (demand.item !== undefined && demand.item > largestItem)
      || (demand.reply !== undefined
        && this.#memory.sessionBytes + pending.replies + demand.reply + slack > largestCache)
    if (!isDoubtful) return undefined
    return ahead((future) => {
      const { cachedBytes, of, takesEffect } = this.#machine.demands!
      if (!takesEffect(future, request)) return undefined
      const { item = 0, reply = 0, value = 0 } = of(future, request)
      if (value > limits.value) return refusal(exceeded.grownValue(limits))
      if (item > largestItem) return refusal(exceeded.entry(limits))
      // The client makes room when it acknowledges earlier replies. Short replies are exempt, because counting takes
      // time.
      return reply > limits.value / 2048 && cachedBytes(future, request) + reply > largestCache ? busy : undefined
    })
  }
}
