// A guess that guides the search for an order of writes: each transaction took effect within a window of time. The
// guess is a set of extra edges. An order that respects them is valid without them; a refutation that uses one is not,
// so the search removes that edge and goes on.
import type { Rung } from "../graph/Dependencies.ts"
import { digraph, ON } from "../graph/Digraph.ts"
import type { Digraph } from "../graph/Digraph.ts"
import type { Placement } from "../graph/Placement.ts"
import { COMMITTED } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Later than all moments. */
const NEVER = 2147483647

/** For the nodes of transactions: the first and the last moment at which each one probably took effect. */
export interface Windows {
  readonly earliest: Int32Array
  readonly latest: Int32Array
}

/** By the database's timestamps if every acknowledged transaction has one; or else from invocation to completion. */
export const windowsOf = ({ history }: Placement, { snapshots }: Rung): Windows => {
  const { calls, length, outcomes, returns, timestamps } = history
  const isStamped = timestamps?.starts.every((start, t) =>
    start !== NONE || timestamps.commits[t] !== NONE || outcomes.at(t) !== COMMITTED
  )
  const size = snapshots ? 2 * length : length
  const [earliest, latest] = [new Int32Array(size), new Int32Array(size)]
  const set = (node: number, first: number, last: number): void => {
    earliest[node] = Math.max(first, 0)
    latest[node] = last === NONE ? NEVER : last
  }
  for (let t = 0; t < length; t++) {
    if (timestamps === undefined || isStamped !== true) {
      const end = outcomes.at(t) === COMMITTED ? returns.at(t) : NONE
      for (let node = t; node < size; node += length) set(node, calls.at(t), end)
      continue
    }
    const commit = timestamps.commits[t]!
    const start = timestamps.starts[t] === NONE ? commit : timestamps.starts[t]!
    set(t, start, snapshots ? start : commit)
    if (snapshots) set(length + t, Math.max(start, commit), commit)
  }
  return { earliest, latest }
}

/**
 * An acyclic graph with a row of barriers behind its nodes, and edges that hold each node between two barriers. A node
 * has no lower bound if its dependencies contradict that bound, so the result is acyclic too. `latest` is the moment
 * by which each node must have taken effect.
 */
export const scheduled = (
  required: Digraph,
  windows: Windows
): { readonly graph: Digraph; readonly latest: Int32Array } => {
  const { size, starts, targets } = required
  const latest = deadlines(required, windows.latest)
  const isBounded = (node: number) => windows.earliest[node]! <= latest[node]!
  const { barrierAt, count } = barriersBetween(windows)
  const graph = digraph(size + count, (emit) => {
    for (let node = 0; node < size; node++) {
      for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) emit(node, targets[edge]!, ON)
    }
    for (let barrier = size + 1; barrier < size + count; barrier++) emit(barrier - 1, barrier, ON)
    for (const [node, last] of windows.latest.entries()) {
      if (isBounded(node)) emit(size + barrierAt[windows.earliest[node]!]!, node, ON)
      if (last !== NEVER) emit(node, size + barrierAt[last]! + 1, ON)
    }
  })
  return { graph, latest }
}

/** The last barrier before each moment. A barrier stands wherever a window opens after another one has closed. */
const barriersBetween = ({ earliest, latest }: Windows): { readonly barrierAt: Int32Array; readonly count: number } => {
  const ends = latest.filter((moment) => moment !== NEVER)
  const greater = (a: number, b: number) => Math.max(a, b)
  const moments = 1 + ends.reduce(greater, earliest.reduce(greater, 0))
  const [opens, closes] = [new Uint8Array(moments), new Uint8Array(moments)]
  for (const moment of earliest) opens[moment] = 1
  for (const moment of ends) closes[moment] = 1
  const barrierAt = new Int32Array(moments)
  let [barrier, hasClosed] = [0, false]
  for (let moment = 0; moment < moments; moment++) {
    if (hasClosed && opens[moment] === 1) [barrier, hasClosed] = [barrier + 1, false]
    barrierAt[moment] = barrier
    hasClosed ||= closes[moment] === 1
  }
  return { barrierAt, count: barrier + 2 }
}

/** For each node, the least of `own` among all nodes that it reaches, itself included. */
const deadlines = ({ size, starts, targets }: Digraph, own: Int32Array): Int32Array => {
  const waiting = new Int32Array(size)
  for (const target of targets) waiting[target]!++
  const order = new Int32Array(size)
  let length = 0
  for (let node = 0; node < size; node++) if (waiting[node] === 0) order[length++] = node
  for (let n = 0; n < length; n++) {
    for (let edge = starts[order[n]!]!; edge < starts[order[n]! + 1]!; edge++) {
      if (--waiting[targets[edge]!]! === 0) order[length++] = targets[edge]!
    }
  }
  const latest = new Int32Array(size).fill(NEVER)
  latest.set(own)
  for (const node of order.reverse()) {
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
      latest[node] = Math.min(latest[node]!, latest[targets[edge]!]!)
    }
  }
  return latest
}
