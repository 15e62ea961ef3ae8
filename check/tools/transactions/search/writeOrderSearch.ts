// Searches for a version order of registers with blind writes, whose order the reads do not reveal. The transactions
// are sorted in an order that respects all known constraints. Where two version chains overlap in that order, one must
// come first: the search tries both choices, unless a learned clause decides.
// Inference prunes the search (Biswas & Enea 2019). Real time gives the first guess even for levels that ignore it,
// and never changes their verdict.
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import type { Chains } from "../graph/Chains.ts"
import { conclude } from "../graph/versionOrder.ts"
import type { Conclusions } from "../graph/versionOrder.ts"
import { graphOf } from "../graph/Dependencies.ts"
import type { Rung } from "../graph/Dependencies.ts"
import { isRefutedNear } from "./inference.ts"
import type { UnorderedWrites } from "./unorderedWrites.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { guessSerialOrder } from "./guessSerialOrder.ts"
import { contraryOf, satisfy } from "./satSolver.ts"
import type { Conflict, Literal, Meaning } from "./satSolver.ts"
import { TopologicalOrder } from "./TopologicalOrder.ts"
import { scheduled, windowsOf } from "./timeWindows.ts"
import { WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

export interface Arranged {
  /** Is there an order of all versions that has no circle? `undefined`: that takes more steps. */
  readonly isFound: boolean | undefined
  /** It, if so. */
  readonly chains: Chains
  /** If there is none: the transactions that the proof mentions. */
  readonly core?: ReadonlySet<number>
}

/** A cycle that these literals close, by its nodes in reverse. */
interface Cycle extends Conflict {
  readonly nodes: ReadonlyArray<number>
}

/** So many moves of nodes take about as long as one round of inference. */
const MOVES_PER_ROUND = 100_000

/** `known` must have no cycle. The windows of time are guesses: each one that a refutation uses is dropped. */
export const arrange = (
  placement: Placement,
  known: Conclusions,
  loose: UnorderedWrites,
  rung: Rung,
  steps = Infinity
): Arranged => {
  const arrangement = new Arrangement(placement, known, loose, rung)
  const budget = { steps }
  let rounds = 4
  for (;;) {
    const result = satisfy(arrangement, placement.patience, budget)
    if (result === "ok") return { isFound: true, chains: arrangement.chains() }
    if (result === "unknown") return { isFound: undefined, chains: known.chains }
    const suspects = arrangement.transactionsOn(result)
    if (!arrangement.relax(result)) {
      return { isFound: false, chains: known.chains, core: withChains(placement, known, suspects) }
    }
    // A very stale read contradicts guess after guess, and inference refutes it sooner. The two take turns.
    if (arrangement.moves < rounds * Math.max(MOVES_PER_ROUND, placement.history.length)) continue
    const middle = suspects[suspects.length >> 1]!
    if (isRefutedNear(placement, conclude(placement), rung, middle, rounds)) {
      return { isFound: false, chains: known.chains }
    }
    rounds *= 2
  }
}

/** These transactions, and the writers of every chain that they touch. */
const withChains = (placement: Placement, known: Conclusions, some: Int32Array): ReadonlySet<number> => {
  const { history, versions } = placement
  const { chains, heads, numbers } = known
  const touched = new Set<number>()
  for (const t of some) {
    for (const version of versions.subarray(history.starts.at(t), history.endOf(t))) {
      if (version !== NONE && numbers[version] !== NONE) touched.add(numbers[version]!)
    }
  }
  const transactions = new Set(some)
  for (const chain of touched) {
    for (let v = heads[chain]!; v !== NONE; v = chains.after[v]!) transactions.add(makerOf(placement, v))
  }
  transactions.delete(NONE)
  return transactions
}

/** A literal says of two chains of an object which one comes first. */
class Arrangement implements Meaning<Cycle> {
  /** How often a node has changed its place: a measure of the work so far. */
  moves: number = 0
  readonly #placement: Placement
  readonly #known: Conclusions
  readonly #order: TopologicalOrder
  /** In the graph: where the chains' ends begin, and the transactions' commits. */
  readonly #ends: number
  readonly #commits: number
  /** The first node of the guessed schedule. */
  readonly #barriers: number
  /** The chains of each object in the row, and of each chain the place among them and the transaction that begins it. */
  readonly #rows: Array<Array<number>> = []
  readonly #keys: ReadonlyArray<number>
  readonly #rowOf: Int32Array
  readonly #places: Int32Array
  readonly #makers: Int32Array
  /** Chains that have to be compared with their neighbours. */
  readonly #open: Array<number> = []
  readonly #isOpen: Uint8Array
  /** Of each variable, the chain that comes first if its first literal holds, and the other one. */
  readonly #variables = new Pairs()
  readonly #pairs: Array<readonly [number, number]> = []
  /** How many edges there were before each literal that holds. */
  readonly #edges: Array<number> = []

  constructor(placement: Placement, known: Conclusions, loose: UnorderedWrites, rung: Rung) {
    const { length } = placement.history
    const required = graphOf(placement, known, rung)
    const { graph, latest } = scheduled(required, windowsOf(placement, rung))
    placement.patience.look()
    this.#barriers = required.size
    this.#placement = placement
    this.#known = known
    this.#commits = rung.snapshots ? length : 0
    this.#ends = this.#commits + length
    this.#order = new TopologicalOrder(graph, guessSerialOrder(placement, graph, latest))
    const count = known.heads.length
    this.#rowOf = new Int32Array(count).fill(NONE)
    this.#places = new Int32Array(count)
    this.#makers = Int32Array.from(known.heads, (head) => makerOf(placement, head))
    this.#isOpen = new Uint8Array(count)
    this.#keys = [...loose.keys()]
    for (const heads of loose.values()) {
      const row = heads.map((head) => known.numbers[head]!).sort((a, b) => this.#at(a) - this.#at(b))
      for (const [place, chain] of row.entries()) {
        this.#rowOf[chain] = this.#rows.length
        this.#places[chain] = place
        this.#toCompare(chain)
      }
      this.#rows.push(row)
    }
  }

  chains(): Chains {
    const { chains, heads } = this.#known
    const all = chains.copy()
    for (const [n, row] of this.#rows.entries()) {
      let end = all.end(this.#placement.initial[this.#keys[n]!]!)
      for (const chain of row) {
        all.follow(heads[chain]!, end)
        end = all.end(heads[chain]!)
      }
    }
    return all
  }

  next(): Literal | undefined {
    for (let chain = this.#open.at(-1); chain !== undefined; chain = this.#open.at(-1)) {
      this.#placement.patience.spend()
      const row = this.#rows[this.#rowOf[chain]!]!
      const place = this.#places[chain]!
      const pair = this.#across(row, place - 1) ?? this.#across(row, place)
      if (pair !== undefined) return pair
      if (row[place] !== chain) continue
      this.#open.pop()
      this.#isOpen[chain] = 0
    }
    return undefined
  }

  assume(literal: Literal): Cycle | undefined {
    const pair = this.#pairs[literal >> 1]!
    const [first, second] = (literal & 1) === 0 ? pair : [pair[1], pair[0]]
    const before = this.#order.length
    const [end, maker] = [this.#ends + 2 * first, this.#makers[second]!]
    const others = this.#order.add(end, maker, literal, this.#moved)
      ?? this.#order.add(end + 1, this.#commits + maker, literal, this.#moved)
    if (others === undefined) {
      this.#edges.push(before)
      return undefined
    }
    this.#order.truncate(before)
    const { nodes, reasons } = others
    return { nodes, literals: reasons.includes(literal) ? reasons : [...reasons, literal] }
  }

  /** Takes back all literals, and the guesses that these cycles rest on. False: the cycles rest on no guess. */
  relax(cycles: ReadonlyArray<Cycle>): boolean {
    this.keep(0)
    let isGuessed = false
    for (const { nodes } of cycles) {
      for (let n = 1; n < nodes.length; n++) {
        if ((nodes[n]! < this.#barriers) === (nodes[n - 1]! < this.#barriers)) continue
        this.#order.remove(nodes[n]!, nodes[n - 1]!)
        isGuessed = true
      }
    }
    return isGuessed
  }

  /** The transactions on these cycles, in ascending order. */
  transactionsOn(cycles: ReadonlyArray<Cycle>): Int32Array {
    const nodes = cycles.flatMap((cycle) => cycle.nodes.filter((node) => node < this.#ends))
    return Int32Array.from(new Set(nodes.map((node) => node % this.#placement.history.length))).sort()
  }

  keep(count: number) {
    if (count >= this.#edges.length) return
    this.#order.truncate(this.#edges[count]!)
    this.#edges.length = count
  }

  /** Where a chain begins in the row. */
  #at(chain: number): number {
    return this.#order.places[this.#commits + this.#makers[chain]!]!
  }

  #toCompare(chain: number) {
    if (this.#isOpen[chain] === 1) return
    this.#isOpen[chain] = 1
    this.#open.push(chain)
  }

  /** Puts two neighbours in order; if they lie across each other, says that the first one comes first. */
  #across(row: Array<number>, place: number): Literal | undefined {
    const [first, second] = [row[place], row[place + 1]]
    if (first === undefined || second === undefined) return undefined
    if (this.#at(first) > this.#at(second)) {
      row[place] = second
      row[place + 1] = first
      this.#places[second] = place
      this.#places[first] = place + 1
      this.#toCompare(first)
      this.#toCompare(second)
      return undefined
    }
    const { places } = this.#order
    const [end, maker] = [this.#ends + 2 * first, this.#makers[second]!]
    return places[end]! < places[maker]! && places[end + 1]! < places[this.#commits + maker]!
      ? undefined
      : this.#literal(first, second)
  }

  #literal(first: number, second: number): Literal {
    if (first > second) return contraryOf(this.#literal(second, first))
    const known = this.#variables.get(first, second)
    if (known !== MISSING) return 2 * known
    this.#variables.set(first, second, this.#pairs.length)
    return 2 * (this.#pairs.push([first, second]) - 1)
  }

  readonly #moved = (node: number) => {
    this.moves++
    if (node >= this.#ends) {
      const chain = (node - this.#ends) >> 1
      if (chain < this.#rowOf.length && this.#rowOf[chain] !== NONE) this.#toCompare(chain)
      return
    }
    const { history, versions } = this.#placement
    const transaction = node < this.#commits ? node : node - this.#commits
    this.#placement.patience.spend()
    for (let i = history.starts.at(transaction), end = history.endOf(transaction); i < end; i++) {
      const chain = history.kinds.at(i) === WRITE ? this.#known.numbers[versions[i]!]! : NONE
      if (chain !== NONE && this.#rowOf[chain] !== NONE) this.#toCompare(chain)
    }
  }
}
