/** One action of the user: its steps in a state, and the meaning of its results. */
import { isRecord } from "../values/defect.ts"
import { ProtocolError } from "../values/index.ts"
import { callsOf } from "./callsOf.ts"
import { areEqual, keyOf, paired } from "./Hash.ts"
import { unwatched } from "./lookups.ts"
import type { Lookups } from "./lookups.ts"
import { changedInPlace, changedPath, changeIn } from "./mutation.ts"
import { listOf } from "./Protocol.ts"
import type { Action } from "./Protocol.ts"
import { Returns } from "./Returns.ts"
import { nothing, snapshotOf } from "./Snapshot.ts"
import type { Snapshot } from "./Snapshot.ts"
import type { Sources } from "./Sources.ts"
import type { Call, State } from "./State.ts"
import { describeResult, refusalIn, UserFunction } from "./UserFunction.ts"

type Steps<S> = ReadonlyArray<State<S>>

const stepKey = <S>(step: State<S>): string => `${step.label} ${keyOf(step)}`

/** A hash of steps in which their order and their repeats do not count. */
export const digestOf = <S>(steps: Steps<S>): number =>
  new Set(steps.filter(({ isHidden }) => !isHidden).map(({ a, label }) => paired(label, a))).values()
    .reduce((sum, word) => sum + word | 0, 0)

const isSameStep = <S>(step: State<S>, other: State<S>): boolean =>
  areEqual(step, other) && step.isHidden === other.isHidden && step.call!.every((arg, k) => arg === other.call![k])

const includesAll = <S>(these: Steps<S>, those: Steps<S>): boolean =>
  those.every((step) => these.some((other) => isSameStep(step, other)))

/** Whether two lists have the same steps. Most have the very same arguments, and need no numbers of labels. */
export const areSameSteps = <S>(these: Steps<S>, those: Steps<S>): boolean => {
  let isParallel = those.length === these.length
  for (let k = 0; isParallel && k < these.length; k++) isParallel = isSameStep(these[k]!, those[k]!)
  return isParallel || these.length < 32 && includesAll(these, those) && includesAll(those, these)
    || digestOf(these) === digestOf(those)
}

const noSteps: Steps<never> = []

export class Caller<S extends object> extends UserFunction<S, Steps<S>> {
  wasEnabled = false
  /** Whether a step has led to another value. */
  hasChangedState = false
  returnedUndefined = false
  private readonly returns: Returns
  private readonly calls: (state: S, only: number) => void
  /** The values of the domains that do not depend on the state. */
  private readonly constants: ReadonlyArray<Snapshot>
  /** The state of the current calls, and the steps that they have had. */
  private from: State<S> | undefined
  private steps: Array<State<S>> | undefined
  private only = -1

  /** @internal The published declarations must not import the types of the parser. */
  constructor(name: string, action: Action<S>, sources: Sources<S>, lookups: Lookups) {
    const { domains: given, step } = typeof action === "function" ? { domains: [], step: action } : action
    const domains = given.map((domain) => typeof domain === "function" ? domain : listOf(domain))
    const fixed = domains.flatMap((domain) => typeof domain === "function" ? [] : domain)
    super(
      name,
      `action ${name}`,
      sources.mayMisspell([step, ...domains.filter((d) => typeof d === "function")], 1),
      lookups
    )
    this.calls = callsOf(name, { domains, step }, this.take)
    this.constants = fixed.map((value) => snapshotOf(value, nothing, `an argument of ${name}`))
      .filter(({ isFixed }) => !isFixed)
    lookups.addConstants(fixed)
    this.returns = new Returns(sources.of(step))
    const useless = this.returns.useless()
    if (useless !== undefined) throw new ProtocolError(`action ${name}: the result of \`${useless}\` is not returned`)
  }

  get notes(): ReadonlyArray<string> {
    const unused = this.returns.unused()
    return unused === undefined ? [] : [`${this.name} does not use the result of \`${unused}\`: is a return missing?`]
  }

  /** Whether a forgotten `return` may be the reason why the action has had no step. */
  get isSuspect(): boolean {
    return !this.wasEnabled && this.returnedUndefined && !this.returns.areVisible()
  }

  refuseChangedArguments(): void {
    if (this.constants.every((constant) => changeIn(constant, constant.value, "") === undefined)) return
    throw refusalIn(this.title, changedInPlace("an argument"), undefined)
  }

  /** The steps of one combination of arguments, in a state that has been expanded. */
  stepsBy(from: State<S>, combination: number): Steps<S> {
    this.only = combination
    try {
      return this.at(from)
    } finally {
      this.only = -1
    }
  }

  digestAt(from: State<S>): number {
    return digestOf(this.at(from))
  }

  protected override get isRepeat(): boolean {
    return this.only >= 0
  }

  protected invoke(from: State<S> | undefined, state: S): Steps<S> {
    this.from = from
    this.steps = undefined
    this.calls(state, this.only)
    return this.steps ?? noSteps
  }

  /** Lookups by value are tolerated where Node has no further step that changes the state. */
  protected reconciled(inNode: Steps<S>, byValue: Steps<S>, miss: string, from: State<S>): Steps<S> | undefined {
    const [known, real] = [new Set(byValue.map(stepKey)), new Set(inNode.map(stepKey))]
    for (const step of inNode) step.isHidden = !known.has(stepKey(step))
    if (inNode.some((step) => step.isHidden && !areEqual(step, from))) return undefined
    const lost = byValue.filter((step) => !real.has(stepKey(step)))
    if (lost.length > 0 && !this.lookups.isOnCopy) this.assumedLookup ??= miss
    const steps = [...inNode, ...lost]
    // A lookup in a domain may have changed the combinations.
    for (const step of steps) step.combination = -1
    return steps
  }

  private readonly take = (outcome: unknown, call: Call, combination: number): void => {
    if (!Array.isArray(outcome)) this.add(outcome, call, combination)
    else for (const change of outcome) this.add(change, call, combination)
  }

  private add(outcome: unknown, call: Call, combination: number): void {
    const { from } = this
    if (from === undefined || !this.isChange(outcome)) return
    // A later call may undo the change, as `delete` does after `add`.
    const changed = this.lookups.isAudit ? changedPath(from) : undefined
    if (changed !== undefined) throw changedInPlace(changed)
    const step = from.variables.after(from, outcome, call)
    step.combination = combination
    if (!this.lookups.isOnCopy) {
      this.wasEnabled = true
      this.hasChangedState ||= !areEqual(step, from)
    }
    if (this.steps === undefined) this.steps = [step]
    else this.steps.push(step)
  }

  /** Whether an outcome is a step. Throws if it is no outcome. */
  private isChange(outcome: unknown): outcome is Readonly<Record<string, unknown>> {
    if (outcome === undefined && !this.returnedUndefined && !this.lookups.isOnCopy) {
      const last = unwatched(() => this.returns.forgotten())
      if (last !== undefined) {
        throw new ProtocolError(`the result is undefined, and no return follows \`${last}\`: return a record or false`)
      }
      this.returnedUndefined = true
    }
    if (!outcome) return false
    if (typeof outcome === "object" && isRecord(outcome)) return true
    const wanted = "return the changed variables, an array of such, or false"
    throw new ProtocolError(`the result is ${describeResult(outcome)}: ${wanted}`)
  }
}
