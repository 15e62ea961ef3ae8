/** What the user gives to `cover`: the adapter between a specification and an implementation, and the options. */
import { didYouMean, givenNames, kinds, misspeltField } from "../../support/fields.ts"
import type { Limits } from "../finding/index.ts"
import type { Seen } from "../seen/index.ts"
import { ProtocolError, show } from "../values/index.ts"

/**
 * Each function may return a promise. Arguments and initial states are values of the specification, which TypeScript
 * knows nothing about: annotate them, as in `Acquire: (it, client: string) => it.acquire(client)`.
 */
export interface Driver<Instance> {
  /** Creates a new instance in this initial state of the specification. */
  readonly start: (state: never) => Instance | PromiseLike<Instance>
  /** One call for each action of the specification. */
  readonly actions: Readonly<Record<string, (it: Instance, ...args: Array<never>) => unknown>>
  /** Reads the instance's state, or a part of it, in the terms of the specification. */
  readonly observe: (it: Instance) => Seen | PromiseLike<Seen>
  /** Called once for each instance, also after a failure. */
  readonly stop?: (it: Instance) => unknown
  /**
   * Actions that are also called where the specification forbids them. There they may throw, but change nothing. If an
   * action has a guard, a pass needs this list, which may be empty.
   */
  readonly refuses?: ReadonlyArray<string>
  /** Actions with several outcomes in the specification, of which the implementation need not show all. */
  readonly chooses?: ReadonlyArray<string>
}

/** `maxStates` is 200,000 by default. */
export interface CoverOptions extends Limits {
  /** The time after which a function of the driver counts as hanging (default 10,000). */
  readonly callTimeoutMs?: number | undefined
}

export const driverFields = {
  start: kinds.function,
  actions: kinds.object,
  observe: kinds.function,
  stop: kinds.function,
  refuses: kinds.strings,
  chooses: kinds.strings
}

/** Drivers come from files that no compiler has checked. A driver may have fields of its own, which a note lists. */
export const validate = <Instance>(driver: Driver<Instance>): ReadonlyArray<string> => {
  const bad = (reason: string) => new ProtocolError(`the driver's ${reason}`)
  if (typeof driver?.actions !== "object" || driver.actions === null) {
    throw new ProtocolError("expected a driver: an object with start, actions and observe")
  }
  const misspelt = misspeltField("driver's field", driver, driverFields)
  if (misspelt !== undefined) throw new ProtocolError(misspelt)
  const { actions, observe, start, stop = () => {} } = driver
  for (const [name, call] of [...Object.entries({ start, observe, stop }), ...Object.entries(actions)]) {
    if (typeof call !== "function") throw bad(`${name} is not a function`)
  }
  for (const list of ["refuses", "chooses"] as const) {
    const names = driver[list] ?? []
    if (!Array.isArray(names)) throw bad(`${list} is not an array of action names`)
    const unknown = names.find((name) => !Object.hasOwn(actions, name))
    if (unknown === undefined) continue
    const hint = didYouMean(String(unknown), Object.keys(actions))
    throw bad(`${list} names ${show(unknown)}, which is not among its actions${hint}`)
  }
  const own = givenNames(driver).filter((name) => !Object.hasOwn(driverFields, name))
  return own.length === 0 ? [] : [`fields of the driver that cover does not read: ${own.join(", ")}`]
}
