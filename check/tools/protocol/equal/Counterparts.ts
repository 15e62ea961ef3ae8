/** Compares the twin's `always` and `everyStep` with the module's definitions of the same names. */
import { amount } from "../../pages/text.ts"
import { didYouMean } from "../../support/fields.ts"
import { changeText } from "../finding/index.ts"
import type { Description, Edge, Spec, Subject } from "../spec/index.ts"
import { Thrown } from "../twin/index.ts"
import type { Check, Protocol, NumberedTwin } from "../twin/index.ts"
import { changes, show, valueOf } from "../values/index.ts"
import type { Explanation } from "./explain.ts"
import type { Move } from "./Matcher.ts"
import { listed } from "./notes.ts"
import { acceptedOf, subjectOf } from "./weakness.ts"
import type { Probe } from "./weakness.ts"

export interface Disagreement extends Explanation {
  readonly move: Move
}

interface Counterpart<S> {
  readonly name: string
  readonly kind: "state" | "step"
  readonly own: (state: S, after: S) => boolean
  readonly check: Check
  /** Whether the configuration names it. Another definition need not make sense beyond the constraint. */
  readonly isConfigured: boolean
  /** The search ends where the module's predicate is false, so TLC need not be asked again. */
  readonly isChecked: boolean
  /** Whether TLC has failed to evaluate the module's predicate somewhere. */
  hasGaps: boolean
  /** Whether the module's predicate was false in a reachable state or step. */
  isViolated: boolean
}

export class Counterparts<S extends object> {
  readonly #spec: Spec
  readonly #all: Array<Counterpart<S>> = []
  readonly #unmatched: Array<string> = []
  /** For each state of the twin, the module's state with which its invariants were last compared. */
  readonly #compared: Array<number> = []
  #moves: Array<Move> = []

  constructor(spec: Spec) {
    this.#spec = spec
  }

  get isEmpty(): boolean {
    return this.#all.length === 0
  }

  /** `properties`: whether the search checks the configuration's properties. */
  async find(protocol: Protocol<S>, twin: NumberedTwin<S>, module: Description, properties: boolean): Promise<void> {
    const { invariants, stepProperties } = module
    const tables = [["state", protocol.always, invariants], ["step", protocol.everyStep, stepProperties]] as const
    for (const [kind, table, configured] of tables) {
      for (const [name, own] of Object.entries(table ?? {})) {
        const isConfigured = configured.includes(name)
        const isChecked = properties && isConfigured
        if (isChecked || await this.#spec.judge?.(name, kind, []) !== undefined) {
          const check = twin.check(name, own, kind)
          this.#all.push({ name, kind, own, check, isConfigured, isChecked, hasGaps: false, isViolated: false })
        } else {
          const hint = didYouMean(name, configured.filter((other) => !Object.hasOwn(table!, other)))
          this.#unmatched.push(hint === "" ? name : `${name} (${hint.slice(2)})`)
        }
      }
    }
  }

  add(move: Move): void {
    if (!this.isEmpty) this.#moves.push(move)
  }

  /** The first disagreement among the moves that were added since the last call. */
  async compare(): Promise<Disagreement | undefined> {
    const moves = this.#moves
    this.#moves = []
    const states = moves.filter(({ code, edge }) => {
      const isNew = this.#compared[code] !== edge.to
      if (edge.inside) this.#compared[code] = edge.to
      return isNew
    })
    const steps = moves.filter(({ code, from }) => from !== undefined && from.code !== code)
    const found = await Promise.all(this.#all.map((one) => this.#first(one, one.kind === "state" ? states : steps)))
    return found.filter((one) => one !== undefined).sort((a, b) => moves.indexOf(a.move) - moves.indexOf(b.move))[0]
  }

  async #first(one: Counterpart<S>, all: ReadonlyArray<Move>): Promise<Disagreement | undefined> {
    const { isChecked, isConfigured, kind, name } = one
    const moves = isConfigured ? all : all.filter(({ edge }) => edge.inside)
    const subject = ({ edge, from }: Move): Subject => kind === "state" ? [edge.to] : [from!.spec, edge.to]
    const truths = isChecked || moves.length === 0 ? undefined : await this.#spec.judge!(name, kind, moves.map(subject))
    for (const [k, move] of moves.entries()) {
      const inSpec = isChecked || truths![k]
      if (inSpec === undefined) {
        one.hasGaps = true
        continue
      }
      one.isViolated ||= !inSpec
      try {
        const inCode = truthOf(one, move)
        if (inCode === inSpec) continue
        return { move, property: name, title: `${name} is ${inCode} in the twin, and ${inSpec} in ${this.#spec.name}` }
      } catch (error) {
        if (!(error instanceof Thrown)) throw error
        return { move, property: name, title: `the twin's ${name} throws`, detail: error.message.split("\n") }
      }
    }
    return undefined
  }

  /** A line for the finding of a violated property, if the twin's property of that name misses the violation. */
  missed(property: string, edge: Edge): ReadonlyArray<string> {
    const one = this.#all.find(({ name }) => name === property)
    const move = this.#moves.find((candidate) => candidate.edge === edge)
    if (one === undefined || move === undefined || (one.kind === "step" && move.from === undefined)) return []
    try {
      return truthOf(one, move) ? [`the twin's ${property} is true here, so explore misses this violation`] : []
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      return []
    }
  }

  /** After a search without a disagreement: what was compared, and the predicates that the probes show to be weaker. */
  async conclude(probes: ReadonlyArray<Probe<S>>): Promise<{ weaker: ReadonlyArray<string>; notes: Array<string> }> {
    const [weaker, notes]: [Array<string>, Array<string>] = [[], []]
    for (const { hasGaps, isViolated, kind, name, own } of this.#all) {
      const truths = await this.#spec.judge?.(name, kind, probes.map((probe) => subjectOf(probe, kind))) ?? []
      const { accepted, tried } = acceptedOf(
        probes.filter((_, k) => truths[k] === false),
        ({ after, before }) => kind === "state" ? own(after.state, undefined!) : own(before.state, after.state)
      )
      const where = `in every explored ${kind}${hasGaps ? " in which TLC can evaluate it" : ""}`
      const agreement = `the twin's ${name} agrees with the specification's ${where}`
      if (isViolated) notes.push(`${name} is false on both sides in a reachable ${kind} (explore shows the path)`)
      if (accepted.length > 0) weaker.push(name)
      notes.push(
        accepted.length > 0
          ? `${agreement}, but is weaker: only the twin's accepts ${witnessText(accepted, kind)}`
          : tried > 0
          ? `${agreement}, and both are false in ${amount(tried, `altered ${kind}`)}`
          : `${agreement}; no altered ${kind} made both false, so it may be weaker`
      )
    }
    const heading = "the twin's properties without a counterpart are not checked (explore checks them)"
    return { weaker, notes: [...notes, ...listed(heading, this.#unmatched)] }
  }
}

const truthOf = <S>({ check, kind }: Counterpart<S>, { code, from }: Move): boolean =>
  kind === "state" ? check.holds(code) : check.holds(from!.code, code)

/** The shortest of the probes' texts, in the module's terms. */
const witnessText = <S>(probes: ReadonlyArray<Probe<S>>, kind: "state" | "step"): string =>
  probes.map(({ after, before }) => {
    const [from, to] = [valueOf(before.spec), valueOf(after.spec)]
    return kind === "state" ? `the state ${show(to)}` : `the step ${changes(from, to).map(changeText).join(", ")}`
  }).reduce((a, b) => b.length < a.length ? b : a)
