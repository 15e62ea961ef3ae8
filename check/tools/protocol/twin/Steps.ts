/** The steps of one action, as lists of integers. */
import { Ints } from "../../explorer/Tables.ts"
import { numberOf, valueOf } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { Rows } from "../values/Rows.ts"
import { combinations, forEachCombination } from "./Caller.ts"
import type { Caller } from "./Caller.ts"
import { Pure } from "./Pure.ts"
import type { States } from "./States.ts"

type List = ReadonlyArray<unknown>

/** The arguments of one call. */
interface Choice {
  readonly args: List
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
  /** The arguments of the current call, and its label, or -1 if that has not been needed yet. */
  private args: List = []
  private label = -1

  constructor(states: States<S>, caller: Caller<S>) {
    const { fixed, name, step } = caller
    this.states = states
    this.caller = caller
    this.fixed = fixed && combinations(this.frozen(fixed)).map((args) => ({ args, label: numberOf([name, ...args]) }))
    this.pure = new Pure(states, {
      name: `action ${name}`,
      evaluate: (state, object) => this.evaluate(object, state),
      call: (object) => combinations(caller.domainsIn(object)).forEach((args) => step(object, ...args)),
      label: () => this.currentLabel(),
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

  private frozen(domains: ReadonlyArray<List>): ReadonlyArray<List> {
    const name = `an argument of ${this.caller.name}`
    // A part of the state keeps its identity.
    return domains.map((domain) => domain.map((arg) => isNumbered(arg) ? arg : valueOf(numberOf(arg, -1, name))))
  }

  private currentLabel(): number {
    return this.label < 0 ? this.label = numberOf([this.caller.name, ...this.args]) : this.label
  }

  private evaluate(object: S, state: number): number {
    const { caller, fixed, list } = this
    list.length = 0
    if (fixed === undefined) {
      this.args = []
      this.label = -1
      forEachCombination(this.frozen(caller.domainsIn(object)), (args) => this.call(object, state, args, -1))
    } else {
      for (const { args, label } of fixed) this.call(object, state, args, label)
    }
    return this.lists.add(list.items, 0, list.length)
  }

  private call(object: S, state: number, args: List, label: number): void {
    const { step } = this.caller
    this.args = args
    this.label = label
    const outcome = args.length === 1
      ? step(object, args[0])
      : args.length === 2
      ? step(object, args[0], args[1])
      : step(object, ...args)
    if (outcome === false) return
    if (!Array.isArray(outcome)) this.append(outcome, state)
    else for (const change of outcome) this.append(change, state)
  }

  private append(change: unknown, state: number): void {
    if (change === false || !this.caller.isChange(change)) return
    const { list, states } = this
    const label = this.currentLabel()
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
