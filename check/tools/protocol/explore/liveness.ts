/** Checks `leadsTo` on the finished state graph. `P ~> Q` is false if a fair behaviour avoids Q forever after P. */
import { stepOf } from "../finding/index.ts"
import type { Finding, Step, Watch } from "../finding/index.ts"
import { nothingIsFair, processName } from "../large/fairness.ts"
import { violations } from "../large/violations.ts"
import type { Violation } from "../large/violations.ts"
import { FairCycles } from "./FairCycles.ts"
import type { ProcessOf } from "./FairCycles.ts"
import type { Edges, Search } from "./Search.ts"

/** The note on fairness names at most so many processes of each kind. */
const namedProcesses = 8

/** Asks `fair` and `stronglyFair` once about each label of the graph, and notes what they assume. */
const processesOf = <S extends object>({ nodes, notes, protocol, twin }: Search<S>, edges: Edges): ProcessOf => {
  const used = new Map<number, readonly [string, ...Array<unknown>]>()
  for (let node = 0; node < nodes; node++) {
    for (let edge = edges.first.items[node]!; edge < edges.first.items[node + 1]!; edge++) {
      const label = edges.labels.items[edge]!
      if (!used.has(label)) used.set(label, twin.callOf(label, node))
    }
  }
  let count = 0
  const assumed: Array<string> = []
  const numbered = (key: "fair" | "stronglyFair", adjective: string): (label: number) => number => {
    const byName = new Map<string, number>()
    const byLabel = new Map<number, number>()
    for (const [label, call] of used) {
      const name = processName(protocol, twin.plain, key, label, call)
      if (name !== undefined && !byName.has(name)) byName.set(name, count++)
      byLabel.set(label, name === undefined ? -1 : byName.get(name)!)
    }
    const names = [...byName.keys()]
    const more = names.length > namedProcesses ? ` and ${names.length - namedProcesses} more` : ""
    if (names.length === 0) {
      if (protocol[key] !== undefined) notes.push(`\`${key}\` selects no step: check the names in it`)
      return () => -1
    }
    assumed.push(`assumes ${adjective} fairness of ${names.slice(0, namedProcesses).join(", ")}${more}`)
    return (label) => byLabel.get(label)!
  }
  const processOf = [numbered("fair", "weak"), numbered("stronglyFair", "strong")] as const
  notes.push(...(count > 0 ? assumed : [nothingIsFair]))
  return processOf
}

/** The nodes in which the goal is awaited, in breadth-first order, and for each the edge and node that led to it. */
interface Waiting {
  readonly part: Uint8Array
  readonly order: ReadonlyArray<number>
  readonly foundBy: Int32Array
  readonly foundFrom: Int32Array
}

const waitingFrom = (starts: Array<number>, ends: Uint8Array, { first, to }: Edges): Waiting => {
  const part = new Uint8Array(ends.length)
  const foundBy = new Int32Array(ends.length).fill(-1)
  const foundFrom = new Int32Array(ends.length)
  for (const node of starts) part[node] = 1
  for (const node of starts) {
    for (let edge = first.items[node]!; edge < first.items[node + 1]!; edge++) {
      const target = to.items[edge]!
      if (part[target] === 1 || ends[target] === 1) continue
      part[target] = 1
      foundBy[target] = edge
      foundFrom[target] = node
      starts.push(target)
    }
  }
  return { part, order: starts, foundBy, foundFrom }
}

/** The behaviour to the node in which the waiting begins, on to `node`, and once around the cycle. */
const lasso = <S extends object>(
  search: Search<S>,
  name: string,
  { foundBy, foundFrom }: Waiting,
  node: number,
  cycle: ReadonlyArray<number>
): Violation & Pick<Finding, "behaviour"> => {
  const { labels, to } = search.edges!
  const stepBy = (edge: number): Step => stepOf(labels.items[edge]!, search.twin.state(to.items[edge]!))
  const way: Array<number> = []
  let start = node
  for (; foundBy[start]! >= 0; start = foundFrom[start]!) way.push(foundBy[start]!)
  // The second round starts from the objects that the first has made.
  const before = search.behaviourTo(start, [...way.reverse(), ...cycle, ...cycle].map((edge) => to.items[edge]!))
  const stem = [...before, ...way.map(stepBy)]
  return {
    ...violations.liveness(name, before.length - 1),
    behaviour: [...stem, ...cycle.map(stepBy)],
    loop: cycle.length === 0 ? stem.length - 1 : stem.length
  }
}

/** The violation of a property in `leadsTo`, or the limit that ended the check; undefined if all hold. */
export const checkLiveness = async <S extends object>(
  search: Search<S>,
  watch: Watch
): Promise<Finding | undefined> => {
  const { counts, edges, nodes, notes, twin } = search
  if (edges === undefined) return undefined
  const processOf = processesOf(search, edges)
  for (const [name, pair] of Object.entries(search.protocol.leadsTo!)) {
    const [trigger, goal] = [twin.check(name, pair[0]), twin.check(name, pair[1])]
    const starts: Array<number> = []
    // Outside `within`, and beyond the depth limit, the goal may still come.
    const ends = new Uint8Array(nodes)
    let triggered = false
    for (let node = 0; node < nodes; node++) {
      const stopped = node % 32 === 0 && watch.isDue() && await watch.check(counts)
      if (stopped) return stopped
      ends[node] = Number(search.isOpen(node) || search.test(goal, node))
      if (search.isOpen(node) || !search.test(trigger, node)) continue
      triggered = true
      if (ends[node] === 0) starts.push(node)
    }
    if (!triggered && !search.isCutOff)
      notes.push(`${name} holds vacuously: its first predicate is true in no explored state`)
    const waiting = waitingFrom(starts, ends, edges)
    const cycles = new FairCycles(edges, processOf, waiting.part)
    do {
      const stopped = await watch.check(counts)
      if (stopped) return stopped
    } while (cycles.refine())
    const node = waiting.order.find((candidate) => cycles.alive[candidate] === 1)
    if (node === undefined) continue
    return { verdict: "violated", counts, ...lasso(search, name, waiting, node, cycles.cycleAt(node)) }
  }
  if (search.beyond > 0) notes.push("leadsTo was not checked on behaviours that leave `within`")
  return undefined
}
