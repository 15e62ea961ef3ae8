/**
 * A search assumes that the user's functions are pure, and that they cannot tell equal states apart. This audit tests
 * both on a sample of the states: it repeats the calls later, and on copies with another order, with duplicates and
 * without aliases. Such a copy may be unreachable, so a different result only makes `comparePaths` try every path.
 */
import type { Audit } from "../finding/Audit.ts"
import { ProtocolError } from "../values/index.ts"
import { digestOf } from "./Caller.ts"
import { doubled, reversed, unshared } from "./copies.ts"
import type { Copy } from "./copies.ts"
import { Thrown } from "./Machine.ts"
import { withCheckedSizes, WrongSize } from "./sizes.ts"
import { set } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"
import type { State } from "./State.ts"
import type { Twin } from "./Twin.ts"
import { impure } from "./UserFunction.ts"
import type { UserFunction } from "./UserFunction.ts"

/** The distance between two sampled states grows with the search, by this factor. */
const spacing = 1.04
/** Each action adds so many states for each number of steps that it has, and again once a further variable varies. */
const firstOfKind = 8
/** The forms of so many recent values are remembered. */
const recentValues = 2 ** 14

/** Per function of the twin: a digest of its result in one state. */
export type Results = ReadonlyArray<number>

const hasDuplicates = ({ hasLooseKeys, keys, kind, parts }: Snapshot): boolean =>
  hasLooseKeys && (kind === set && keys.length < parts.length || parts.some(hasDuplicates))

/** A search may not have needed the result, so a failure is a result like any other. */
const orFailure = <R>(evaluate: () => R, failure: R): R => {
  try {
    return evaluate()
  } catch (error) {
    if (error instanceof Thrown || (error instanceof ProtocolError && !(error.cause instanceof WrongSize)))
      return failure
    throw error
  }
}

export class Sample<S extends object> {
  readonly states: Array<{ readonly state: State<S>; readonly results: Results }> = []
  stepCount = 0
  /** Why equal states must be compared on all paths. */
  doubt: string | undefined
  /** In a further thread of a search, forms are appended here, and `passOver` compares them in the first one. */
  formLog: Array<number> | undefined
  private readonly twin: Twin<S>
  private readonly audit: Audit | undefined
  private visits = 0
  private nextVisit = 0
  /** Per action and number of steps: how many such states are in the sample. */
  private readonly kinds: ReadonlyArray<Uint8Array>
  /** Pairs of the hash and the form of a variable's value. */
  private readonly forms = new Int32Array(2 * recentValues)
  /** Per variable: whether equal values have had different forms, and whether one has had duplicates. */
  private readonly varies: Array<boolean>
  private readonly repeats: Array<boolean>
  /** The functions that are also called on a reversed copy of every state. */
  private orderReaders: ReadonlyArray<UserFunction<S, unknown>> = []

  /** `comparer` names a function that compares with a constant object. No copy can become that object. */
  constructor(twin: Twin<S>, audit: Audit | undefined, comparer: string | undefined) {
    this.twin = twin
    this.audit = audit
    this.kinds = twin.callers.map(() => new Uint8Array(8))
    this.varies = twin.init[0]!.parts.map(() => false)
    this.repeats = [...this.varies]
    if (audit === "full") this.doubt = "the audit is full"
    else if (comparer !== undefined)
      this.doubt = `${comparer} compares with a constant object, and not a result of same()`
    for (const state of twin.init) state.parts.forEach((part, place) => this.noteForm(part, place))
  }

  /** Must be called for each expanded state, with the steps of each action. */
  visit(from: State<S>, steps: ReadonlyArray<ReadonlyArray<State<S>>>): void {
    let isSampled = this.visits++ >= this.nextVisit
    if (isSampled) this.nextVisit = Math.floor(this.visits * spacing)
    for (let action = 0; action < steps.length; action++) {
      const own = steps[action]!
      const kinds = this.kinds[action]!
      if (kinds[own.length & 7]! < firstOfKind) isSampled = ++kinds[own.length & 7]! > 0
      this.stepCount += own.length
      for (const { parts } of own) {
        for (let place = 0; place < parts.length; place++) {
          if (parts[place] !== from.parts[place]) this.noteForm(parts[place]!, place)
        }
      }
    }
    if (isSampled && this.formLog === undefined) this.add(from, steps)
    if (this.orderReaders.length > 0 && this.doubt === undefined) {
      this.compare(this.resultsIn(from, this.orderReaders), from, reversed, this.varies, this.orderReaders)
    }
  }

  /**
   * Stands for `visit` in a state that another thread has visited. The record has the number of steps of each action,
   * and then that thread's `formLog`. False if the state must be visited here: it joins the sample, or shows a variation.
   */
  passOver(record: Int32Array): boolean {
    const { forms, kinds } = this
    if (this.visits >= this.nextVisit) return false
    let stepCount = 0
    for (let action = 0; action < kinds.length; action++) {
      if (kinds[action]![record[action]! & 7]! < firstOfKind) return false
      stepCount += record[action]!
    }
    for (let at = kinds.length; at < record.length; at += 3) {
      const slot = record[at]!
      if (forms[slot] === record[at + 1] && forms[slot + 1] !== record[at + 2]) return false
      forms[slot] = record[at + 1]!
      forms[slot + 1] = record[at + 2]!
    }
    this.visits++
    this.stepCount += stepCount
    return true
  }

  /** What decides which audits a state gets, for the other threads of a search. */
  get learned(): readonly [Array<boolean>, Array<boolean>, string | null] {
    return [this.varies, this.repeats, this.doubt ?? null]
  }

  set learned([varies, repeats, doubt]) {
    Object.assign(this.varies, varies)
    Object.assign(this.repeats, repeats)
    this.doubt = doubt ?? undefined
    if (this.audit === "standard" && varies.includes(true))
      this.orderReaders = this.twin.functions.filter(({ risks }) => risks.mayReadOrder)
  }

  /** Throws if a function no longer has the results that it had. Yields after each state. */
  *repeat(): Generator<void> {
    const { repeats, twin, twin: { functions }, varies } = this
    for (const caller of twin.callers) caller.refuseChangedArguments()
    for (const { results, state } of this.states) {
      twin.guarded(() => {
        twin.refuseChanges(state)
        this.refuseOthers(results, this.resultsIn(state), functions)
        this.refuseWrongSizes(state)
        if (this.audit === undefined) return
        this.compare(results, state, reversed, varies, functions)
        this.compare(results, state, doubled, repeats, functions)
        this.compare(results, state, unshared, varies.map(() => true), functions)
      })
      yield
    }
  }

  resultsIn(state: State<S>, functions = this.twin.functions, known?: ReadonlyArray<State<S>>): Results {
    const { twin } = this
    const steps = known ?? (twin.observers.some(({ isOfSteps }) => isOfSteps) ? this.stepsIn(state) : [])
    return functions.map((user) => orFailure(() => user.digestAt(state, steps), -1))
  }

  stepsIn(state: State<S>): ReadonlyArray<State<S>> {
    return orFailure(() => this.twin.peek(state), [])
  }

  refuseWrongSizes(state: State<S>): void {
    if (this.twin.lookups.isStrict) withCheckedSizes(() => this.resultsIn(state))
  }

  add(state: State<S>, steps: ReadonlyArray<ReadonlyArray<State<S>>>): void {
    const { twin, twin: { callers, lookups, observers } } = this
    twin.refuseChanges(state)
    lookups.isAudit = true
    const again = callers.map((caller) => caller.digestAt(state))
    const results = [...this.resultsIn(state, observers), ...again]
    lookups.isAudit = false
    this.refuseOthers(steps.map(digestOf), again, callers)
    this.states.push({ state, results })
    if (this.audit !== "standard" || !this.varies.includes(true)) return
    this.orderReaders = twin.functions.filter(({ risks }) => risks.mayReadOrder)
  }

  private refuseOthers(expected: Results, found: Results, functions: ReadonlyArray<UserFunction<S, unknown>>): void {
    const odd = functions.find((_, k) => expected[k] !== found[k])
    if (odd !== undefined) throw impure(odd.title)
  }

  private compare(
    expected: Results,
    state: State<S>,
    copy: Copy,
    isCopied: ReadonlyArray<boolean>,
    functions: ReadonlyArray<UserFunction<S, unknown>>
  ): void {
    if (this.doubt !== undefined || !isCopied.includes(true)) return
    const { callers, functions: all } = this.twin
    const [assumed, enabled] = [all.map((user) => user.assumedLookup), callers.map((caller) => caller.wasEnabled)]
    const found = this.resultsIn(state.copied((part, place) => isCopied[place] ? copy(part) : part.value), functions)
    // What a function does on a copy is no part of the finding.
    all.forEach((user, k) => user.assumedLookup = assumed[k])
    callers.forEach((caller, k) => caller.wasEnabled = enabled[k]!)
    const odd = functions.find((_, k) => expected[k] !== found[k])
    if (odd !== undefined) this.doubt = `${odd.title} can tell a state from a copy of it`
  }

  private noteForm(value: Snapshot, place: number): void {
    const { forms, twin } = this
    if (value.hasLooseKeys) twin.lookups.hasLooseKeys = true
    if (value.hasLooseKeys) this.repeats[place] ||= hasDuplicates(value)
    if (value.isFixed || this.varies[place]) return
    const slot = 2 * (value.a + place & recentValues - 1)
    if (this.formLog !== undefined) return void this.formLog.push(slot, value.b, value.form)
    if (forms[slot] === value.b && forms[slot + 1] !== value.form) {
      this.varies[place] = true
      for (const kinds of this.kinds) kinds.fill(0)
    }
    forms[slot] = value.b
    forms[slot + 1] = value.form
  }
}
