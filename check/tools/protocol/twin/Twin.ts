/**
 * The state machine of a protocol. States are numbered 0, 1, … in the order in which they are first reached. The
 * user's functions get one frozen object for all equal values. That is fast, and `Replay` compares it with plain Node.
 */
import { isComposite, ProtocolError, valueOf } from "../values/index.ts"
import { releaseBorrowed } from "../values/numbers.ts"
import { Batch } from "./Batch.ts"
import { describeResult } from "./Caller.ts"
import type { Caller } from "./Caller.ts"
import { NeedsPlainObjects } from "./Machine.ts"
import type { Machine } from "./Machine.ts"
import { initial, Paths, unreached } from "./Paths.ts"
import { Plain } from "./Plain.ts"
import type { Observer, PlainState } from "./Plain.ts"
import type { Protocol } from "./Protocol.ts"
import { Pure } from "./Pure.ts"
import { Replay } from "./Replay.ts"
import type { States } from "./States.ts"
import { Steps } from "./Steps.ts"

/** A predicate on a numbered state, or on a step from it to `after`. */
export interface Check {
  readonly name: string
  readonly holds: (state: number, after?: number) => boolean
}

/** What a predicate is about. An invariant is about a state, and the search ends where it is false. */
type Kind = "state" | "invariant" | "step"

/** A function of the user as the search evaluates it. `after` is -1 except for a step property. */
export interface Evaluation {
  readonly at: (state: number, after: number) => number
  /** Throws if the function no longer gives the result that it has given. */
  readonly recheck: (state: number, after: number) => void
}

export type Measured<S> = Observer<S> & Evaluation

export type Take = (label: number, to: number) => void

/** So many plain objects of states are kept, and as many older ones. The others are made again from their paths. */
const keptObjects = 100_000

export class Twin<S extends object> implements Machine<S> {
  readonly names: ReadonlyArray<string>
  readonly init: ReadonlyArray<number>
  readonly states: States<S>
  readonly callers: ReadonlyArray<Caller<S>>
  readonly plain: Plain<S>
  readonly paths = new Paths()
  /** The predicates and mappings that the search uses. */
  readonly ofStates: Array<Measured<S>> = []
  readonly ofSteps: Array<Measured<S>> = []
  stepCount = 0
  /** A replay has shown that a function tells equal states apart, so the next replay has no limit of steps. */
  readsShapes = false
  private readonly actions: ReadonlyArray<Steps<S>>
  private spare: Batch | undefined
  private objects = new Map<number, PlainState<S>>()
  private olderObjects = new Map<number, PlainState<S>>()

  constructor(protocol: Protocol<S>) {
    this.plain = new Plain(protocol)
    const states = this.states = this.plain.states
    this.callers = this.plain.callers
    this.names = Object.keys(protocol.actions)
    this.init = [...new Set(this.plain.init.map(({ row }) => states.numberOf(row)))]
    for (const state of this.init) this.paths.reach(state, initial)
    this.actions = this.callers.map((caller) => new Steps(this.plain, caller))
  }

  state(state: number): S {
    return this.states.frozen(this.states.row(state))
  }

  numberOf({ row }: PlainState<S>): number {
    return this.states.numberOf(row)
  }

  next(from: number, take: Take): void {
    releaseBorrowed()
    this.paths.expand(from)
    this.stepCount += this.expand(from, take, this.paths)
  }

  /** As `next`, with steps that another thread has found. They have the form of a row of `Steps.lists`. */
  adopt(from: number, steps: Int32Array, take: Take): void {
    releaseBorrowed()
    this.paths.expand(from)
    const batch = this.startBatch(from)
    batch.add(steps, 0, steps.length)
    this.stepCount += batch.finish(take, this.paths)
    this.spare = batch
  }

  /** The steps of a state, without making them part of any path. */
  peek(from: number, take: Take): void {
    this.expand(from, take, undefined)
  }

  /** A predicate of the user. Like an action, it has a memo, and is audited and replayed. */
  check(name: string, holds: (state: S, after: S) => boolean, kind: Kind = "state"): Check {
    const evaluate = (state: S, after: S): number => Number(truthOf(holds(state, after)))
    const observer = { name, evaluate, user: holds, isInvariant: kind === "invariant" }
    const { at } = this.register(observer, kind === "step" ? this.ofSteps : this.ofStates)
    return { name, holds: (state, after = -1) => at(state, after) === 1 }
  }

  measure(name: string, numberOf: (state: S) => number): (state: number) => number {
    // A memo holds only results ≥ 0, so the sign moves to the lowest bit.
    const evaluate = (state: S): number => {
      const n = numberOf(state)
      return n << 1 ^ n >> 31
    }
    const { at } = this.register({ name, evaluate }, this.ofStates)
    return (state) => {
      const n = at(state, -1)
      return n >>> 1 ^ -(n & 1)
    }
  }

  confirm(path: ReadonlyArray<number>, andSuccessors = false): void {
    new Replay(this).along(path, andSuccessors)
  }

  /** The action and arguments of a step from this state, with the user's own objects. */
  callOf(label: number, state: number): readonly [string, ...Array<unknown>] {
    const call = valueOf(label) as [string, ...Array<unknown>]
    if (!call.some(isComposite)) return call
    const step = this.plain.steps(this.plainOf(state)).find((step) => step.label === label)
    if (step === undefined) throw this.differs(`action ${call[0]}`)
    return [call[0], ...step.args]
  }

  /** Throws if an action no longer gives the steps that it has given in this state. */
  recheck(state: number): void {
    for (const action of this.actions) action.recheck(state)
  }

  refuseChangedInit(): void {
    for (const start of this.plain.init) this.plain.refuseChanges(start)
  }

  /** The error for a function whose result in plain Node is not the one that the search has used. */
  differs(_name: string, _path?: string): Error {
    return new NeedsPlainObjects()
  }

  /** Calls `take` for each step, and returns their number. */
  protected expand(from: number, take: Take, paths: Paths | undefined): number {
    const batch = this.startBatch(from)
    for (const action of this.actions) {
      const list = action.at(from)
      const { lists } = action
      batch.add(lists.items, lists.start(list), lists.start(list + 1))
    }
    const count = batch.finish(take, paths)
    this.spare = batch
    return count
  }

  protected evaluationOf({ evaluate, name, user }: Observer<S>): Evaluation {
    const pure = new Pure(this.states, {
      name,
      call: evaluate,
      evaluate: (_, state, after) => evaluate(state, after!),
      readsByName: (position) => user !== undefined && this.plain.readsByName(user, position)
    })
    return { at: (state, after) => pure.at(state, after), recheck: (state, after) => pure.recheck(state, after) }
  }

  /** The user's object at the end of the first path to a state. A state without a path has only its values. */
  protected plainOf(state: number): PlainState<S> {
    const { paths, plain, states } = this
    if (paths.parentOf(state) === unreached) return { object: states.objectApart(state), row: states.row(state) }
    const missing: Array<number> = []
    let known: PlainState<S> | undefined
    for (let at = state; at >= 0 && (known = this.kept(at)) === undefined; at = paths.parentOf(at)) missing.push(at)
    for (const at of missing.reverse()) {
      const parent = paths.parentOf(at)
      for (const to of known === undefined ? plain.init : plain.steps(known)) {
        const target = this.numberOf(to)
        if (paths.parentOf(target) === parent) this.keep(target, to)
      }
      known = this.kept(at)
      if (known === undefined) throw this.differs("an action")
    }
    return known!
  }

  /** The first object of a state stays. */
  protected keep(state: number, plain: PlainState<S>): void {
    if (this.kept(state) !== undefined) return
    if (this.objects.size === keptObjects) [this.olderObjects, this.objects] = [this.objects, new Map()]
    this.objects.set(state, plain)
  }

  private startBatch(from: number): Batch {
    // `take` may call `next`, which then needs a batch of its own.
    const batch = this.spare ?? new Batch(this.states)
    this.spare = undefined
    batch.start(from)
    return batch
  }

  private kept(state: number): PlainState<S> | undefined {
    return this.objects.get(state) ?? this.olderObjects.get(state)
  }

  private register(observer: Observer<S>, list: Array<Measured<S>>): Evaluation {
    const evaluation = this.evaluationOf(observer)
    list.push({ ...observer, ...evaluation })
    return evaluation
  }
}

export const truthOf = (result: unknown): boolean => {
  if (typeof result === "boolean") return result
  throw new ProtocolError(`the result is ${describeResult(result)}: return true or false`)
}
