/** The steps of one action, as lists of integers. */
import { Ints } from "../../explorer/Tables.ts"
import { isRecord } from "../values/defect.ts"
import { numberOf, ProtocolError, show, valueOf } from "../values/index.ts"
import { Rows } from "../values/Rows.ts"
import { listOf } from "./Protocol.ts"
import type { Action, Each } from "./Protocol.ts"
import { Pure } from "./Pure.ts"
import type { States } from "./States.ts"

/** The arguments of one call. */
interface Choice {
  readonly args: ReadonlyArray<unknown>
  readonly label: number
}

const combinations = (domains: ReadonlyArray<ReadonlyArray<unknown>>): ReadonlyArray<ReadonlyArray<unknown>> =>
  domains.reduce<Array<Array<unknown>>>(
    (all, domain) => all.flatMap((args) => domain.map((arg) => [...args, arg])),
    [[]]
  )

export class Steps<S extends object> {
  /** A row has, for each step: its label, the number of changed variables, and the place and value of each. */
  lists = new Rows()
  private readonly pure: Pure<S>
  private readonly states: States<S>
  private readonly name: string
  private readonly domains: Each<S>["domains"]
  private readonly step: (state: S, ...args: ReadonlyArray<unknown>) => unknown
  /** The choices, if no domain depends on the state. */
  private readonly fixed: ReadonlyArray<Choice> | undefined
  private readonly list = new Ints()
  /** The labels that have been enabled. The first call that enables a label is audited. */
  private readonly enabled = new Set<number>()
  private label = -1

  constructor(states: States<S>, name: string, action: Action<S>) {
    const { domains, step } = typeof action === "function" ? { domains: [], step: action } : action
    this.states = states
    this.name = name
    this.domains = domains
    this.step = step as typeof this.step
    this.fixed = domains.some((domain) => typeof domain === "function") ? undefined : this.choices(domains.map(listOf))
    this.pure = new Pure(states, {
      name: `action ${name}`,
      evaluate: (state, object) => this.evaluate(object, state),
      call: (object) => combinations(this.domainsIn(object)).forEach((args) => this.step(object, ...args)),
      label: () => this.label < 0 ? numberOf([name]) : this.label
    })
  }

  get wasEnabled(): boolean {
    return this.enabled.size > 0
  }

  /** The row of `lists` that has a state's steps. */
  at(state: number): number {
    // Without a memo, nothing refers to earlier rows.
    if (this.lists.count > 1000 && !this.pure.remembers) this.lists = new Rows()
    return this.pure.at(state)
  }

  private domainsIn(object: S): ReadonlyArray<ReadonlyArray<unknown>> {
    return this.domains.map((domain) => listOf(typeof domain === "function" ? domain(object) : domain))
  }

  private choices(domains: ReadonlyArray<ReadonlyArray<unknown>>): ReadonlyArray<Choice> {
    const subject = `an argument of ${this.name}`
    const frozen = domains.map((domain) => domain.map((arg) => valueOf(numberOf(arg, -1, subject))))
    return combinations(frozen).map((args) => ({ args, label: numberOf([this.name, ...args]) }))
  }

  private evaluate(object: S, state: number): number {
    const { list, step } = this
    list.length = 0
    this.label = -1
    for (const { args, label } of this.fixed ?? this.choices(this.domainsIn(object))) {
      this.label = label
      const outcome = args.length === 1 ? step(object, args[0]) : step(object, ...args)
      if (!Array.isArray(outcome)) this.append(outcome, state)
      else for (const change of outcome) this.append(change, state)
    }
    return this.lists.add(list.items, 0, list.length)
  }

  private append(change: unknown, state: number): void {
    if (!change) return
    if (typeof change !== "object" || !isRecord(change)) throw notAnOutcome(change)
    const { label, list, states } = this
    if (!this.enabled.has(label)) {
      this.enabled.add(label)
      this.pure.suspect = true
    }
    const names = Object.keys(change)
    list.push(label)
    list.push(names.length)
    for (const name of names) {
      const place = states.places.get(name)
      if (place === undefined) throw states.unknown(name)
      list.push(place)
      list.push(numberOf(change[name], states.part(state, place), name))
    }
  }
}

/** Describes what a function of the user returned. The rejection of a promise is dropped: the promise is the error. */
export const describeResult = (result: unknown): string => {
  if (result instanceof Promise) {
    result.catch(() => {})
    return "a promise (the function must not be async)"
  }
  if (typeof result === "function") return "a function"
  return typeof result === "object" && result !== null ? `an instance of ${result.constructor?.name}` : show(result)
}

const notAnOutcome = (result: unknown): ProtocolError =>
  new ProtocolError(`the result is ${describeResult(result)}: return the changed variables, an array of such, or false`)
