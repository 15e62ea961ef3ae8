// A SAT solver with conflict-driven clause learning (Marques-Silva & Sakallah 1999). The caller supplies the theory
// that interprets the literals: it assumes them one by one, until they conflict or no decision is left.

import type { Deadline } from "../history/Deadline.ts"

/** Variable `v` has two literals, one the contrary of the other: 2v and 2v + 1. */
export type Literal = number

export const contraryOf = (literal: Literal): Literal => literal ^ 1
const variableOf = (literal: Literal): number => literal >> 1

/** Literals that cannot all hold. */
export interface Conflict {
  readonly literals: ReadonlyArray<Literal>
}

export interface Meaning<C extends Conflict> {
  /** The literal holds from here on; or the result is a conflict that includes the literal. */
  readonly assume: (literal: Literal) => C | undefined
  /** Only the first ones still hold. */
  readonly keep: (count: number) => void
  /** What should be tried next; `undefined`: all is well as it is. */
  readonly next: () => Literal | undefined
}

/** The result is "ok", or an unsatisfiable core: conflicts that no assignment avoids together. */
export const satisfy = <C extends Conflict>(
  meaning: Meaning<C>,
  patience: Deadline,
  budget = { steps: Infinity }
): "ok" | "unknown" | ReadonlyArray<C> => {
  const search = new Search(meaning)
  while (budget.steps-- > 0) {
    patience.look()
    const conflict = search.propagate()
    if (conflict !== undefined) {
      if (!search.learn(conflict)) return search.core(conflict)
      continue
    }
    const literal = meaning.next()
    if (literal === undefined) return "ok"
    search.decide(literal)
  }
  return "unknown"
}

/** One of its literals must hold. The first two are watched: while none of them is false, nothing follows. */
type Clause = Array<Literal>

class Search<C extends Conflict> {
  readonly #meaning: Meaning<C>
  /** The origin of each clause: a conflict, or the clauses that it was resolved from. */
  readonly #conflicts = new Map<Clause, C>()
  readonly #premises = new Map<Clause, ReadonlyArray<Clause>>()
  /** Of each literal: does it hold? And the clauses that watch it. */
  readonly #holds = new Set<Literal>()
  readonly #watchers = new Map<Literal, Array<Clause>>()
  /** Of each variable that has a value: after how many decisions it got it, and the clause that it followed from. */
  readonly #levels = new Map<number, number>()
  readonly #reasons = new Map<number, Clause | undefined>()
  /** What holds, in order; so many of them have been assumed; and where each decision was. */
  readonly #trail: Array<Literal> = []
  #assumed = 0
  readonly #decisions: Array<number> = []

  constructor(meaning: Meaning<C>) {
    this.#meaning = meaning
  }

  decide(literal: Literal) {
    this.#decisions.push(this.#trail.length)
    this.#set(literal, undefined)
  }

  /** Draws all conclusions. Answers a clause that is false, if there is one. */
  propagate(): Clause | undefined {
    while (this.#assumed < this.#trail.length) {
      const literal = this.#trail[this.#assumed]!
      const together = this.#meaning.assume(literal)
      if (together !== undefined) {
        const clause = together.literals.map(contraryOf)
        this.#conflicts.set(clause, together)
        return clause
      }
      this.#assumed++
      const conflict = this.#follow(contraryOf(literal))
      if (conflict !== undefined) return conflict
    }
    return undefined
  }

  /** What follows from a literal that is false. */
  #follow(wrong: Literal): Clause | undefined {
    const watchers = this.#watchers.get(wrong) ?? []
    let kept = 0
    for (let n = 0; n < watchers.length; n++) {
      const clause = watchers[n]!
      if (clause[0] === wrong) [clause[0], clause[1]] = [clause[1]!, wrong]
      const other = clause[0]!
      const next = this.#holds.has(other)
        ? -1
        : clause.findIndex((literal, at) => at > 1 && !this.#holds.has(contraryOf(literal)))
      if (next > 1) {
        clause[1] = clause[next]!
        clause[next] = wrong
        this.#watch(clause[1], clause)
        continue
      }
      watchers[kept++] = clause
      if (this.#holds.has(other)) continue
      if (this.#holds.has(contraryOf(other))) {
        while (++n < watchers.length) watchers[kept++] = watchers[n]!
        watchers.length = kept
        return clause
      }
      this.#set(other, clause)
    }
    watchers.length = kept
    return undefined
  }

  /**
   * Learns from a clause that is false which one would have told earlier, and goes back to where it tells. False: nothing was
   * decided, so there is no way.
   */
  learn(conflict: Clause): boolean {
    const level = this.#decisions.length
    if (level === 0) return false
    const seen = new Set<number>()
    const learnt: Clause = [0]
    const premises: Array<Clause> = []
    this.#premises.set(learnt, premises)
    let open = 0
    let at = this.#trail.length
    let clause: Clause | undefined = conflict
    let last: Literal
    do {
      premises.push(clause!)
      for (const literal of clause!) {
        const variable = variableOf(literal)
        if (this.#levels.get(variable) === 0 || seen.has(variable)) continue
        seen.add(variable)
        if (this.#levels.get(variable) === level) open++
        else learnt.push(literal)
      }
      do last = this.#trail[--at]!
      while (!seen.has(variableOf(last)))
      clause = this.#reasons.get(variableOf(last))
    } while (--open > 0)
    learnt[0] = contraryOf(last)
    const levelOf = (literal: Literal) => this.#levels.get(variableOf(literal))!
    for (let n = 2; n < learnt.length; n++)
      if (levelOf(learnt[n]!) > levelOf(learnt[1]!)) [learnt[1], learnt[n]] = [learnt[n]!, learnt[1]!]
    this.#goBack(learnt.length === 1 ? 0 : levelOf(learnt[1]!))
    if (learnt.length > 1) { for (const literal of learnt.slice(0, 2)) this.#watch(literal, learnt) }
    this.#set(learnt[0], learnt)
    return true
  }

  /** The conflicts behind a clause that is false without any decision. */
  core(last: Clause): ReadonlyArray<C> {
    const used = new Set([last])
    for (const clause of used) {
      for (const premise of this.#premises.get(clause) ?? []) used.add(premise)
      for (const literal of clause) {
        if (this.#holds.has(contraryOf(literal))) used.add(this.#reasons.get(variableOf(literal))!)
      }
    }
    return [...used].flatMap((clause) => this.#conflicts.get(clause) ?? [])
  }

  #goBack(level: number) {
    const length = this.#decisions[level]!
    for (const literal of this.#trail.splice(length)) this.#holds.delete(literal)
    this.#decisions.length = level
    this.#assumed = Math.min(this.#assumed, length)
    this.#meaning.keep(this.#assumed)
  }

  #set(literal: Literal, reason: Clause | undefined) {
    this.#holds.add(literal)
    this.#levels.set(variableOf(literal), this.#decisions.length)
    this.#reasons.set(variableOf(literal), reason)
    this.#trail.push(literal)
  }

  #watch(literal: Literal, clause: Clause) {
    const watchers = this.#watchers.get(literal)
    if (watchers === undefined) this.#watchers.set(literal, [clause])
    else watchers.push(clause)
  }
}
