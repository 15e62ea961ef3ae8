/** Matches the steps that leave one pair of states, and queues the pairs that they lead to. */
import type { Edge } from "../spec/index.ts"
import type { EqualOptions } from "./Comparison.ts"
import { Pairs } from "./Pairs.ts"
import type { Pair } from "./Pairs.ts"
import type { Projection } from "./Projection.ts"

export interface CodeStep {
  readonly label: number
  readonly to: number
}

/** The steps of both sides from a pair. Without a pair, they lead to the initial states. */
export interface Steps {
  readonly from: Pair | undefined
  readonly ofSpec: ReadonlyArray<Edge>
  readonly ofCode: ReadonlyArray<CodeStep>
}

/** A step that both sides take, or an initial state of both. `code` is the code's state after it. */
export interface Move {
  readonly from: Pair | undefined
  readonly edge: Pick<Edge, "inside" | "label" | "to">
  readonly code: number
}

export type Mismatch =
  | { readonly kind: "code"; readonly step: CodeStep }
  | { readonly kind: "specification"; readonly edge: Edge }
  | { readonly kind: "count"; readonly label: number; readonly inSpec: number; readonly inCode: number }
  | { readonly kind: "property"; readonly edge: Edge; readonly property: string }

/** What the notes report. The sets hold labels. */
export class Tally {
  readonly enabledInSpec = new Set<number>()
  readonly enabledInCode = new Set<number>()
  /** Of the module's steps that the code has matched. */
  readonly matched = new Set<number>()
  /** Of steps that change nothing visible, and that the other side lacks. */
  readonly silentInSpec = new Set<number>()
  readonly silentInCode = new Set<number>()
  specMoves = false
  /** Whether a step of the code has changed a compared variable. */
  codeMoves = false
  deadlocks = 0
}

const noEdges: ReadonlyArray<Edge> = []

export class Matcher<S extends object> {
  readonly pairs: Pairs
  readonly tally = new Tally()
  readonly #projection: Projection<S>
  readonly #refines: boolean
  readonly #exact: boolean
  readonly #onMove: ((move: Move) => void) | undefined

  constructor(
    projection: Projection<S>,
    { exact = false, refines = false }: EqualOptions<S>,
    onMove?: (move: Move) => void
  ) {
    this.#onMove = onMove
    this.#projection = projection
    this.#refines = refines
    this.#exact = exact
    // Code that only refines a symmetric module need not be symmetric.
    this.pairs = new Pairs((code, first) => refines || projection.ofCode(code) === projection.ofCode(first))
  }

  /** The first mismatch. A difference between the two sides comes before a violated property. */
  match({ from, ofCode, ofSpec }: Steps): Mismatch | undefined {
    const { pairs, tally } = this
    const projection = this.#projection
    const here = from === undefined ? undefined : projection.ofSpec(from.spec)
    const byName = from !== undefined && !this.#refines
    const byTarget = Map.groupBy(ofSpec, (edge) => projection.ofSpec(edge.to))
    /** For each of the module's steps, how many steps of the code match it. */
    const matches = new Map<Edge, number>()

    for (const step of ofCode) {
      const target = projection.ofCode(step.to)
      let isMatched = false
      for (const edge of byTarget.get(target) ?? noEdges) {
        if (byName && edge.label !== step.label) continue
        isMatched = true
        matches.set(edge, (matches.get(edge) ?? 0) + 1)
        this.#onMove?.({ from, edge, code: step.to })
        if (edge.inside) pairs.meet(edge, step.to, from)
      }
      if (from !== undefined) {
        tally.enabledInCode.add(step.label)
        tally.codeMoves ||= target !== here
      }
      const stutters = target === here && !this.#exact && (this.#refines || step.to === from?.code)
      if (from === undefined || !stutters) {
        if (isMatched) continue
        return { kind: "code", step }
      }
      if (!isMatched) tally.silentInCode.add(step.label)
      // The module stutters even if it has a matching step, because that step may leave the constraint.
      if (step.to === from.code) continue
      const stutter = { label: step.label, to: from.spec, sameAs: from.sameAs, inside: true }
      this.#onMove?.({ from, edge: stutter, code: step.to })
      pairs.meet(stutter, step.to, from)
    }

    let violation: Mismatch | undefined
    for (const edge of ofSpec) {
      const isMatched = matches.has(edge)
      if (from !== undefined) {
        tally.enabledInSpec.add(edge.label)
        tally.specMoves ||= edge.to !== from.spec
        if (isMatched && this.#refines) tally.matched.add(edge.label)
      }
      if (!isMatched) {
        if (this.#refines) continue
        const stutters = projection.ofSpec(edge.to) === here && !this.#exact
        if (from === undefined || !stutters) return { kind: "specification", edge }
        tally.silentInSpec.add(edge.label)
        this.#onMove?.({ from, edge, code: from.code })
        if (edge.inside) pairs.meet(edge, from.code, from)
      }
      if (edge.violates !== undefined) violation ??= { kind: "property", edge, property: edge.violates }
    }
    if (from?.role === "first" && ofSpec.length === 0) tally.deadlocks++
    return (this.#exact && from !== undefined ? miscount(byTarget.values(), matches) : undefined) ?? violation
  }
}

/** A step that occurs more often on one side. Each group holds the module's steps to one target. */
const miscount = (groups: Iterable<ReadonlyArray<Edge>>, matches: ReadonlyMap<Edge, number>): Mismatch | undefined => {
  for (const group of groups) {
    for (const edge of group) {
      const inSpec = group.length === 1 ? 1 : group.filter(({ label }) => label === edge.label).length
      const inCode = matches.get(edge) ?? 0
      if (inSpec !== inCode) return { kind: "count", label: edge.label, inSpec, inCode }
    }
  }
  return undefined
}
