/**
 * Fair cycles in a part of the state graph. A strongly connected component as a whole is the fairest cycle in it, so
 * weak fairness is decided component by component. Where a strongly fair process is enabled in a component but has no
 * step inside it, the states that enable it are removed, and the components are computed again.
 *
 * The actors' explorer has a faster check (`lassoMissing`) for weak fairness of at most 31 processes.
 */
import { components } from "../../explorer/Liveness.ts"
import { Ints } from "../../explorer/Tables.ts"
import type { Edges } from "./Graph.ts"

/** The process of a label under weak and under strong fairness, or -1. No number occurs in both. */
export type ProcessOf = readonly [weak: (label: number) => number, strong: (label: number) => number]

/** What the processes can do, and do, in one component. */
interface Census {
  /** For each process, the number of states in which it is enabled. */
  readonly enabled: readonly [weak: Map<number, number>, strong: Map<number, number>]
  /** The processes with a step inside the component. */
  readonly taken: ReadonlySet<number>
}

export class FairCycles {
  private readonly edges: Edges
  private readonly processOf: ProcessOf
  /** Per node: 1 if it may lie on a fair cycle. Once `refine` returns false, it does. */
  readonly alive: Uint8Array
  private component: Int32Array = new Int32Array()
  /** The members of a component form a list: its first node, and the next node of each node (-1: none). */
  private heads = new Int32Array()
  private links = new Int32Array()

  /** Only cycles through the nodes in `part` count. Steps that leave the part still count as enabled. */
  constructor(edges: Edges, processOf: ProcessOf, part: Uint8Array) {
    this.edges = edges
    this.processOf = processOf
    this.alive = part.slice()
  }

  /** Removes nodes that lie on no fair cycle. True if another round is needed. */
  refine(): boolean {
    const { alive } = this
    this.split()
    let again = false
    for (const head of this.heads) {
      if (head < 0) continue
      const members = this.membersOf(head)
      const { enabled: [weak, strong], taken } = this.census(members)
      if ([...weak].some(([process, states]) => states === members.length && !taken.has(process))) {
        for (const node of members) alive[node] = 0
        continue
      }
      if ([...strong.keys()].every((process) => taken.has(process))) continue
      for (const node of members) {
        if (this.enabledAt(node, 1).some((process) => !taken.has(process))) alive[node] = 0
        else again = true
      }
    }
    return again
  }

  /** The edges of a fair cycle from a node back to it; none if staying there forever is fair. */
  cycleAt(start: number): ReadonlyArray<number> {
    const { labels, to } = this.edges
    const { enabled } = this.census(this.membersOf(this.heads[this.component[start]!]!))
    const cycle: Array<number> = []
    if (this.enabledAt(start, 0).length + this.enabledAt(start, 1).length === 0) return cycle
    let at = start
    const goTo = (wanted: (edge: number) => boolean): void => {
      const inside = (node: number): boolean => this.component[node] === this.component[start]
      for (const edge of shortestWay(this.edges, at, inside, wanted)) cycle.push(edge)
      at = to.items[cycle.at(-1)!]!
    }
    for (const kind of [0, 1] as const) {
      for (const process of enabled[kind].keys()) {
        const takes = (edge: number): boolean => this.processOf[kind](labels.items[edge]!) === process
        const disabledAt = (node: number): boolean => kind === 0 && !this.enabledAt(node, 0).includes(process)
        const serves = (edge: number): boolean => takes(edge) || disabledAt(to.items[edge]!)
        if (!disabledAt(start) && !cycle.some(serves)) goTo(serves)
      }
    }
    if (at !== start) goTo((edge) => to.items[edge] === start)
    return cycle
  }

  /** Computes the components of the nodes that are alive. Every other node is a component of its own. */
  private split(): void {
    const { alive, edges } = this
    const size = alive.length
    const first = new Int32Array(size + 1)
    const to = new Ints()
    for (let node = 0; node < size; node++) {
      for (let edge = edges.first.items[node]!; alive[node] === 1 && edge < edges.end.items[node]!; edge++) {
        if (alive[edges.to.items[edge]!] === 1) to.push(edges.to.items[edge]!)
      }
      first[node + 1] = to.length
    }
    this.component = components({ first, size, to: to.items })
    this.heads = new Int32Array(size).fill(-1)
    this.links = new Int32Array(size)
    for (let node = 0; node < size; node++) {
      if (alive[node] === 0) continue
      this.links[node] = this.heads[this.component[node]!]!
      this.heads[this.component[node]!] = node
    }
  }

  private membersOf(head: number): ReadonlyArray<number> {
    const members: Array<number> = []
    for (let node = head; node >= 0; node = this.links[node]!) members.push(node)
    return members
  }

  /** The weakly (0) or strongly (1) fair processes that have a step from the node, each once. */
  private enabledAt(node: number, kind: 0 | 1): ReadonlyArray<number> {
    const { end, first, labels } = this.edges
    const processes: Array<number> = []
    for (let edge = first.items[node]!; edge < end.items[node]!; edge++) {
      const process = this.processOf[kind](labels.items[edge]!)
      if (process >= 0 && !processes.includes(process)) processes.push(process)
    }
    return processes
  }

  private census(members: ReadonlyArray<number>): Census {
    const { end, first, labels, to } = this.edges
    const enabled = [new Map<number, number>(), new Map<number, number>()] as const
    const taken = new Set<number>()
    for (const node of members) {
      for (const kind of [0, 1] as const) {
        const states = enabled[kind]
        for (const process of this.enabledAt(node, kind)) states.set(process, (states.get(process) ?? 0) + 1)
      }
      for (let edge = first.items[node]!; edge < end.items[node]!; edge++) {
        if (this.component[to.items[edge]!] !== this.component[node]) continue
        for (const processOf of this.processOf) taken.add(processOf(labels.items[edge]!))
      }
    }
    return { enabled, taken }
  }
}

/** The edges of a shortest way from `start` that stays `inside` and ends with a `wanted` edge. There must be one. */
const shortestWay = (
  { end, first, to }: Edges,
  start: number,
  inside: (node: number) => boolean,
  wanted: (edge: number) => boolean
): ReadonlyArray<number> => {
  const foundBy = new Map<number, readonly [edge: number, from: number] | undefined>([[start, undefined]])
  for (const node of foundBy.keys()) {
    for (let edge = first.items[node]!; edge < end.items[node]!; edge++) {
      const target = to.items[edge]!
      if (!inside(target)) continue
      if (wanted(edge)) {
        const way = [edge]
        for (let back = foundBy.get(node); back !== undefined; back = foundBy.get(back[1])) way.push(back[0])
        return way.reverse()
      }
      if (!foundBy.has(target)) foundBy.set(target, [edge, node])
    }
  }
  throw new Error("a strongly connected component lacks a way that its census promised")
}
