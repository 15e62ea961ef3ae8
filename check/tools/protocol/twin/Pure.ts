/**
 * Runs one function of the user, an action or a predicate, on numbered states. The function is not called again where
 * the variables that it read are the same. That is sound only for a pure function, so some calls are audited: they are
 * repeated, and run on a writable copy of the state. Calls that read two equal values are repeated on separate
 * objects, and a different result ends the search.
 */
import { lookupsByValue } from "../values/collections.ts"
import { ProtocolError } from "../values/index.ts"
import { hasRepeats } from "../values/repeats.ts"
import { withoutChance, withoutRarerChance } from "./chance.ts"
import { changedInPlace, impure, isRefusedWrite, refusalIn, refuseWrites, withClonedProxies } from "./guards.ts"
import { withCheckedLookups } from "./lookups.ts"
import { isOutOfMemory, NeedsPlainObjects, Thrown } from "./Machine.ts"
import { Memo } from "./Memo.ts"
import { refuseWrongSizes } from "./sizes.ts"
import type { States } from "./States.ts"
import { mayMiscount, mayMiss, mayWrite } from "./Suspicions.ts"
import { Reads, Watched } from "./Watched.ts"

/** The first calls are all audited; later one call in `callsPerAudit`, and one remembered result in `hitsPerAudit`. */
const [firstAudits, callsPerAudit, hitsPerAudit] = [100, 512, 16_384]
/** With the quick audit, so many calls are repeated on separate objects, and later one call in `callsPerApart`. */
const [firstApart, callsPerApart] = [1000, 64]
/** After this many calls, a memo that seldom knows the result is dropped. */
const trialCalls = 20_000
/** A function adds at most so many states to the sample of the replay. */
const notableStates = 200
/** A rare branch may show a difference only with other values, so the next calls of a behaviour add states too. */
const [repeatsPerBehaviour, repeatedStates] = [3, 30]

export interface Subject<S> {
  /** The function's name in messages. */
  readonly name: string
  /** Calls the user's function. Equal results are equal integers ≥ 0. Only a step property has `after`. */
  readonly evaluate: (state: number, object: S, after: S | undefined, isApart: boolean) => number
  /** Whether the function only reads variables by name from its parameter at this position. */
  readonly readsByName: (position: number) => boolean
  /** Calls the user's function, and keeps nothing. */
  readonly call: (...objects: Array<S>) => unknown
  /** The label of the step that is being evaluated. */
  readonly label?: () => number
  /** A coarse form of a result, such as the number of steps. */
  readonly outline?: (result: number) => number
}

export class Pure<S extends object> {
  /** Set during a call that does something for the first time. The call is audited, and its state is notable. */
  isNew = false
  private readonly states: States<S>
  private readonly subject: Subject<S>
  /** For the state, and for the state after a step. */
  private readonly watched: readonly [Watched<S>, Watched<S>]
  private readonly reads: Reads
  /** The numbers of the values that the current call has read. */
  private readonly values: Int32Array
  private memo: Memo | undefined
  private calls = 0
  private hits = 0
  private callsApart = 0
  /** Hashes of what calls have read and looked up by value, and of the outlines of their results, with counts. */
  private readonly behaviours = new Map<number, number>()
  private notable = 0
  private repeated = 0
  /** The function's index in `Suspicions`. */
  private readonly index: number
  /** The function has passed the state to a copy of `structuredClone` that refuses a proxy. */
  private clones = false

  constructor(states: States<S>, subject: Subject<S>) {
    this.states = states
    this.subject = subject
    this.memo = new Memo(states)
    this.reads = new Reads(states.width)
    this.values = new Int32Array(2 * states.width)
    this.index = states.suspicions.register(() => this.memo &&= new Memo(states))
    const onSloppy = (): void => states.suspicions.add(this.index, mayWrite)
    this.watched = [
      new Watched(states, this.reads, 0, subject.readsByName(0), onSloppy),
      new Watched(states, this.reads, states.width, subject.readsByName(1), onSloppy)
    ]
  }

  /** Whether results of earlier calls may be returned again. */
  get remembers(): boolean {
    return this.memo !== undefined
  }

  /** The function's result in a state, or of a step to `after`. Throws a `Thrown` or a `ProtocolError`. */
  at(state: number, after = -1): number {
    const known = this.memo === undefined ? -1 : this.memo.get(state, after)
    if (known < 0) return this.compute(state, after)
    if (++this.hits % hitsPerAudit === 0 || this.hits < firstAudits) this.repeat(state, after, known)
    return known
  }

  /** Throws if a new call does not give the remembered result. */
  recheck(state: number, after: number): void {
    const known = this.memo === undefined ? -1 : this.memo.get(state, after)
    if (known >= 0) this.repeat(state, after, known)
  }

  private compute(state: number, after: number): number {
    this.isNew = false
    lookupsByValue.count = 0
    const result = this.run(state, after, false)
    const { index, reads, states: { suspicions } } = this
    if (this.memo?.set(state, after, reads, result) === false) throw impure(this.subject.name)
    if (++this.calls > trialCalls && this.hits < this.calls / 2) this.memo = undefined
    if (this.notable < notableStates) this.noteBehaviour(state, result)
    const suspect = this.isNew || this.calls <= firstAudits || this.calls % callsPerAudit === 0
    if (suspect || suspicions.has(index, mayMiss)) {
      const repeat = (): void => withoutRarerChance(() => this.repeat(state, after, result))
      withCheckedLookups(repeat, () => suspicions.add(index, mayMiss))
    }
    if (suspect || suspicions.has(index, mayMiscount)) this.refuseWrongSizes(state, after)
    if (suspect || suspicions.has(index, mayWrite) || this.clones) this.refuseWrites(state, after)
    const isSampled = this.callsApart < firstApart || this.isNew || this.calls % callsPerApart === 0
    if (isSampled || this.states.audit !== "quick") this.compareApart(state, after, result)
    else this.states.hasSkippedAudits = true
    return result
  }

  private noteBehaviour(state: number, result: number): void {
    const { behaviours, reads, subject } = this
    let hash = subject.outline?.(result) ?? Math.min(result, 2)
    hash += lookupsByValue.count << 16
    for (let k = 0; k < reads.count; k++) hash = Math.imul(hash, 31) + reads.places[k]! + 1 & 0x3fffffff
    const earlier = behaviours.get(hash) ?? 0
    this.isNew ||= earlier === 0
    if (this.isNew) this.notable++
    else if (earlier > repeatsPerBehaviour || this.repeated++ >= repeatedStates) return
    behaviours.set(hash, earlier + 1)
    this.states.notable.add(state)
  }

  /** Throws if the result depends on equal values being one object. */
  private compareApart(state: number, after: number, result: number): void {
    const { clones, reads, states, states: { width }, values, watched } = this
    const count = !clones ? reads.count : after < 0 ? width : 2 * width
    for (let k = 0; k < count; k++) {
      const place = clones ? k : reads.places[k]!
      values[k] = place < width ? states.part(state, place) : states.part(after, place - width)
    }
    if (!hasRepeats(values, count)) return
    this.callsApart++
    const first = watched[0].objectApart(state, after < 0, clones)
    const second = after < 0 ? undefined : watched[1].objectApart(after, false, clones)
    try {
      if (withoutChance(() => this.subject.evaluate(state, first, second, true)) === result) return
    } catch (error) {
      if (isOutOfMemory(error)) throw error
    }
    this.repeat(state, after, result)
    throw new NeedsPlainObjects()
  }

  private repeat(state: number, after: number, result: number): void {
    if (this.run(state, after, true) !== result) throw impure(this.subject.name)
  }

  private argument(state: number, watched: Watched<S>, isAudit: boolean): S {
    return this.clones ? Object.freeze(this.states.object(state)) : watched.object(state, isAudit)
  }

  private run(state: number, after: number, isAudit: boolean): number {
    const { subject: { name }, watched } = this
    this.reads.count = 0
    const first = this.argument(state, watched[0], isAudit)
    const second = after < 0 ? undefined : this.argument(after, watched[1], isAudit)
    try {
      return withClonedProxies(() => withoutChance(() => this.subject.evaluate(state, first, second, false)))
    } catch (error) {
      if (isOutOfMemory(error)) throw error
      if (error instanceof ProtocolError) throw refusalIn(name, error)
      if (!this.clones && error instanceof Error && error.name === "DataCloneError") {
        this.clones = true
        this.memo = undefined
        return this.run(state, after, isAudit)
      }
      const thrown = new Thrown(this.subject.label?.() ?? -1, error)
      this.refuseWrites(state, after, error)
      throw isRefusedWrite(error) ? refusalIn(name, changedInPlace("a value"), error) : thrown
    }
  }

  private objects(state: number, after: number): ReadonlyArray<S> {
    return (after < 0 ? [state] : [state, after]).map((n) => Object.freeze(this.states.object(n)))
  }

  private refuseWrongSizes(state: number, after: number): void {
    const objects = this.objects(state, after)
    try {
      refuseWrongSizes(() => this.subject.call(...objects), () => this.states.suspicions.add(this.index, mayMiscount))
    } catch (error) {
      throw refusalIn(this.subject.name, error as ProtocolError)
    }
  }

  private refuseWrites(state: number, after: number, cause?: unknown): void {
    try {
      refuseWrites(this.subject.call, this.objects(state, after))
    } catch (error) {
      throw refusalIn(this.subject.name, error as ProtocolError, cause)
    }
  }
}
