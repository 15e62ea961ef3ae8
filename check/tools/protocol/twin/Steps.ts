/** The steps of one action, as lists of integers. */
import { absent, Ints, PairMap } from "../../explorer/Tables.ts"
import { numberOf, valueOf } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { Rows, spread } from "../values/Rows.ts"
import { combinations } from "./Caller.ts"
import type { Caller } from "./Caller.ts"
import { callsOf } from "./callsOf.ts"
import type { Calls } from "./callsOf.ts"
import type { Plain } from "./Plain.ts"
import { listOf } from "./Protocol.ts"
import { Pure } from "./Pure.ts"
import type { States } from "./States.ts"

type List = ReadonlyArray<unknown>

export class Steps<S extends object> {
  /** A row has, for each step: its label, the number of changed variables, and the place and value of each. */
  lists = new Rows()
  private readonly pure: Pure<S>
  private readonly states: States<S>
  private readonly caller: Caller<S>
  private readonly calls: Calls<S>
  /** The domains in the current state, and the index of the current argument in each. */
  private readonly domains: Array<List>
  private readonly indices: Int32Array
  /** False while the domains are being evaluated. */
  private hasArguments = false
  private state = -1
  private isApart = false
  private readonly list = new Ints()
  /** A tree of the calls that have been enabled: from a node and an argument to a node. A leaf has a label. */
  private readonly branches = new PairMap()
  private readonly labels: Array<number> = [absent]

  constructor(plain: Plain<S>, caller: Caller<S>) {
    const { domains, name, step } = caller
    const users = [step, ...domains.filter((domain) => typeof domain === "function")]
    this.states = plain.states
    this.caller = caller
    this.calls = callsOf(step, domains.length)
    this.domains = (caller.fixed ?? domains).map((domain) => typeof domain === "function" ? [] : this.frozen(domain))
    this.indices = new Int32Array(domains.length)
    this.pure = new Pure(plain.states, {
      name: `action ${name}`,
      evaluate: (state, object, _, isApart) => this.evaluate(object, state, isApart),
      call: (object) => combinations(caller.domainsIn(object)).forEach((args) => step(object, ...args)),
      readsByName: (position) => position === 0 && users.every((user) => plain.readsByName(user, 0)),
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

  /** A part of the state keeps its identity. */
  private frozen(domain: unknown): List {
    const args = listOf(domain)
    if (isNumbered(domain) && !(domain instanceof Map)) return args
    const name = `an argument of ${this.caller.name}`
    return args.map((arg) => isNumbered(arg) ? arg : valueOf(numberOf(arg, -1, name)))
  }

  private currentLabel(): number {
    const args = this.hasArguments ? this.domains.map((domain, k) => domain[this.indices[k]!]) : []
    return numberOf([this.caller.name, ...args])
  }

  /** The label of the current call, which is enabled. The first call that enables a label is audited. */
  private enabledLabel(): number {
    const { branches, caller, domains, indices, labels } = this
    let node = 0
    for (let k = 0; k < domains.length; k++) {
      const index = indices[k]!
      const arg = spread(typeof caller.domains[k] === "function" ? numberOf(domains[k]![index]) : index)
      let next = branches.get(node, arg)
      if (next === absent) branches.set(node, arg, next = labels.push(absent) - 1)
      node = next
    }
    if (labels[node] !== absent) return labels[node]!
    this.pure.isNew = true
    return labels[node] = this.currentLabel()
  }

  private evaluate(object: S, state: number, isApart: boolean): number {
    const { caller, domains, list } = this
    list.length = 0
    this.state = state
    this.isApart = isApart
    this.hasArguments = false
    for (let k = 0; k < domains.length; k++) {
      const domain = caller.domains[k]!
      if (typeof domain === "function") domains[k] = this.frozen(domain(object))
    }
    this.hasArguments = true
    this.calls(object, domains, this.indices, this.take)
    return this.lists.add(list.items, 0, list.length)
  }

  private readonly take = (outcome: unknown): void => {
    if (!Array.isArray(outcome)) this.append(outcome)
    else for (const change of outcome) this.append(change)
  }

  private append(change: unknown): void {
    if (!this.caller.isChange(change)) return
    const { list, state, states } = this
    list.push(this.enabledLabel())
    const count = list.length
    list.push(0)
    for (const name in change) {
      if (!Object.prototype.hasOwnProperty.call(change, name)) continue
      const place = states.places.get(name)
      if (place === undefined) throw states.unknown(name)
      const copy = this.isApart ? states.latestCopy(place) : undefined
      list.push(place)
      list.push(numberOf(change[name], states.part(state, place), name, copy))
      list.items[count]!++
    }
  }
}
