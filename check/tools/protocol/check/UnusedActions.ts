// The actions of the next-state relation through which no step has passed yet. TLC's own coverage slows its search,
// and does not see an action under a quantifier whose domain depends on the state.
import { stepOf } from "../finding/index.ts"
import type { Description, Edge } from "../spec/index.ts"
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"

/** The tokens around an operator that is applied as an action, and not as a value or a condition. */
const Before = /(?:^|\\ \/|\/ \\|\\lor|\\land|:|THEN|ELSE|IN|- >)(?: \()*$/
const After = /^(?:\) )*(?:$|\)$|\\ \/|\/ \\|\\lor|\\land|ELSE|\[ \])/

/** The position after the arguments, if any, that begin at `from`. */
function afterArguments(body: ReadonlyArray<string>, from: number): number {
  let k = from
  for (let depth = 0; k < body.length && (depth > 0 || (k === from && body[k] === "(")); k++) {
    depth += body[k] === "(" ? 1 : body[k] === ")" ? -1 : 0
  }
  return k
}

/** The names, such as `Send` or `Channel!Send`, that a formula applies as actions. */
function applied(formula: string): ReadonlyArray<string> {
  const body = formula.replace(/ (?:\([^()]*\) )?! /g, "!").replace(/\bIF .*? THEN\b/g, "THEN").split(" ")
  return body.filter((_, k) => {
    const end = afterArguments(body, k + 1)
    const [before, after] = [body.slice(Math.max(0, k - 8), k), body.slice(end, end + 8)]
    return Before.test(before.join(" ")) && After.test(after.join(" "))
  })
}

interface Action {
  /** As the root module would write it. */
  readonly name: string
  /** As its caller writes it: inside an instance, without the instance's name. */
  readonly operator: string
}

export class UnusedActions {
  readonly #model: Model
  readonly #actions: ReadonlySet<string>
  readonly #met = new Set<string>()
  /** The outermost ones: the parts of an action are looked for once a step has passed through it. */
  #unused: ReadonlyArray<Action> = []

  constructor(model: Model, { actions }: Description) {
    this.#model = model
    this.#actions = new Set(actions.map(({ name }) => name))
    for (const next of names(model, /^NEXT$/)) this.#open(next)
    for (const specification of names(model, /^SPECIFICATION$/)) this.#openRelation(specification, [])
  }

  get names(): ReadonlyArray<string> {
    return this.#unused.map(({ name }) => name)
  }

  get operators(): ReadonlyArray<string> {
    return this.#unused.map(({ operator }) => operator)
  }

  /** Takes steps that are named after `operators`. The result says whether that list has changed. */
  see(edges: ReadonlyArray<Edge>): boolean {
    const labels = [...new Set(edges.map(({ label }) => label))]
    const seen = new Set(labels.map((label) => stepOf(label, {}).action))
    const used = this.#unused.filter(({ operator }) => seen.has(operator))
    this.#unused = this.#unused.filter((action) => !used.includes(action))
    for (const { name } of used) this.#open(name)
    return used.length > 0
  }

  #formulas(name: string): ReadonlyArray<string> {
    return this.#model.definitions.bodies(name.replace(/.*!/, "")).map((body) => body.join(" "))
  }

  /** The actions that a formula in the definition `within` applies. */
  #actionsIn(formula: string, within: string): ReadonlyArray<Action> {
    return applied(formula).map((operator) => ({ name: within.replace(/\w+$/, "") + operator, operator }))
      .filter(({ name }) => this.#actions.has(name))
  }

  #open(action: string): void {
    // The definitions of one name in several modules cannot be told apart.
    const [formula = "", ...others] = this.#formulas(action)
    if (others.length === 0) this.#add(this.#actionsIn(formula, action))
  }

  #add(actions: ReadonlyArray<Action>): void {
    for (const action of actions) {
      if (!this.#met.has(action.name)) this.#unused = [...this.#unused, action]
      this.#met.add(action.name)
    }
  }

  /**
   * Finds `[][Next]_vars` in a specification, or in the definitions that it conjoins. `path` has the formulas that lead
   * here: in `Spec == Part!Spec`, the name stands for that formula again.
   */
  #openRelation(name: string, path: ReadonlyArray<string>): void {
    for (const formula of this.#formulas(name).filter((text) => !path.includes(text))) {
      const relation = /\[ \] \[ (.*?) \] _/.exec(formula)?.[1]
      if (relation === undefined) {
        for (const part of applied(formula)) this.#openRelation(name.replace(/\w+$/, "") + part, [...path, formula])
      } else if (/^\w+(?: ! \w+)*$/.test(relation)) {
        for (const next of this.#actionsIn(relation, name)) this.#open(next.name)
      } else this.#add(this.#actionsIn(relation, name))
    }
  }
}
