// The dependency graph of transactions (Adya 1999): each edge orders two transactions and is labelled with its reason.
import { cyclicComponents, digraph, ON, shortestCycle } from "./Digraph.ts"
import type { Digraph, Emit } from "./Digraph.ts"
import type { Conclusions } from "./versionOrder.ts"
import type { Deadline } from "../history/Deadline.ts"
import type { Time } from "../history/levels.ts"
import { makerOf } from "./Placement.ts"
import type { Placement } from "./Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Overwrites; is read by; is overwritten after it was read; is over before the other begins. */
export const WW = 1
export const WR = 2
export const RW = 3
export const TIME = 4

export interface Step {
  readonly from: number
  readonly to: number
  readonly kind: typeof WW | typeof WR | typeof RW | typeof TIME
}

/** Which dependencies count, and how. */
export interface Rung {
  readonly reads: boolean
  readonly antidependencies: boolean
  /**
   * Each transaction is two nodes, its snapshot and its commit: then the graph has a cycle exactly where one of the
   * dependencies has no two antidependencies in a row (Cerone & Gotsman 2018).
   */
  readonly snapshots: boolean
  readonly time: Time
}

/** Builds the dependency graph. Its first nodes are the transactions. */
export const graphOf = (placement: Placement, conclusions: Conclusions, rung: Rung): Digraph => {
  const { length } = placement.history
  const commits = rung.snapshots ? length : 0
  const chains = (rung.snapshots ? 2 : 1) * length
  const barriers = chains + 2 * conclusions.heads.length
  const size = barriers + (rung.time === "all" ? length + 1 : 0)
  return digraph(size, (emit) => {
    if (rung.snapshots) { for (let t = 0; t < length; t++) emit(t, commits + t, ON) }
    dependencies(placement, conclusions, rung, {
      ww: (from, to) => emit(commits + from, to, WW),
      wr: (from, to) => emit(commits + from, to, WR),
      rw: (from, to) => emit(from, commits + to, RW),
      writesLast: (t, chain) => emit(commits + t, chains + 2 * chain, WW),
      readsLast: (t, chain) => emit(t, chains + 2 * chain + 1, RW),
      follows: (t, chain) => {
        emit(chains + 2 * chain, t, ON)
        emit(chains + 2 * chain + 1, commits + t, ON)
      }
    })
    if (rung.time === "all") realTime(placement, commits, barriers, emit)
    else if (rung.time === "processes") sessions(placement, (before, t) => emit(commits + before, t, TIME))
  })
}

/** A cycle of dependencies, as short as could be found, or `undefined`. */
export const cycleIn = (
  placement: Placement,
  conclusions: Conclusions,
  rung: Rung
): ReadonlyArray<Step> | undefined =>
  stepsOfCycle(graphOf(placement, conclusions, rung), placement.history.length, placement.patience)

/** The same for a graph whose first `length` nodes are the transactions. */
export const stepsOfCycle = (graph: Digraph, length: number, patience: Deadline): ReadonlyArray<Step> | undefined => {
  const components = cyclicComponents(graph, patience)
  if (components === undefined) return undefined
  const { edges, sources } = shortestCycle(graph, components)
  // What costs nothing goes on from the same transaction, or from none.
  const counted = edges.flatMap((
    edge,
    n
  ) => (graph.labels[edge] === ON ? [] : [{ from: sources[n]! % length, kind: graph.labels[edge] as Step["kind"] }]))
  const first = counted.reduce((least, { from }, n) => (from < counted[least]!.from ? n : least), 0)
  const steps = [...counted.slice(first), ...counted.slice(0, first)]
  return steps.map(({ from, kind }, n) => ({ from, kind, to: steps[(n + 1) % steps.length]!.from }))
}

interface Visitor {
  readonly ww: (from: number, to: number) => void
  readonly wr: (from: number, to: number) => void
  readonly rw: (from: number, to: number) => void
  /** The transaction made, or read, the last version of a chain. */
  readonly writesLast: (transaction: number, chain: number) => void
  readonly readsLast: (transaction: number, chain: number) => void
  /** The transaction made the first version of a chain that comes after this one. */
  readonly follows: (transaction: number, chain: number) => void
}

const dependencies = (
  placement: Placement,
  conclusions: Conclusions,
  { antidependencies, reads }: Rung,
  visitor: Visitor
) => {
  const { chains, earlier, heads, later, lost, numbers } = conclusions
  const { committed, history, isPassing, owners, patience, versions } = placement
  const { keys, kinds } = history
  for (let i = 0; i < owners.length; i++) {
    patience.spend()
    const t = owners[i]!
    const version = versions[i]!
    if (version === NONE || committed[t] === 0) continue
    const after = chains.after[version]!
    if (kinds.at(i) === READ) {
      const maker = makerOf(placement, version)
      if (maker === t) continue
      if (reads && maker !== NONE) visitor.wr(maker, t)
      if (!antidependencies) continue
      if (after === NONE) visitor.readsLast(t, numbers[version]!)
      else if (makerOf(placement, after) !== t) visitor.rw(t, makerOf(placement, after))
      continue
    }
    const before = chains.before[version]!
    if (before !== NONE) {
      const maker = makerOf(placement, before)
      if (maker !== NONE && maker !== t) visitor.ww(maker, t)
    } else if (isPassing[i] === 0) visitor.follows(t, keys.at(i))
    if (after === NONE && numbers[version] !== NONE) visitor.writesLast(t, numbers[version]!)
  }
  if (!antidependencies) return
  for (const { first, second } of lost) visitor.ww(first, second)
  for (let n = 0; n < earlier.length; n++) visitor.follows(makerOf(placement, heads[later.at(n)]!), earlier.at(n))
}

/**
 * Who was over before whom began. Between them stand barriers, in a row, one wherever somebody begins after others have
 * ended: so there are three edges for each transaction, however many run at once.
 */
export const realTime = ({ committed, history }: Placement, commits: number, barriers: number, emit: Emit) => {
  const { calls, length } = history
  const endings = history.endings()
  let barrier = barriers - 1
  let seen = 0
  for (let t = 0; t < length; t++) {
    if (committed[t] === 0) continue
    let isNew = false
    for (const call = calls.at(t); seen < call; seen++) {
      const over = endings[seen]!
      if (over === NONE) continue
      if (!isNew) {
        isNew = true
        barrier++
        if (barrier > barriers) emit(barrier - 1, barrier, ON)
      }
      emit(commits + over, barrier, TIME)
    }
    if (barrier >= barriers) emit(barrier, t, ON)
  }
  history.ties((t) => committed[t] !== 0, (before, t) => emit(commits + before, t, TIME))
}

/** Who was over before whom began, of the same client. */
export const sessions = ({ committed, history }: Placement, visit: (before: number, t: number) => void): void =>
  history.sessions((t) => committed[t] !== 0, visit)
