// Calls the functions of a `sequential` program. The searches share states, so no call may leave a change in its state.
//
// A function that changes its state in place gets a copy. Most functions are pure, and a copy would be most of their cost.
// They get the state itself, and a list of its contents shows a change. That change is undone, and the call is made again.
import type { Operation } from "../history/History.ts"
import type { Comparison } from "../history/programs.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { Contents } from "../procedures/Contents.ts"
import { argumentsOf } from "./arguments.ts"
import { mayAnswer } from "./calls.ts"
import { FlatCopy } from "./FlatCopy.ts"
import { BY_IDENTITY, IdentityTest } from "./IdentityTest.ts"
import { LostFieldTest } from "./LostFieldTest.ts"
import { OneOf } from "./oneOf.ts"
import { Choice, outcomesOf } from "./programResults.ts"
import type { Outcome, Result, Subject } from "./programResults.ts"
import { SharedDates } from "./SharedDates.ts"
import { StateCopy } from "./StateCopy.ts"
import type { Copy } from "./StateCopy.ts"

type Functions<State> = Readonly<Record<string, (state: State, ...args: Array<never>) => unknown>>

/** An operation gets copies until so many calls have changed none. So an ordinary change never touches the user's `init`. */
const CALLS_ON_COPIES = 32

export class ProgramCalls<State> {
  /** The operations that have returned `oneOf` so far. */
  readonly choosing = new Set<string>()
  readonly #model: string
  readonly #program: Functions<State>
  readonly #hash: (state: State) => unknown
  readonly #dates = new SharedDates()
  readonly #identity: IdentityTest<State>
  readonly #lostFields: LostFieldTest<State>
  /** For each operation, the calls that have left their copy alone. One change in place makes that -Infinity. */
  readonly #pureCalls = new Map<string, number>()
  readonly #contents: Contents
  /** A call that has left a change in a state. Other states may share the changed part, so no later call counts. */
  #corrupting: Operation | undefined
  /** The latest copy, if it is unchanged: a search tries several calls in one state. */
  #spare: Copy<State> | undefined

  constructor(model: string, program: Functions<State>, { equal, hash }: Comparison<State>) {
    this.#model = model
    this.#program = program
    this.#hash = hash ?? ((state) => canonical(state as Json))
    this.#contents = new Contents(hash !== undefined)
    const subject: Subject<State> = {
      argumentsOf: (x, dateOf) => argumentsOf(program[x.op]!, x.value, dateOf),
      isSharedDate: (date) => this.#dates.copyOf(date) === date,
      call: (state, x, args) => this.#call(state, x, args),
      equal
    }
    this.#identity = new IdentityTest(subject)
    this.#lostFields = new LostFieldTest(model, subject)
  }

  /** `state` is no set. Throws a TypeError if the function breaks a rule. */
  resultIn(state: State, x: Operation): Result<State> {
    try {
      return this.#dates.guarded(() => this.#callSafely(state, x))
    } finally {
      // A lost field also explains an error such as "plus is not a function".
      this.#lostFields.check(state, x)
    }
  }

  #callSafely(state: State, x: Operation): Result<State> {
    if (typeof state !== "object" || state === null) return this.#call(state, x)
    const isPure = (this.#pureCalls.get(x.op) ?? 0) >= CALLS_ON_COPIES
    const result = isPure ? this.#callOnOriginal(state, x) : undefined
    if (this.#corrupting !== undefined) this.#refuse(this.#corrupting, "changes its state in place and freezes it")
    return result ?? this.#callOnCopy(state, x)
  }

  /** The result is `undefined` if the call needs a copy. */
  #callOnOriginal(state: State & object, x: Operation): Result<State> | undefined {
    const contents = this.#contents
    // A search tries several calls in one state.
    if (contents.state !== state) contents.list(state)
    // The next states will be alike, and each list of them would be wasted.
    if (!contents.isRestorable()) return void this.#pureCalls.set(x.op, 0)
    if (this.#identity.isFailedBy(state, contents, x)) this.#refuse(x, BY_IDENTITY)
    try {
      const result = this.#call(state, x)
      if (!contents.isChanged()) return result
    } catch {
      // The call on the copy throws again.
    }
    if (contents.isChanged() && !contents.restore()) this.#corrupting ??= x
    return undefined
  }

  #callOnCopy(state: State & object, x: Operation): Result<State> {
    const dates = this.#dates
    const copy = this.#spare?.original === state
      ? this.#spare
      : FlatCopy.of(state) ?? new StateCopy(state, dates.copyOf)
    this.#spare = undefined
    const before = copy.hasInstances ? this.#hash(state) : undefined
    if (this.#identity.isFailedBy(state, copy, x)) this.#refuse(x, BY_IDENTITY)
    const result = this.#call(copy.state, x)
    if (copy.hasInstances && !Object.is(this.#hash(state), before))
      this.#refuse(x, "changes an instance of a class in place: return a new one")
    if (copy.repeatsDate && dates.isSharing) {
      for (const [next] of outcomesOf(result)) if (next !== copy.state) dates.noteClones(next)
    }
    const isChanged = copy.isChanged()
    this.#pureCalls.set(x.op, isChanged ? -Infinity : (this.#pureCalls.get(x.op) ?? 0) + 1)
    // A change that was meant for one outcome would be in all of them.
    if (isChanged && result instanceof Choice)
      this.#refuse(x, "returns oneOf, and changes its state in place: build a new state for each outcome")
    if (isChanged || !dates.isSharing && copy.hasOwnDates) return result
    this.#spare = copy
    // A function that left its copy alone gets the original too. It may compare objects by identity, and its next
    // state shares memory with this one.
    return this.#call(state, x)
  }

  #call(state: State, x: Operation, given?: ReadonlyArray<unknown>): Result<State> {
    const program = this.#program
    const callee = program[x.op]!
    const args = (given ?? argumentsOf(callee, x.value, this.#dates.of)) as Array<never>
    const result = args.length === 1 ? callee.call(program, state, args[0]!) : callee.call(program, state, ...args)
    if (!(result instanceof OneOf)) return this.#outcomeOf(result, x)
    this.choosing.add(x.op)
    const pairs = result.pairs((output) => mayAnswer(x, (output ?? null) as Json), state)
    return new Choice(pairs.map((pair) => this.#outcomeOf(pair, x)))
  }

  #outcomeOf(pair: unknown, x: Operation): Outcome<State> {
    if (!Array.isArray(pair) || pair.length !== 2 || pair[0] === undefined)
      this.#refuse(x, "must return [state, output], and the state must not be undefined")
    if (pair[0] instanceof OneOf || pair[1] instanceof OneOf)
      this.#refuse(x, "has oneOf in place of a state or an output: return one oneOf as the whole result")
    return [pair[0] as State, (pair[1] ?? null) as Json]
  }

  #refuse({ op }: Operation, fault: string): never {
    throw new TypeError(`${op} of model ${this.#model} ${fault}`)
  }
}
