/** The machine as its own model: it applies each command once, in log order and with the log's context, under audit. */
import type { ApplyContext } from "../../../src/replica/defineMachine.ts"
import type { Audit, Audited, AuditedCall } from "./Audit.ts"
import { difference, show } from "./difference.ts"
import { Finding } from "./Finding.ts"
import { Invariants } from "./Invariants.ts"
import type { SimulateOptions } from "./options.ts"
import { thrownText } from "./outcome.ts"
import { checkDowngrade, checkOldResult, checkSameCall, readByOther, readOldCommand } from "./upgrade.ts"

/** The machine under test. */
export interface Subject extends Pick<SimulateOptions<unknown, unknown>, "invariants" | "mayThrow"> {
  readonly current: Audit
  readonly previous: Audit | undefined
}

export interface Application {
  readonly command: unknown
  /** The command as the log has it. */
  readonly text: string
  readonly context: ApplyContext
}

/** What a server has at the start, or after an application. */
interface Stage extends Audited, Partial<Pick<AuditedCall, "outcome">> {
  /** The state after all of the server's migrations. Reads see it even before the group has moved. */
  readonly migrated: Audited
}

const inPreviousVersion = <A>(check: () => A): A => {
  try {
    return check()
  } catch (error) {
    if (!(error instanceof Finding)) throw error
    throw new Finding(error.property, `in the previous version, ${error.message}`, error.cause)
  }
}

export class Model {
  /** The last one may have failed its checks. */
  readonly applications: Array<Application> = []
  readonly counts = { changes: 0, throws: 0, commandsInBothVersions: 0, commandsInNewVersion: 0 }
  readonly #subject: Subject
  /** By version: the initial state, then one for each application. The previous version's end with the upgrade. */
  readonly #stages = new Map<Audit, Array<Stage>>()
  readonly #invariants: Invariants

  constructor(subject: Subject) {
    this.#subject = subject
    this.#invariants = new Invariants(subject.invariants)
  }

  /** A group keeps the initial state of the version that began it. */
  begin(): void {
    const { current, previous } = this.#subject
    const name = "the initial state"
    const own = current.initial(name)
    this.#invariants.check(own.state, `in ${name}`)
    if (previous === undefined) return void this.#stages.set(current, [{ ...own, migrated: own }])
    const applier = current.applier(previous.machine.version)
    const old = previous.initial(`${name} of the previous version`)
    const initial = applier.state(readByOther(applier, previous, old, "new"), name)
    checkDowngrade(previous, applier, old, initial)
    const migrated = current.migrated(applier, initial)
    this.#invariants.check(migrated.state, `in ${name} of the previous version`)
    this.#stages.set(previous, [{ ...old, migrated: old }])
    this.#stages.set(current, [{ ...initial, migrated }])
  }

  /** What a version has after `count` applications. */
  after(version: Audit, count: number): Stage | undefined {
    return this.#stages.get(version)?.[count]
  }

  /** The state to which a version applies the command that follows `count` applications. */
  input(version: Audit, count: number, context: ApplyContext): Audited | undefined {
    const stage = this.after(version, count)
    return version.applier(context.version) === version ? stage?.migrated : stage
  }

  /** `text` encodes `command`. `isMixed`: a server still runs the previous version, so that one applies it too. */
  apply(command: unknown, text: string, context: ApplyContext, isMixed: boolean): void {
    const { current, mayThrow, previous } = this.#subject
    const count = this.applications.push({ command, text, context }) - 1
    const applier = current.applier(context.version)
    const isOwn = applier === current
    const before = this.input(current, count, context)!
    const old = isMixed ? this.#applyPrevious(count, text, context) : undefined
    const call = (): AuditedCall => applier.call(before, text, context)
    const now = isOwn ? call() : inPreviousVersion(call)
    if (old !== undefined) checkSameCall(previous!, applier, old, now)
    if (now.outcome.type === "threw") {
      const { error } = now.outcome
      // The machine in `previous` must stay unchanged, so its throws are no failures.
      if (isOwn && mayThrow?.(error, current.decode(text)) !== true) {
        const thrown = thrownText(error)
        throw new Finding("NoThrow", `apply throws ${thrown}. If that is intended, accept it with mayThrow`, error)
      }
      this.counts.throws++
    } else if (!isOwn) checkOldResult(applier, current, now.outcome.result)
    // The group may move after any command, so each old state must migrate.
    const migrated = current.migrated(applier, now)
    if (difference(before.state, now.state, "state") !== undefined) {
      this.counts.changes++
      this.#invariants.check(migrated.state, `by ${isOwn ? "" : "the migrated state "}${show(migrated.state)}`)
    }
    if (!isMixed && context.version === current.machine.version) this.counts.commandsInNewVersion++
    this.#stages.get(current)!.push({ ...now, migrated })
  }

  #applyPrevious(count: number, text: string, context: ApplyContext): AuditedCall {
    const { current, previous } = this.#subject
    readOldCommand(current.applier(context.version), text)
    const old = inPreviousVersion(() => previous!.call(this.after(previous!, count)!, text, context))
    this.#stages.get(previous!)!.push({ ...old, migrated: old })
    this.counts.commandsInBothVersions++
    return old
  }
}
