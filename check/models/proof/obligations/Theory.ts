/** A set of TLA+ modules with their hints, in which formulas are evaluated and claims become obligations. */
import type { Term } from "../logic/index.ts"
import { asFormula, Evaluator, once } from "../symbolic/index.ts"
import type { Scope, Value } from "../symbolic/index.ts"
import { Modules, parseExpression } from "../tla/index.ts"
import { constantsOf } from "./constants.ts"
import { Hints } from "./Hints.ts"
import { proofModules, textsOf } from "./modules.ts"
import type { Facts, Obligation, Source, Sources } from "./Obligation.ts"
import { split } from "./split.ts"
import { anyState } from "./unknowns.ts"

/** What a caller asks for. */
export interface Request {
  readonly sources: Sources
  readonly source: Source
  /** Whether to translate the claim with this topic. */
  readonly wanted: (topic: string) => boolean
  /** Collects the definitions of src/shards that the translation reads. */
  readonly read?: Set<string>
}

/** The values of the free names of a formula. A function is called on first use. */
export type Values = Readonly<Record<string, Value | (() => Value)>>

/** TLA+ text, or a term. */
export type Formula = string | Term | (() => Term)

export interface Claim {
  readonly facts: Facts
  readonly values?: Values
  readonly given?: readonly Formula[]
  readonly goal: Formula
  /** How many levels of definitions to split the goal into. By default it stays whole. */
  readonly depth?: number
  /** "both" by default. A claim about a rule names the source of the rule. */
  readonly source?: Obligation["source"]
}

/** The abstract state that facts refer to. It is called A in every formula. */
export const A: Value = anyState("A")

export const scopeOf = (values: Values): Scope =>
  Object.fromEntries(
    Object.entries({ A, ...values }).map(([name, x]) => [name, typeof x === "function" ? once(x) : () => x])
  )

/** Goals are split at the definitions of the proof, except for those that only abbreviate or arrange others. */
const labelsPart = (name: string, file: string): boolean =>
  file === "spec/proof/Logs.tla" ? name === "Quorum" : file.startsWith("spec/proof/") && name !== "Explained"

export class Theory {
  readonly request: Request
  readonly modules: Modules
  readonly evaluator: Evaluator
  readonly hints: Hints
  /** The state that facts refer to. */
  readonly state: Value

  /**
   * Loads spec/proof/`root`.tla and the modules that it extends. Each of those in spec/proof has a file of hints.
   * `given` supplies further constants, and replaces definitions.
   */
  constructor(request: Request, root: string, given: Scope = {}, state: Value = A) {
    const texts = textsOf(request.sources, root, [...proofModules, root])
    const hintFiles = Object.keys(texts).filter((path) => path.startsWith("spec/proof/"))
      .map((path) => path.replace(/\.tla$/, ".hints"))
    this.request = request
    this.state = state
    this.hints = new Hints(Object.fromEntries(hintFiles.map((path) => [path, request.sources.read(path)])))
    this.modules = new Modules(texts)
    this.evaluator = new Evaluator(this.modules, {}, (name) => labelsPart(name, this.modules.placeOf(name)?.file ?? ""))
    Object.assign(this.evaluator.given, constantsOf(this.evaluator), given)
  }

  value(text: string, values: Values = {}): Value {
    return this.evaluator.value(parseExpression(text), scopeOf(values))
  }

  formula(formula: Formula, values: Values = {}): Term {
    if (typeof formula === "string") return asFormula(this.value(formula, values))
    return typeof formula === "function" ? formula() : formula
  }

  /** The obligations that together prove a claim. Each slice includes the facts that the topic names. */
  claim(topic: string, { depth = 0, facts, given = [], goal, source = "both", values }: Claim): Obligation[] {
    if (!this.request.wanted(topic)) return []
    const words = topic.split(" ")
    const assumptions = given.map((formula) => this.formula(formula, values))
    const whole = this.formula(goal, values)
    return (depth === 0 ? [[[], whole] as const] : split(whole, depth)).map(([path, part]) => {
      const name = [topic, ...path].join(" / ")
      const hinted = this.hints.slicesFor(name).flatMap((hint) => this.hints.factsIn(hint))
      const slice = [...new Set([...hinted, ...words])].filter((fact) => facts.has(fact))
      return { name, group: words[0]!, source, facts, slice, given: assumptions, goal: part }
    })
  }
}
