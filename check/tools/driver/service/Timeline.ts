/** The events of a run. It calls the student's methods, so that each effect, fault and exception has its event. */
import { format } from "node:util"
import { Script } from "node:vm"
import { isError } from "../../../../src/wire/errors.ts"
import { type Breach, type Fault, nameOf } from "./Fault.ts"
import { recordHelpers } from "./helpers.ts"

export interface Effect {
  readonly text: string
  /** Present for a message. */
  isDelivered?: boolean
}

export interface Event {
  /** Such as `c1` or `s2`. */
  readonly actor: string
  readonly text: string
  /** Absent for an event of the environment. */
  readonly method?: string
  readonly effects: Array<Effect>
  /** The message or the proposal that the event has got. */
  readonly cause?: Effect | undefined
  /** The private methods that `method` has called. */
  readonly helpers?: ReadonlySet<string>
  /** The values that the event has changed. */
  change?: string
}

/** Ends a run in which a method has thrown. */
export class Halt extends Error {}

/** The student's code has built a value of the wrong type. The message continues a sentence about the method. */
export class Misuse extends Error {}

/** With the line of the student's file, if the stack has one. */
export const errorText = (error: unknown, file: string): string => {
  const place = new RegExp(`\\b${file}:\\d+`).exec(isError(error) ? error.stack ?? "" : "")
  return `${error instanceof Misuse ? error.message : String(error)}${place ? ` (${place[0]})` : ""}`
}

const mostEffects = 100
const patienceMs = 1000
const runWork = new Script("globalThis[Symbol.for('lockstep.work')]()")

/** A watchdog for each call would take most of a stage's time, so only a second attempt after a hang has one. */
const withWatchdog = (work: () => void): void => {
  Object.assign(globalThis, { [Symbol.for("lockstep.work")]: work })
  runWork.runInThisContext({ timeout: patienceMs })
}

export class Timeline {
  readonly events: Array<Event> = []
  /** The first fault. The run goes on, to show what it does to the clients. */
  fault: Fault & { readonly at: number } | undefined
  halt: { readonly reason: string; readonly isHang: boolean } | undefined
  readonly #file: string
  readonly #hasWatchdog: boolean
  readonly #onStep: (() => void) | undefined

  constructor(file: string, hasWatchdog: boolean, onStep?: () => void) {
    this.#onStep = onStep
    this.#file = file
    this.#hasWatchdog = hasWatchdog
  }

  get now(): number {
    return this.events.length - 1
  }

  get current(): Event {
    return this.events.at(-1)!
  }

  note(actor: string, text: string): void {
    this.events.push({ actor, text, effects: [] })
  }

  effect(effect: Effect): Effect {
    if (this.current.effects.length === mostEffects) {
      this.current.effects.length = 3
      throw new Error(`more than ${mostEffects} messages in one call`)
    }
    this.current.effects.push(effect)
    return effect
  }

  blame(breach: Breach | undefined, method: string = this.current.method!, at: number = this.now): void {
    if (breach !== undefined) this.fault ??= { ...breach, method, at }
  }

  invoke(actor: string, method: string, argumentText: string, work: () => void, cause?: Effect): void {
    this.#onStep?.()
    if (cause !== undefined) cause.isDelivered = true
    const effects: Array<Effect> = []
    const helpers = new Set<string>()
    this.events.push({ actor, text: `${nameOf(method)}(${argumentText})`, method, effects, cause, helpers })
    const { log } = console
    const printed: Array<Effect> = []
    console.log = (...words: Array<unknown>): void => {
      if (printed.length < mostEffects) printed.push({ text: `prints ${format(...words)}` })
    }
    try {
      recordHelpers(helpers, this.#hasWatchdog ? () => withWatchdog(work) : work)
    } catch (error) {
      const isHang = (Object(error) as NodeJS.ErrnoException).code === "ERR_SCRIPT_EXECUTION_TIMEOUT"
      const text = isHang
        ? "does not return"
        : `${error instanceof Misuse ? "" : "throws "}${errorText(error, this.#file)}`
      this.blame({ text, section: "exercise" })
      this.halt = { reason: `${method} ${text}`, isHang }
      throw new Halt()
    } finally {
      console.log = log
      effects.push(...printed)
    }
  }
}
