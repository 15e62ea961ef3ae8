// Infers the order of register writes from reads and time. A version's write and all of its reads lie between two other
// writes of the object. So if a version's write must precede any operation on another version, all operations on the
// first version must too (Biswas & Enea 2019; PolySI, 2023, prunes its search with this rule).
import type { Conclusions } from "../graph/versionOrder.ts"
import { graphOf } from "../graph/Dependencies.ts"
import type { Rung } from "../graph/Dependencies.ts"
import type { Digraph } from "../graph/Digraph.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** So many transactions are looked at together: who comes before whom among them takes a bit for each pair. */
const TOGETHER = 4096

/** Adds to `known` which chains come before which others, until nothing more follows. There must be no circle; then there may be one. */
export const infer = (placement: Placement, known: Conclusions, rung: Rung): void => {
  const inference = new Inference(placement, known, rung)
  const transactions = committedIn(placement)
  for (let first = 0; first === 0 || first + TOGETHER / 2 < transactions.length; first += TOGETHER / 2) {
    if (!inference.among(transactions.slice(first, first + TOGETHER))) return
  }
}

/** Do so many rounds of inference around one transaction lead to a cycle? The call adds to `known`. */
export const isRefutedNear = (
  placement: Placement,
  known: Conclusions,
  rung: Rung,
  t: number,
  rounds: number
): boolean => {
  const transactions = committedIn(placement)
  const middle = transactions.findIndex((other) => other >= t)
  const first = Math.max(0, Math.min(middle - TOGETHER / 2, transactions.length - TOGETHER))
  return !new Inference(placement, known, rung).among(transactions.slice(first, first + TOGETHER), rounds)
}

const committedIn = ({ committed }: Placement): ReadonlyArray<number> =>
  Array.from(committed.keys()).filter((t) => committed[t] === 1)

/** What belongs to the last version of a chain: where it was read, and where made. */
interface End {
  readonly chain: number
  readonly key: number
  readonly reads: Array<number>
  readonly writes: Array<number>
}

class Inference {
  readonly #placement: Placement
  readonly #known: Conclusions
  readonly #graph: Digraph
  /** Of each chain, the transaction that begins it. */
  readonly #makers: Int32Array
  /** In the graph, where the transactions' commits begin, and what is no transaction. */
  readonly #commits: number
  readonly #others: number
  /** Of each node, those that come after it by what was inferred. */
  readonly #followers = new Map<number, Array<number>>()
  /** The nodes that are looked at, first transactions; and of each node of the graph its number among these, or NONE. */
  #nodes: Array<number> = []
  readonly #numbers: Int32Array
  #count = 0
  /** Of each of these nodes, a bit for each one of a transaction before it. */
  #before = new Uint32Array()

  constructor(placement: Placement, known: Conclusions, rung: Rung) {
    this.#placement = placement
    this.#known = known
    this.#graph = graphOf(placement, known, rung)
    this.#commits = rung.snapshots ? placement.history.length : 0
    this.#others = this.#commits + placement.history.length
    this.#makers = Int32Array.from(known.heads, (head) => makerOf(placement, head))
    this.#numbers = new Int32Array(this.#graph.size).fill(NONE)
  }

  /** False: these transactions have a cycle. */
  among(transactions: ReadonlyArray<number>, rounds: number = Infinity): boolean {
    this.#gather(transactions)
    const rows = this.#ends(transactions)
    let isAcyclic = this.#order()
    for (let round = 0; isAcyclic && round < rounds && this.#compare(rows); round++) isAcyclic = this.#order()
    for (const node of this.#nodes) this.#numbers[node] = NONE
    return isAcyclic
  }

  /** These transactions, and what stands between them in the graph. */
  #gather(transactions: ReadonlyArray<number>) {
    const { starts, targets } = this.#graph
    this.#nodes = this.#commits === 0 ? [...transactions] : transactions.flatMap((t) => [t, this.#commits + t])
    this.#count = this.#nodes.length
    for (const [number, node] of this.#nodes.entries()) this.#numbers[node] = number
    for (let n = 0; n < this.#nodes.length; n++) {
      const after = targets.subarray(starts[this.#nodes[n]!]!, starts[this.#nodes[n]! + 1]!)
      if (n >= this.#count && !after.some((target) => this.#isHere(target))) continue
      for (const target of after) {
        if (target < this.#others || this.#numbers[target] !== NONE) continue
        this.#numbers[target] = this.#nodes.length
        this.#nodes.push(target)
      }
    }
  }

  #isHere(node: number): boolean {
    return this.#numbers[node] !== NONE && this.#numbers[node]! < this.#count
  }

  /** Of the chains that these transactions begin, by object. */
  #ends(transactions: ReadonlyArray<number>): ReadonlyArray<ReadonlyArray<End>> {
    const { history, versions } = this.#placement
    const { chains, numbers } = this.#known
    const found = new Map<number, End>()
    for (const t of transactions) {
      for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
        const version = versions[i]!
        const chain = version === NONE ? NONE : numbers[version]!
        if (chain < history.keyCount || chains.after[version] !== NONE || !this.#isHere(this.#makers[chain]!)) continue
        if (!found.has(chain)) found.set(chain, { chain, key: history.keys.at(i), reads: [], writes: [] })
        if (history.kinds.at(i) === READ) found.get(chain)!.reads.push(t)
        else found.get(chain)!.writes.push(this.#commits + t)
      }
    }
    return [...Map.groupBy(found.values(), ({ key }) => key).values()]
  }

  /** Finds out who comes before whom; false if some come before themselves. */
  #order(): boolean {
    const nodes = this.#nodes
    const words = (this.#count + 31) >> 5
    const before = (this.#before = new Uint32Array(nodes.length * words))
    const waiting = new Int32Array(nodes.length)
    for (const node of nodes) this.#eachAfter(node, (next) => waiting[next]!++)
    const order = Array.from(nodes.keys()).filter((number) => waiting[number] === 0)
    for (let n = 0; n < order.length; n++) {
      const number = order[n]!
      this.#eachAfter(nodes[number]!, (next) => {
        this.#placement.patience.spend()
        for (let w = 0, from = number * words, to = next * words; w < words; w++) before[to + w]! |= before[from + w]!
        if (number < this.#count) before[next * words + (number >> 5)]! |= 1 << (number & 31)
        if (--waiting[next]! === 0) order.push(next)
      })
    }
    return order.length === nodes.length
  }

  #eachAfter(node: number, visit: (number: number) => void) {
    const { starts, targets } = this.#graph
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++)
      if (this.#numbers[targets[edge]!] !== NONE) visit(this.#numbers[targets[edge]!]!)
    for (const next of this.#followers.get(node) ?? []) if (this.#numbers[next] !== NONE) visit(this.#numbers[next]!)
  }

  #isBefore(node: number, other: number): boolean {
    const number = this.#numbers[node]!
    return ((this.#before[this.#numbers[other]! * ((this.#count + 31) >> 5) + (number >> 5)]! >>> (number & 31)) & 1)
      === 1
  }

  /** Has anything more been found out? */
  #compare(rows: ReadonlyArray<ReadonlyArray<End>>): boolean {
    const { earlier, later } = this.#known
    const found = earlier.length
    for (const row of rows) {
      for (const second of row) {
        for (const first of row) {
          this.#placement.patience.spend()
          if (first === second || !this.#mustFollow(second, this.#makers[first.chain]!)) continue
          const maker = this.#makers[second.chain]!
          const isNew = [this.#follow(first.writes, maker), this.#follow(first.reads, this.#commits + maker)]
          if (!isNew.includes(true)) continue
          earlier.push(first.chain)
          later.push(second.chain)
        }
      }
    }
    return earlier.length > found
  }

  /** Does anything of the version come after what another transaction wrote? */
  #mustFollow({ reads, writes }: End, other: number): boolean {
    return writes.some((write) => this.#isBefore(other, write))
      || reads.some((read) => this.#isBefore(this.#commits + other, read))
  }

  /** Says that a node comes after others; false if all that was known. */
  #follow(nodes: ReadonlyArray<number>, next: number): boolean {
    const late = nodes.filter((node) => node !== next && !this.#isBefore(node, next))
    for (const node of late) {
      const followers = this.#followers.get(node)
      if (followers === undefined) this.#followers.set(node, [next])
      else followers.push(next)
    }
    return late.length > 0
  }
}
