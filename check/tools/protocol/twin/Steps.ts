/** The steps of one action, as lists of integers. */
import { Ints } from "../../explorer/Tables.ts"
import { numberOf, valueOf } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { Rows } from "../values/Rows.ts"
import { combinations } from "./Caller.ts"
import type { Caller } from "./Caller.ts"
import { Pure } from "./Pure.ts"
import type { States } from "./States.ts"

/** The arguments of one call. */
interface Choice {
  readonly args: ReadonlyArray<unknown>
  readonly label: number
}

export class Steps<S extends object> {
  /** A row has, for each step: its label, the number of changed variables, and the place and value of each. */
  lists = new Rows()
  private readonly pure: Pure<S>
  private readonly states: States<S>
  private readonly caller: Caller<S>
  /** The choices, if no domain depends on the state. */
  private readonly fixed: ReadonlyArray<Choice> | undefined
  private readonly list = new Ints()
  /** The labels that have been enabled. The first call that enables a label is audited. */
  private readonly enabled = new Set<number>()
  private label = -1

  constructor(states: States<S>, caller: Caller<S>) {
    const { fixed, name, step } = caller
    this.states = states
    this.caller = caller
    this.fixed = fixed && this.choices(fixed)
    this.pure = new Pure(states, {
      name: `action ${name}`,
      evaluate: (state, object) => this.evaluate(object, state),
      call: (object) => combinations(caller.domainsIn(object)).forEach((args) => step(object, ...args)),
      label: () => this.label < 0 ? numberOf([name]) : this.label,
      outline: (row) => this.lists.start(row + 1) - this.lists.start(row)
    })
  }

  /** The row of `lists` that has a state's steps. */
  at(state: number): number {
    // Without a memo, nothing refers to earlier rows.
    if (this.lists.count > 1000 && !this.pure.remembers) this.lists = new Rows()
    return this.pure.at(state)
  }

  recheck(state: number): void {
    this.pure.recheck(state, -1)
  }

  private choices(domains: ReadonlyArray<ReadonlyArray<unknown>>): ReadonlyArray<Choice> {
    const { name } = this.caller
    // A part of the state keeps its identity.
    const frozen = (arg: unknown): unknown =>
      isNumbered(arg) ? arg : valueOf(numberOf(arg, -1, `an argument of ${name}`))
    return combinations(domains.map((domain) => domain.map(frozen)))
      .map((args) => ({ args, label: numberOf([name, ...args]) }))
  }

  private evaluate(object: S, state: number): number {
    const { caller, caller: { step }, list } = this
    list.length = 0
    this.label = -1
    for (const { args, label } of this.fixed ?? this.choices(caller.domainsIn(object))) {
      this.label = label
      const outcome = args.length === 1 ? step(object, args[0]) : step(object, ...args)
      if (!Array.isArray(outcome)) this.append(outcome, state)
      else for (const change of outcome) this.append(change, state)
    }
    return this.lists.add(list.items, 0, list.length)
  }

  private append(change: unknown, state: number): void {
    if (change === false || !this.caller.isChange(change)) return
    const { label, list, states } = this
    if (!this.enabled.has(label)) {
      this.enabled.add(label)
      this.pure.isNew = true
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
