/** The machine as its own model: it applies each command once, in log order and with the log's context, under audit. */
import type { ApplyContext } from "../../../src/replica/defineMachine.ts"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import type { Audit, Audited, AuditedCall } from "./Audit.ts"
import { difference, show } from "./difference.ts"
import { Finding } from "./Finding.ts"
import type { SimulateOptions } from "./options.ts"
import { checkDowngrade, checkSameCall, readByOther, readOldCommand } from "./upgrade.ts"

/** The machine under test. */
export interface Subject extends Pick<SimulateOptions<unknown, unknown>, "invariants" | "mayThrow"> {
  readonly current: Audit
  readonly previous: Audit | undefined
}

export interface Application {
  readonly command: unknown
  readonly context: ApplyContext
}

export class Model {
  /** The last one may have failed its checks. */
  readonly applications: Array<Application> = []
  readonly counts = { changes: 0, throws: 0, commandsInBothVersions: 0, commandsInNewVersion: 0 }
  readonly #subject: Subject
  /** By version: the initial state, then one for each application. The previous version's end with the upgrade. */
  readonly #states = new Map<Audit, Array<Audited | AuditedCall>>()

  constructor(subject: Subject) {
    this.#subject = subject
  }

  /** A group keeps the initial state of the version that began it. */
  begin(): void {
    const { current, previous } = this.#subject
    const name = "the initial state"
    let initial = current.initial(name)
    this.#checkInvariants(initial.state, `in ${name}`)
    if (previous !== undefined) {
      const old = previous.initial(`${name} of the previous version`)
      initial = current.state(readByOther(current, old, "new"), name)
      checkDowngrade(previous, old, initial)
      this.#checkInvariants(initial.state, `in ${name} of the previous version`)
      this.#states.set(previous, [old])
    }
    this.#states.set(current, [initial])
  }

  /** What a version has after `count` applications. */
  after(version: Audit, count: number): Audited & Partial<AuditedCall> | undefined {
    return this.#states.get(version)?.[count]
  }

  /** `text` encodes `command`. `isMixed`: a server still runs the previous version, so that one applies it too. */
  apply(command: unknown, text: string, context: ApplyContext, isMixed: boolean): void {
    const { current, mayThrow, previous } = this.#subject
    const count = this.applications.push({ command, context }) - 1
    const before = this.after(current, count)!
    const old = isMixed ? this.#applyPrevious(count, text, context) : undefined
    const now = current.call(before, text, context)
    if (old !== undefined) checkSameCall(previous!, current, old, now)
    if (now.outcome.type === "threw") {
      const { error } = now.outcome
      if (mayThrow?.(error, current.decode(text)) !== true) {
        const thrown = error instanceof Error ? `${error.name}: ${reasonOf(error)}` : show(error)
        throw new Finding("NoThrow", `apply throws ${thrown}. If that is intended, accept it with mayThrow`, error)
      }
      this.counts.throws++
    }
    if (difference(before.state, now.state, "state") !== undefined) {
      this.counts.changes++
      this.#checkInvariants(now.state, `by ${show(now.state)}`)
    }
    if (!isMixed && context.version === current.machine.version) this.counts.commandsInNewVersion++
    this.#states.get(current)!.push(now)
  }

  #applyPrevious(count: number, text: string, context: ApplyContext): AuditedCall {
    const { current, previous } = this.#subject
    readOldCommand(current, text)
    try {
      const old = previous!.call(this.after(previous!, count)!, text, context)
      this.#states.get(previous!)!.push(old)
      this.counts.commandsInBothVersions++
      return old
    } catch (error) {
      if (!(error instanceof Finding)) throw error
      throw new Finding(error.property, `in the previous version, ${error.message}`, error.cause)
    }
  }

  #checkInvariants(state: unknown, where: string): void {
    for (const [name, holds] of Object.entries(this.#subject.invariants ?? {})) {
      const violated = `the invariant ${name} is violated ${where}`
      let verdict: unknown
      try {
        verdict = holds(state)
      } catch (error) {
        throw new Finding("Invariant", `${violated}: ${reasonOf(error)}`, error)
      }
      // An assertion may return an object.
      if (!verdict && verdict !== undefined) throw new Finding("Invariant", violated)
      if (!(verdict instanceof Promise)) continue
      verdict.catch(() => {})
      throw new Finding("Invariant", `the invariant ${name} returns a promise; it must be synchronous`)
    }
  }
}
