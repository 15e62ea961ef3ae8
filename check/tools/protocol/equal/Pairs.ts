/**
 * The queue of the breadth-first search: pairs of a module's state and a state of the code that look the same.
 *
 * Under SYMMETRY or VIEW, TLC explores one state of each class. That suffices only if the code treats all members of a
 * class alike, so the search also explores other members, as many as an allowance permits.
 */
import type { Edge } from "../spec/index.ts"

export interface Pair {
  readonly spec: number
  /** The number of the class under SYMMETRY or VIEW, or else 0. */
  readonly sameAs: number
  readonly code: number
  readonly parent: Pair | undefined
  readonly label: number
  readonly depth: number
  /**
   * - first: the state, or the member of its class, that TLC explores and counts.
   * - further: another state of the code for it, which the verdict depends on.
   * - member: a state that TLC skips. It is compared within the allowance.
   */
  readonly role: "first" | "further" | "member"
}

type Target = Pick<Edge, "label" | "sameAs" | "to">

/** Small models are compared in full. In large ones, other members add a quarter to the work. */
const allowance = (classes: number): number => 5000 + classes / 4

export class Pairs {
  readonly queue: Array<Pair> = []
  /** How many pairs have each role. */
  readonly count = { first: 0, further: 0, member: 0 }
  hasSkippedMembers = false
  readonly #firsts = new Map<number, Pair>()
  /** By the two states. */
  readonly #others = new Map<string, Pair["role"]>()
  /** The class and the code's state of each further pair. */
  readonly #furthers = new Set<string>()
  readonly #mustCompare: (code: number, first: number) => boolean

  /** `mustCompare`: whether a state of the code needs its own comparison, given the first one of its class. */
  constructor(mustCompare: (code: number, first: number) => boolean) {
    this.#mustCompare = mustCompare
  }

  firstOf({ sameAs, spec }: Pair): Pair | undefined {
    return this.#firsts.get(sameAs || spec)
  }

  meet({ label, sameAs, to }: Target, code: number, parent: Pair | undefined): void {
    const key = sameAs || to
    const first = this.#firsts.get(key)
    if (first?.code === code && first.spec === to) return
    const role = parent?.role === "member"
      ? "member"
      : first === undefined
      ? "first"
      : code !== first.code && !this.#furthers.has(`${key} ${code}`) && this.#mustCompare(code, first.code)
      ? "further"
      : "member"
    if (role !== "first" && !this.#admits(`${to} ${code}`, role)) return
    if (role === "further") this.#furthers.add(`${key} ${code}`)
    const pair = { spec: to, sameAs, code, parent, label, depth: (parent?.depth ?? 0) + 1, role } as const
    if (role === "first") this.#firsts.set(key, pair)
    this.count[role]++
    this.queue.push(pair)
  }

  #admits(key: string, role: "further" | "member"): boolean {
    const known = this.#others.get(key)
    if (known === role || known === "further") return false
    if (role === "member" && this.count.member >= allowance(this.count.first)) {
      this.hasSkippedMembers = true
      return false
    }
    this.#others.set(key, role)
    return true
  }
}
