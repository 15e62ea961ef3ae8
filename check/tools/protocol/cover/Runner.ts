/** Runs one instance of the implementation from start to stop, and judges each call against the graph. */
import { isError } from "../../../../src/wire/errors.ts"
import { Stopped } from "../finding/Budget.ts"
import type { Budget } from "../finding/Budget.ts"
import { labelText, stepOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import { Observation } from "../seen/index.ts"
import type { Seen } from "../seen/index.ts"
import { ProtocolError, valueOf } from "../values/index.ts"
import type { Coverage, CoverCounts } from "./Coverage.ts"
import type { Driver } from "./Driver.ts"

/** A call, and the states that the implementation may be in after it. The first of a run has the label -1. */
export interface Visit {
  readonly label: number
  readonly states: ReadonlyArray<number>
  readonly hasThrown: boolean
}

export interface Failure {
  /** The run before the call that failed. */
  readonly visits: ReadonlyArray<Visit>
  /** The call that failed, and the state in which it is explained. -1 if the instance starts wrongly. */
  readonly label: number
  readonly state: number
  readonly title: string
  readonly detail: ReadonlyArray<string>
  readonly isForbidden: boolean
}

/** The next call of a run, or `undefined` to end it. */
export type Chooser = (states: ReadonlyArray<number>) => number | undefined

type Result<T> = { readonly value: T } | { readonly error: unknown }

const isThenable = <T>(value: T | PromiseLike<T>): value is PromiseLike<T> =>
  typeof (value as Partial<PromiseLike<T>> | undefined)?.then === "function"

const errorText = (error: unknown): string =>
  typeof error === "object" && !isError(error) ? JSON.stringify(error) : String(error)

export interface Setting<Instance> {
  readonly driver: Driver<Instance>
  readonly coverage: Coverage
  readonly variables: ReadonlyArray<string>
  readonly budget: Budget
  readonly counts: CoverCounts
  readonly callTimeoutMs: number
}

export class Runner<Instance> {
  /** The variables of which `observe` has given a value. */
  readonly observed = new Set<string>()
  readonly #setting: Setting<Instance>
  #visits: Array<Visit> = []

  constructor(setting: Setting<Instance>) {
    this.#setting = setting
  }

  async run(init: number, choose: Chooser): Promise<Failure | undefined> {
    this.#setting.counts.runs++
    this.#visits = [{ label: -1, states: [init], hasThrown: false }]
    const it = await this.#start(init)
    // The first thing that goes wrong is reported: an instance that has failed may also fail to stop.
    const failure = await this.#drive(it, init, choose).catch(async (error: unknown) => {
      await this.#stop(it).catch(() => {})
      throw error
    })
    await this.#stop(it).catch((error: unknown) => {
      if (failure === undefined) throw error
    })
    return failure
  }

  /** One path of the graph through these visits that ends in `last`. */
  behaviour(visits: ReadonlyArray<Visit>, last: number): Array<Step> {
    const steps: Array<Step> = []
    let state = last
    for (let k = visits.length - 1; k >= 0; k--) {
      const { hasThrown, label } = visits[k]!
      steps.push(stepOf(label, valueOf(state) as object))
      state = visits[k - 1]?.states.find((from) => this.#targets(from, label, hasThrown).includes(state)) ?? state
    }
    return steps.reverse()
  }

  async #drive(it: Instance, init: number, choose: Chooser): Promise<Failure | undefined> {
    const { budget, counts, coverage, driver } = this.#setting
    const visits = this.#visits
    const failure = (state: number, label: number, title: string, detail: ReadonlyArray<string>): Failure => ({
      visits,
      label,
      state,
      title,
      detail,
      isForbidden: label >= 0 && !coverage.outcomes(state, label)
    })
    const first = await this.#observe(it, "start")
    if (!first.fits(init)) {
      return failure(init, -1, "the code starts in another state", first.nearest([init], (state) => state, "code")[1])
    }
    for (let states: ReadonlyArray<number> = [init];;) {
      await budget.pause()
      const label = choose(states)
      if (label === undefined) return undefined
      const call = labelText(label)
      const [action, ...args] = valueOf(label) as [string, ...Array<never>]
      counts.calls++
      // The implementation gets copies, which it may keep and change.
      const result = await this.#attempt(call, () => driver.actions[action]!(it, ...args.map(copy)))
      const hasThrown = "error" in result
      const ways = states.flatMap((from) => this.#targets(from, label, hasThrown).map((to) => ({ from, to })))
      if (hasThrown && ways.length === 0) {
        const title = `${call} throws, and the specification allows it`
        return failure(states[0]!, label, title, [`  ${errorText(result.error)}`])
      }
      const seen = await this.#observe(it, call)
      const after = [...new Set(ways.map(({ to }) => to))].filter((to) => seen.fits(to))
      if (after.length === 0) {
        const [{ from }, lines] = seen.nearest(ways, ({ to }) => to, "code")
        const title = coverage.outcomes(from, label)
          ? `${call} leads to another state in the code`
          : hasThrown
          ? `the code refuses ${call}, but changes its state`
          : `the code takes ${call}, and the specification cannot`
        return failure(from, label, title, lines)
      }
      coverage.record(states, label, after, hasThrown)
      if (!states.every((from) => seen.fits(from))) coverage.recordChange(label)
      states = after.sort((a, b) => a - b)
      visits.push({ label, states, hasThrown })
    }
  }

  /** A forbidden call leaves the state as it is, and only a forbidden call may throw. */
  #targets(state: number, label: number, hasThrown: boolean): ReadonlyArray<number> {
    const outcomes = this.#setting.coverage.outcomes(state, label)
    return outcomes === undefined ? [state] : hasThrown ? [] : outcomes.map(({ to }) => to)
  }

  async #start(init: number): Promise<Instance> {
    const { driver } = this.#setting
    let starting: Instance | PromiseLike<Instance> | undefined
    try {
      return await this.#require("start", () => starting = driver.start(copy(valueOf(init) as never)))
    } catch (error) {
      // An instance that arrives too late is stopped all the same.
      if (isThenable(starting)) Promise.resolve(starting).then((it) => driver.stop?.(it as Instance)).catch(() => {})
      throw error
    }
  }

  /** It is awaited also after the signal or the time limit. */
  async #stop(it: Instance): Promise<void> {
    await this.#require("stop", () => this.#setting.driver.stop?.(it), false)
  }

  async #observe(it: Instance, after: string): Promise<Observation> {
    const { driver, variables } = this.#setting
    const seen: Seen = await this.#require(`observe after ${after}`, () => driver.observe(it))
    if (typeof seen !== "object" || seen === null || Array.isArray(seen) || Object.keys(seen).length === 0) {
      const expected = `an object with some of ${variables.join(", ")}`
      throw new ProtocolError(`observe after ${after} observes nothing: expected ${expected}`)
    }
    const observation = new Observation(seen, variables, "observe")
    for (const { value, variable } of observation.fields) if (value !== undefined) this.observed.add(variable)
    return observation
  }

  /** Calls a function of the driver without which nothing can be judged. */
  async #require<T>(what: string, call: () => T | PromiseLike<T>, isLimited = true): Promise<T> {
    const result = await this.#attempt(what, call, isLimited)
    if ("error" in result) throw this.#undecided(`${what} throws`, [`  ${errorText(result.error)}`])
    return result.value
  }

  async #attempt<T>(what: string, call: () => T | PromiseLike<T>, isLimited = true): Promise<Result<T>> {
    const { budget, callTimeoutMs } = this.#setting
    let pending: T | PromiseLike<T>
    try {
      pending = call()
    } catch (error) {
      return { error }
    }
    if (!isThenable(pending)) return { value: pending }
    const { promise, reject, resolve } = Promise.withResolvers<Result<T>>()
    let result: Result<T> | undefined
    pending.then((value) => resolve(result = { value }), (error: unknown) => resolve(result = { error }))
    // Many promises are already settled, and a timer costs more than such a call.
    await Promise.resolve()
    if (result !== undefined) return result
    const hang = () => reject(this.#undecided(`${what} has not returned after ${callTimeoutMs / 1000} s`, []))
    const timer = callTimeoutMs < 2 ** 31 ? setTimeout(hang, callTimeoutMs) : undefined
    try {
      return await (isLimited ? budget.wait(promise) : promise)
    } finally {
      clearTimeout(timer)
    }
  }

  #undecided(title: string, detail: ReadonlyArray<string>): Stopped {
    const behaviour = this.behaviour(this.#visits, this.#visits.at(-1)!.states[0]!)
    return new Stopped({ verdict: "undecided", title, counts: { ...this.#setting.counts }, behaviour, detail })
  }
}

const copy = <T>(value: T): T => typeof value === "object" ? structuredClone(value) : value
