/** The checks of one version of a machine that need no cluster: of a command, `apply`, `migrate`, and a state. */
import * as Result from "effect/Result"
import { completed } from "../../../src/raft/Machine.ts"
import type { ApplyContext, StateMachine } from "../../../src/replica/defineMachine.ts"
import { decodeCommand, encodeCommand } from "../../../src/replica/machine/commands.ts"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import { decodeResponse, succeeded } from "../../../src/replica/machine/responses.ts"
import { freeze, isChangeInPlace } from "../../../src/replica/state/freeze.ts"
import { isPlain } from "../../../src/replica/state/objects.ts"
import { stateCodec } from "../../../src/replica/state/stateCodec.ts"
import type { StateCodec } from "../../../src/replica/state/stateCodec.ts"
import { difference, show } from "./difference.ts"
import type { Difference } from "./difference.ts"
import { Finding, orFinding } from "./Finding.ts"
import { outcomeDifference, outcomeOf, thrownText } from "./outcome.ts"
import type { Outcome } from "./outcome.ts"
import { opposite, usual } from "./surroundings.ts"
import type { Surroundings } from "./surroundings.ts"

export type AnyMachine = StateMachine<unknown, unknown, unknown>

/** A frozen state that fits its Schema, with its snapshot. */
export interface Audited {
  readonly state: unknown
  readonly snapshot: ReadonlyArray<string>
}

/** A call of `apply`, and the state after it. */
export interface AuditedCall extends Audited {
  readonly outcome: Outcome
}

/** A user's function that must be pure. */
type Pure = "apply" | "migrate"

/** Calls such a function on a state. */
type Trial = (state: unknown, surroundings: Surroundings, used: Set<string>) => Outcome

const notDeterministic = (who: Pure, cause: string, { left, path, right }: Difference): Finding =>
  new Finding(
    "Deterministic",
    `${who} is not deterministic: ${cause}. For the same arguments, `
      + `${path} is ${left} in one call and ${right} in another`
  )

const outside = "it depends on something besides its arguments, such as a variable outside the state"

const checkUnchanged = (who: Pure, name: "state" | "command", before: unknown, after: unknown): void => {
  const found = difference(before, after, name)
  if (found === undefined) return
  const change = `${found.path} was ${found.left} and is ${found.right} afterwards`
  throw new Finding("Immutable", `${who} changes its ${name} in place: ${change}. Change a copy instead`)
}

/**
 * A writable copy of a frozen state. A change in such a copy shows where it is, also outside strict mode. Instances of
 * other classes stay as they are.
 */
const thawed = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(thawed)
  if (value instanceof Date) return new Date(value)
  if (value instanceof Set) return new Set(Array.from(value, thawed))
  if (value instanceof Map) return new Map(Array.from(value, ([key, entry]) => [key, thawed(entry)]))
  if (!isPlain(value)) return value
  const fields = Object.fromEntries(Object.entries(value).map(([key, field]) => [key, thawed(field)]))
  return Object.setPrototypeOf(fields, Object.getPrototypeOf(value))
}

export class Audit {
  readonly machine: AnyMachine
  /** The audit of the machine's `previous`. */
  readonly previous: Audit | undefined
  readonly #codec: StateCodec<unknown>

  constructor(machine: AnyMachine) {
    this.machine = machine
    this.#codec = stateCodec(machine.state)
    this.previous = machine.previous && new Audit(machine.previous)
  }

  /** The version that applies entries while the group is at `group`. The served rule is under test, and not used here. */
  applier(group: number): Audit {
    return group < this.machine.version ? this.previous?.applier(group) ?? this : this
  }

  /** Checks each `migrate` on the way from a state of `owner`, which is this version or an earlier one. */
  migrated(owner: Audit, audited: Audited): Audited {
    const { machine, previous } = this
    if (owner === this || previous === undefined) return audited
    const before = previous.migrated(owner, audited)
    if (machine.migrate === undefined) return this.state(before.state, "a state of previous without a migrate")
    const trial: Trial = (on, surroundings, used) => outcomeOf(() => [machine.migrate!(on), null], surroundings, used)
    const outcome = previous.#pureOutcome("migrate", before, trial)
    if (outcome.type === "returned") return this.state(outcome.state, "the state that migrate returns")
    throw new Finding(
      "NoThrow",
      `migrate throws ${thrownText(outcome.error)}, for ${show(before.state)}`,
      outcome.error
    )
  }

  /** The text of a generated command. */
  encode(command: unknown): string {
    const encoded = encodeCommand(this.machine, command)
    if (Result.isSuccess(encoded)) return encoded.success
    throw new Finding("CommandFits", `the generated command ${show(command)} is invalid: ${encoded.failure}`)
  }

  decode(text: string): unknown {
    return Result.getOrThrowWith(decodeCommand(this.machine, text), (reason) => new Error(reason))
  }

  /** Only a snapshot of a later version may have fields that the Schema lacks. */
  restore(snapshot: ReadonlyArray<string>, writer: Audit = this): unknown {
    return completed(this.#codec.restore(snapshot, () => writer.machine.version > this.machine.version))
  }

  /** Checks that the state fits its Schema, and that a snapshot gives it back. */
  state(state: unknown, name = "the state that apply returns"): Audited {
    const snapshot = orFinding("StateFits", `no snapshot can hold ${name}`, () => [
      ...this.#codec.parts(state)
    ])
    const restored = orFinding("SnapshotRestores", `a snapshot of ${name} cannot be read`, () => this.restore(snapshot))
    const found = difference(state, restored, "state")
    if (found === undefined) return { state: freeze(state), snapshot }
    const { left, path, right } = found
    const what = right === "absent" ? `forgets ${path}, which is ${left}` : `alters ${path} from ${left} to ${right}`
    throw new Finding("SnapshotRestores", `a snapshot ${what}. The state Schema must give back what it encodes`)
  }

  /** A group begins with a decoded copy of the initial state. */
  initial(name: string): Audited {
    return this.state(this.restore(this.state(this.machine.initial, name).snapshot), name)
  }

  /** Checks a call of `apply`, its result and its state. The caller judges a throw. */
  call(before: Audited, text: string, context: ApplyContext): AuditedCall {
    const decode = () => orFinding("CommandFits", `the command Schema cannot decode ${text}`, () => this.decode(text))
    const outcome = this.#pureOutcome("apply", before, (on, surroundings, used) => {
      const command = decode()
      const called = outcomeOf(() => this.machine.apply(on, command, { ...context }), surroundings, used)
      checkUnchanged("apply", "command", decode(), command)
      return called
    })
    if (outcome.type === "threw") return { ...before, outcome }
    this.#checkResult(outcome.result)
    return { ...outcome.state === before.state ? before : this.state(outcome.state), outcome }
  }

  #pureOutcome(who: Pure, { snapshot, state }: Audited, trial: Trial): Outcome {
    const used = new Set<string>()
    const call = (on: unknown, surroundings = usual): Outcome => trial(on, surroundings, used)
    const copy = thawed(this.restore(snapshot))
    const outcome = call(state)
    // Some values cannot be frozen, such as a Uint8Array.
    checkUnchanged(who, "state", copy, state)
    const repeat = (): void => {
      const found = outcomeDifference(outcome, call(state))
      if (found !== undefined) throw notDeterministic(who, outside, found)
    }
    repeat()

    const elsewhere = used.size === 0 ? undefined : outcomeDifference(outcome, call(state, opposite))
    if (elsewhere !== undefined) {
      const remedy = used.has("Math.random()") ? "put the value into the command" : "use context.time"
      throw notDeterministic(
        who,
        `it calls ${[...used].join(" and ")} (${who === "apply" ? remedy : "use a constant"})`,
        elsewhere
      )
    }

    const onCopy = call(copy)
    checkUnchanged(who, "state", state, copy)
    if (outcome.type === "threw" && isChangeInPlace(outcome.error)) {
      throw new Finding("Immutable", `${who} changes its state in place: ${reasonOf(outcome.error)}`, outcome.error)
    }
    const found = outcomeDifference(outcome, onCopy)
    if (found === undefined) return outcome
    // The difference is due to the copy only if both calls repeat their outcomes.
    repeat()
    const again = outcomeDifference(onCopy, call(thawed(this.restore(snapshot))))
    if (again !== undefined) throw notDeterministic(who, outside, again)
    throw new Finding(
      "SnapshotRestores",
      `${who} acts differently after a snapshot: ${found.path} is ${found.right} instead of ${found.left}. `
        + "A snapshot keeps neither private fields, nor the identity of objects, nor the order of a Struct's keys"
    )
  }

  #checkResult(result: unknown): void {
    const what = `the result ${show(result)} cannot be stored`
    const response = orFinding("ResultFits", what, () => succeeded(this.machine, this.machine.version, result))
    const stored = decodeResponse(this.machine, response)
    if (Result.isFailure(stored)) throw new Finding("ResultFits", `${what}: ${stored.failure.message}`)
    const found = difference(result, stored.success, "result")
    if (found === undefined) return
    throw new Finding("ResultFits", `${what}: the submitter gets ${found.right} for ${found.path}`)
  }
}
