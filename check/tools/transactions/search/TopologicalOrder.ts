// A topological order that is maintained while edges are added and removed (Pearce & Kelly 2006). Only the nodes
// between the endpoints of a new edge have to move.
import type { Digraph } from "../graph/Digraph.ts"
import { NONE } from "../history/Versions.ts"

/** The path that a refused edge would close: its nodes in reverse, and the reasons of its added edges. */
export interface Path {
  readonly nodes: ReadonlyArray<number>
  readonly reasons: ReadonlyArray<number>
}

export class TopologicalOrder {
  /** Of each node. */
  readonly places: Int32Array
  readonly #nodes: Int32Array
  readonly #graph: Digraph
  /** The edges of the graph by their ends: those to node `n` come from `sources[begins[n]]` on. */
  readonly #begins: Int32Array
  readonly #sources: Int32Array
  /** Further edges, the last one first: of each node, the edge that leaves it and the one that reaches it. */
  readonly #leaving: Int32Array
  readonly #reaching: Int32Array
  readonly #edges: Array<
    {
      readonly from: number
      readonly to: number
      readonly reason: number
      readonly leaving: number
      readonly reaching: number
    }
  > = []
  /** By which search each node was seen last, and from where and for which reason the way led there. */
  readonly #seen: Int32Array
  readonly #before: Int32Array
  readonly #why: Int32Array
  #search = 0

  /** `nodes` are all nodes of the graph, in such an order. */
  constructor(graph: Digraph, nodes: Int32Array) {
    const { size, starts, targets } = graph
    this.#graph = graph
    this.#nodes = nodes
    this.places = new Int32Array(size)
    for (let place = 0; place < size; place++) this.places[nodes[place]!] = place
    this.#begins = new Int32Array(size + 1)
    for (const target of targets) this.#begins[target + 1]!++
    for (let node = 0; node < size; node++) this.#begins[node + 1]! += this.#begins[node]!
    const next = this.#begins.slice()
    this.#sources = new Int32Array(targets.length)
    for (let node = 0; node < size; node++) {
      for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) this.#sources[next[targets[edge]!]!++] = node
    }
    this.#leaving = new Int32Array(size).fill(NONE)
    this.#reaching = new Int32Array(size).fill(NONE)
    this.#seen = new Int32Array(size)
    this.#before = new Int32Array(size)
    this.#why = new Int32Array(size)
  }

  /** How many edges have been added. */
  get length(): number {
    return this.#edges.length
  }

  /**
   * Adds an edge, and tells `moved` which nodes have got another place. An edge that closes a cycle is not added:
   * the result is then the rest of the cycle.
   */
  add(from: number, to: number, reason: number, moved: (node: number) => void): Path | undefined {
    const { places } = this
    if (places[from]! >= places[to]!) {
      const later = this.#after(to, from)
      if (later === undefined) return this.#path(to, from)
      this.#move(this.#upTo(from, places[to]!), later, moved)
    }
    this.#edges.push({ from, to, reason, leaving: this.#leaving[from]!, reaching: this.#reaching[to]! })
    this.#leaving[from] = this.#reaching[to] = this.#edges.length - 1
    return undefined
  }

  /** Takes back what was added behind the first ones. */
  truncate(length: number) {
    while (this.#edges.length > length) {
      const { from, leaving, reaching, to } = this.#edges.pop()!
      this.#leaving[from] = leaving
      this.#reaching[to] = reaching
    }
  }

  /** Removes an edge from the graph for good. A loop takes its place, which no search follows. */
  remove(from: number, to: number) {
    const { starts, targets } = this.#graph
    const after = targets.subarray(starts[from], starts[from + 1])
    const before = this.#sources.subarray(this.#begins[to], this.#begins[to + 1])
    if (!after.includes(to)) return
    after[after.indexOf(to)] = from
    before[before.indexOf(from)] = to
  }

  /** What can be reached from `first`, as far as `last`; `undefined`: `last` itself. */
  #after(first: number, last: number): Array<number> | undefined {
    const { places } = this
    const { starts, targets } = this.#graph
    const search = ++this.#search
    const found = [first]
    this.#seen[first] = search
    const isLast = (node: number, before: number, why: number): boolean => {
      if (this.#seen[node] === search || places[node]! > places[last]!) return false
      this.#seen[node] = search
      this.#before[node] = before
      this.#why[node] = why
      found.push(node)
      return node === last
    }
    if (first === last) return undefined
    for (let n = 0; n < found.length; n++) {
      const node = found[n]!
      for (let edge = starts[node]!; edge < starts[node + 1]!; edge++)
        if (isLast(targets[edge]!, node, NONE)) return undefined
      for (let edge = this.#leaving[node]!; edge !== NONE; edge = this.#edges[edge]!.leaving) {
        if (isLast(this.#edges[edge]!.to, node, this.#edges[edge]!.reason)) return undefined
      }
    }
    return found
  }

  /** From where `last` can be reached, as far back as `place`. */
  #upTo(last: number, place: number): Array<number> {
    const search = ++this.#search
    const found = [last]
    this.#seen[last] = search
    const see = (node: number) => {
      if (this.#seen[node] === search || this.places[node]! < place) return
      this.#seen[node] = search
      found.push(node)
    }
    for (let n = 0; n < found.length; n++) {
      const node = found[n]!
      for (let edge = this.#begins[node]!; edge < this.#begins[node + 1]!; edge++) see(this.#sources[edge]!)
      for (let edge = this.#reaching[node]!; edge !== NONE; edge = this.#edges[edge]!.reaching)
        see(this.#edges[edge]!.from)
    }
    return found
  }

  /** Reorders these nodes within the places that they hold: `earlier` first, and each group in its present order. */
  #move(earlier: ReadonlyArray<number>, later: ReadonlyArray<number>, moved: (node: number) => void) {
    const split = earlier.length
    const old = new Int32Array(split + later.length)
    for (let n = 0; n < old.length; n++) old[n] = this.places[n < split ? earlier[n]! : later[n - split]!]!
    old.subarray(0, split).sort()
    old.subarray(split).sort()
    const nodes = old.map((place) => this.#nodes[place]!)
    // Merging the two sorted runs gives all places in order.
    for (let n = 0, a = 0, b = split; n < nodes.length; n++) {
      const place = b === old.length || (a < split && old[a]! < old[b]!) ? old[a++]! : old[b++]!
      this.#nodes[place] = nodes[n]!
      this.places[nodes[n]!] = place
    }
    for (const node of nodes) moved(node)
  }

  /** On the way that was found last. */
  #path(first: number, last: number): Path {
    const nodes = [last]
    const reasons = new Set<number>()
    for (let node = last; node !== first; node = this.#before[node]!) {
      nodes.push(this.#before[node]!)
      if (this.#why[node] !== NONE) reasons.add(this.#why[node]!)
    }
    return { nodes, reasons: [...reasons] }
  }
}
