// Replays a history serially, each read against the current state. If the replay succeeds, the history is serializable,
// and strictly so if each transaction runs between its call and its return; no dependency graph is needed. A
// transaction runs at its completion time, after its dependencies. If transactions depend on each other, one of them
// overwrote a value too late: the replay then backtracks to that point and records which comes first.
import { sessions } from "./Dependencies.ts"
import type { Rung } from "./Dependencies.ts"
import { makerOf } from "./Placement.ts"
import type { Placement } from "./Placement.ts"
import { COMMITTED, READ, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** "ok"; or some transactions that have no serial order, whatever the others do; or "unknown" after too many steps. */
export type Replayed = "ok" | "unknown" | ReadonlySet<number>

/** The history must have no faults. `time` selects the order of transactions that counts. */
export const replay = (placement: Placement, time: Rung["time"]): Replayed =>
  isTorn(placement) ? "unknown" : new Replay(placement, time).result()

/** Has somebody appended to a list between two elements of one transaction? No order has room for that: the graph tells why. */
const isTorn = (
  { chains, committed, firstUnseen, history, isPassing, owners, previous, versions }: Placement
): boolean => {
  if (history.workload !== "append") return false
  // What nobody has read counts only if it is the last one: then it comes behind what was read.
  const hasPlace = (i: number) => history.kinds.at(i) === WRITE && (versions[i]! < firstUnseen || isPassing[i] === 0)
  const lastPlaced = new Int32Array(owners.length)
  for (let i = 0; i < owners.length; i++) {
    const own = previous[i] === NONE ? NONE : lastPlaced[previous[i]!]!
    lastPlaced[i] = hasPlace(i) ? i : own
    if (committed[owners[i]!] === 0 || !hasPlace(i)) continue
    if (own !== NONE && chains.after[versions[own]!] !== versions[i]) return true
  }
  return false
}

/** So many transactions may run for each event, those included that are taken back; and so many in any case. */
const STEPS = 4
const FEWEST_STEPS = 400_000
/** So often some may need each other before the next event is reached, for each event; and so often in any case. */
const STUCK = 0.1
const LEAST_STUCK = 10_000

/** Of two transactions that write the same object: who comes first. */
interface Choice {
  readonly first: number
  readonly second: number
}

interface Learnt extends Choice {
  /** What was learnt of the second one before, or NONE. */
  readonly before: number
  /** What may be so instead; and why nothing else. */
  readonly others: Array<Choice>
  readonly reasons: Reasons
}

/** What was learnt before, by number; and the transactions that it is about. */
interface Reasons {
  readonly lessons: Set<number>
  readonly transactions: Set<number>
}

class Replay {
  readonly #placement: Placement
  readonly #isTimed: boolean
  /** Of each transaction, the one of the same client that must come before it, or NONE. */
  readonly #sessions: Int32Array
  /** Of each object, the version that is there. */
  readonly #current: Int32Array
  /** Of each version, the first read that is still to come; of each read, those of the same version beside it. */
  readonly #readers: Int32Array
  readonly #next: Int32Array
  readonly #previous: Int32Array
  /** Of each write, the version that was there. */
  readonly #overwritten: Int32Array
  /** Who has run, in order, and before which event; and of each transaction its place in this row, or NONE. */
  readonly #row: Int32Array
  readonly #moments: Int32Array
  readonly #places: Int32Array
  #length = 0
  #steps = 0
  /** And of each transaction, what was learnt last of those that must come before it, or NONE. */
  readonly #learnt: Array<Learnt> = []
  readonly #lessons: Int32Array
  /** Transactions of which each needs the next one; and why: for the sake of a version that it overwrites, by a lesson, or NONE. */
  readonly #waiting: Array<number> = []
  readonly #causes: Array<number> = []
  /** For each transaction: the attempt in which it last waited, and the operation at which it did. */
  readonly #attempts: Int32Array
  readonly #cursors: Int32Array
  #attempt = 0
  /** For each operation: is it the first write of its transaction to the object? */
  readonly #isFirstWrite: Uint8Array

  constructor(placement: Placement, time: Rung["time"]) {
    const { chains, committed, history, initial, owners, versions } = placement
    this.#placement = placement
    this.#isTimed = time === "all"
    this.#sessions = new Int32Array(history.length).fill(NONE)
    if (time === "processes") sessions(placement, (before, t) => (this.#sessions[t] = before))
    if (time === "all") history.ties((t) => committed[t] !== 0, (before, t) => (this.#sessions[t] = before))
    this.#current = initial.slice()
    this.#readers = new Int32Array(chains.before.length).fill(NONE)
    this.#next = new Int32Array(owners.length).fill(NONE)
    this.#previous = new Int32Array(owners.length).fill(NONE)
    this.#overwritten = new Int32Array(owners.length)
    this.#row = new Int32Array(history.length)
    this.#moments = new Int32Array(history.length)
    this.#places = new Int32Array(history.length).fill(NONE)
    this.#lessons = new Int32Array(history.length).fill(NONE)
    this.#attempts = new Int32Array(history.length)
    this.#cursors = new Int32Array(history.length)
    this.#isFirstWrite = new Uint8Array(owners.length)
    const lastWriters = new Int32Array(history.keyCount).fill(NONE)
    for (let i = 0; i < owners.length; i++) {
      if (history.kinds.at(i) !== WRITE || lastWriters[history.keys.at(i)] === owners[i]) continue
      lastWriters[history.keys.at(i)] = owners[i]!
      this.#isFirstWrite[i] = 1
    }
    for (let i = owners.length - 1; i >= 0; i--) {
      if (committed[owners[i]!] === 0 || !this.#isRead(i)) continue
      const first = this.#readers[versions[i]!]!
      this.#next[i] = first
      if (first !== NONE) this.#previous[first] = i
      this.#readers[versions[i]!] = i
    }
  }

  result(): Replayed {
    const { history, patience } = this.#placement
    const endings = history.endings()
    const most = Math.max(STEPS * endings.length, FEWEST_STEPS)
    const stuck = Math.max(STUCK * endings.length, LEAST_STUCK)
    let [furthest, failures] = [0, 0]
    patience.look()
    for (let moment = 0; moment < endings.length;) {
      const t = endings[moment]!
      if (t === NONE || this.#places[t] !== NONE) moment++
      else if (!this.#run(t, moment)) {
        failures = moment > furthest ? 1 : failures + 1
        furthest = Math.max(furthest, moment)
        if (this.#steps > most || failures > stuck) return "unknown"
        const again = this.#learn(moment)
        if (typeof again !== "number") return again
        moment = again
      }
    }
    return "ok"
  }

  /** Learns who comes first, and goes back to where it matters. Answers from when on all runs once more; or, if there is no way, all that it rests on. */
  #learn(now: number): number | ReadonlySet<number> {
    const second = this.#choose()
    if (typeof second !== "number") return second
    const place = this.#places[second]!
    if (place === NONE) return now
    this.#goBack(place)
    return this.#moments[place]!
  }

  /** Runs a transaction behind those that it needs; false if they need each other, or somebody who hasn't begun. */
  #run(first: number, moment: number): boolean {
    const { history, patience } = this.#placement
    const waiting = this.#waiting
    waiting.length = this.#causes.length = 0
    this.#attempt++
    this.#wait(first)
    for (let t = waiting.at(-1); t !== undefined; t = waiting.at(-1)) {
      patience.spend()
      const other = this.#neededBy(t)
      if (other === NONE) {
        this.#execute(t, moment)
        waiting.pop()
        this.#causes.pop()
        continue
      }
      // A transaction that waited in this attempt and has run since is never needed again.
      const isCircle = this.#attempts[other] === this.#attempt
      this.#wait(other)
      if (isCircle || (this.#isTimed && history.calls.at(other) > moment)) return false
    }
    return true
  }

  #wait(t: number) {
    this.#waiting.push(t)
    this.#attempts[t] = this.#attempt
    this.#cursors[t] = this.#placement.history.starts.at(t)
  }

  /** A transaction that must run before this one, or NONE. */
  #neededBy(t: number): number {
    const { history } = this.#placement
    const own = this.#sessions[t]!
    if (own !== NONE && this.#places[own] === NONE) return this.#needs(own, NONE)
    for (let n = this.#lessons[t]!; n !== NONE; n = this.#learnt[n]!.before) {
      const { first } = this.#learnt[n]!
      if (this.#places[first] === NONE) return this.#needs(first, lesson(n))
    }
    // Resuming at the cursor keeps a long transaction linear. The operations before it may be blocked again by now.
    const cursor = this.#cursors[t]!
    const other = this.#neededFor(t, cursor, history.endOf(t))
    return other === NONE ? this.#neededFor(t, history.starts.at(t), cursor) : other
  }

  /** A transaction that must run before one of these operations, or NONE. */
  #neededFor(t: number, start: number, end: number): number {
    const { chains, history, owners, patience, versions } = this.#placement
    for (let i = start; i < end; i++) {
      patience.spend()
      this.#cursors[t] = i
      const version = versions[i]!
      const current = this.#current[history.keys.at(i)]!
      if (this.#isRead(i)) {
        if (version !== current && makerOf(this.#placement, version) !== t)
          return this.#needs(makerOf(this.#placement, version), NONE)
        continue
      }
      if (this.#isFirstWrite[i] === 0) continue
      let reader = this.#readers[current]!
      while (reader !== NONE && owners[reader] === t) reader = this.#next[reader]!
      if (reader !== NONE) return this.#needs(owners[reader]!, current)
      // Lists have said what comes next.
      const before = chains.before[version]!
      if (before !== NONE && before !== current) return this.#needs(makerOf(this.#placement, before), NONE)
      if (before === NONE && chains.after[current] !== NONE)
        return this.#needs(makerOf(this.#placement, chains.after[current]!), NONE)
    }
    return NONE
  }

  #needs(other: number, cause: number): number {
    this.#causes.push(cause)
    return other
  }

  /** Does the operation read what others have written? */
  #isRead(i: number): boolean {
    const { history, previous, versions } = this.#placement
    return history.kinds.at(i) === READ && previous[i] === NONE && versions[i] !== NONE
  }

  #execute(t: number, moment: number) {
    const { history, versions } = this.#placement
    for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
      if (this.#isRead(i)) this.#link(i, this.#previous[i]!, this.#next[i]!)
      if (history.kinds.at(i) !== WRITE) continue
      const key = history.keys.at(i)
      this.#overwritten[i] = this.#current[key]!
      this.#current[key] = versions[i]!
    }
    this.#steps++
    this.#moments[this.#length] = moment
    this.#places[t] = this.#length
    this.#row[this.#length++] = t
  }

  /** Takes back what has run from a place on, the last one first. */
  #goBack(place: number) {
    const { history } = this.#placement
    while (this.#length > place) {
      const t = this.#row[--this.#length]!
      this.#places[t] = NONE
      for (let i = history.endOf(t) - 1; i >= history.starts.at(t); i--) {
        if (history.kinds.at(i) === WRITE) this.#current[history.keys.at(i)] = this.#overwritten[i]!
        else if (this.#isRead(i)) this.#link(i, i, i)
      }
    }
  }

  /** Says which read now comes before the one behind `i`, and which behind the one before it. */
  #link(i: number, previous: number, next: number) {
    const [before, after] = [this.#previous[i]!, this.#next[i]!]
    if (after !== NONE) this.#previous[after] = previous
    if (before !== NONE) this.#next[before] = next
    else this.#readers[this.#placement.versions[i]!] = next
  }

  /**
   * Whoever can't overwrite a version, since others must read it and can't yet, should have run before the one that made it. Where
   * several can't, one of them is taken at its word until that leads nowhere. Answers who has run too early; or, if there is no way,
   * all that it rests on.
   */
  #choose(): number | ReadonlySet<number> {
    const waiting = this.#waiting
    const lessons = new Set<number>()
    const transactions = new Set<number>()
    let choices: Array<Choice> = []
    // If there is a circle, only who is on it.
    for (let n = waiting.indexOf(waiting.at(-1)!) % (waiting.length - 1); n < waiting.length - 1; n++) {
      const first = waiting[n]!
      const cause = this.#causes[n]!
      transactions.add(first)
      if (cause < NONE) lessons.add(lesson(cause))
      const second = cause < 0 ? NONE : makerOf(this.#placement, cause)
      if (second === NONE) continue
      transactions.add(second)
      if (!this.#mustFollow(first, second, { lessons, transactions })) choices.push({ first, second })
    }
    transactions.add(waiting.at(-1)!)
    // The last one comes first: so as little as possible is taken back.
    choices.sort((a, b) => this.#places[a.second]! - this.#places[b.second]!)
    while (choices.length === 0) {
      if (lessons.size === 0) return transactions
      const last = Math.max(...lessons)
      const { others, reasons } = this.#learnt[last]!
      lessons.delete(last)
      for (const one of reasons.lessons) lessons.add(one)
      for (const one of reasons.transactions) transactions.add(one)
      choices = others
      while (this.#learnt.length > last) {
        const { before, second } = this.#learnt.pop()!
        this.#lessons[second] = before
      }
    }
    const { first, second } = choices.pop()!
    this.#learnt.push({
      first,
      second,
      before: this.#lessons[second]!,
      others: choices,
      reasons: { lessons, transactions }
    })
    this.#lessons[second] = this.#learnt.length - 1
    return second
  }

  /** Must a transaction that hasn't run come after one that has? Then `reasons` gets why. */
  #mustFollow(t: number, other: number, { lessons, transactions }: Reasons): boolean {
    const { history, versions } = this.#placement
    const end = this.#isTimed && history.outcomes.at(other) === COMMITTED ? history.returns.at(other) : Infinity
    /** Who must come before `t`; of each the one that says so, and by which lesson, if it is one. */
    const found = new Map([[t, { by: NONE, reason: NONE }]])
    const see = (before: number, by: number, reason: number) => {
      const isNear = before !== NONE && (this.#places[before] === NONE || this.#places[before]! >= this.#places[other]!)
      if (isNear && !found.has(before)) found.set(before, { by, reason })
    }
    for (const one of found.keys()) {
      this.#placement.patience.spend()
      if (one === other || history.calls.at(one) > end) {
        for (let at = one; at !== NONE; at = found.get(at)!.by) {
          transactions.add(at)
          if (found.get(at)!.reason !== NONE) lessons.add(found.get(at)!.reason)
        }
        return true
      }
      see(this.#sessions[one]!, one, NONE)
      for (let i = history.starts.at(one), last = history.endOf(one); i < last; i++)
        if (this.#isRead(i)) see(makerOf(this.#placement, versions[i]!), one, NONE)
      for (let n = this.#lessons[one]!; n !== NONE; n = this.#learnt[n]!.before) see(this.#learnt[n]!.first, one, n)
    }
    return false
  }
}

/** What was learnt, as a cause, which no version is; and back. */
const lesson = (n: number): number => -2 - n
