/**
 * The states of a search with fingerprints. They are not stored, but made again by the steps of the search's tree.
 * Neighbouring nodes share most of their paths, so that costs few calls. Where it costs many, one level is kept.
 */
import { impure } from "../twin/guards.ts"
import type { PlainStep } from "../twin/index.ts"
import type { Checks } from "./Checks.ts"
import { Tree } from "./Tree.ts"

/** The next level is kept after a level with at most so many nodes, or with more calls than this for each node. */
const [narrowLevel, callsPerNode] = [1000, 8]

/** A node on the latest path, and the steps of the action that was last called in it. */
interface Visit<S> {
  readonly node: number
  readonly state: PlainStep<S>
  action?: number
  steps?: ReadonlyArray<PlainStep<S>>
}

export class Frontier<S extends object> {
  /** The number of steps to the node that `next` has returned. */
  depth = -1
  private readonly checks: Checks<S>
  private readonly tree = new Tree()
  private node = -1
  private levelStart = 0
  private levelEnd = 0
  private calls = 0
  /** The states of one level, from the node `keptStart` on. */
  private kept: ReadonlyArray<PlainStep<S>> = []
  private keptStart = 0
  /** The states of the next level, if it will be kept. */
  private coming: Array<PlainStep<S>> | undefined = []
  /** The path from a kept state to the latest node. Its nodes increase. */
  private readonly path: Array<Visit<S>> = []

  constructor(checks: Checks<S>) {
    this.checks = checks
  }

  get isEmpty(): boolean {
    return this.node + 1 === this.tree.size
  }

  /** Adds an outcome of an action in the state that `next` has returned. Before that, `outcome` is an initial state. */
  add(state: PlainStep<S>, action: number, outcome: number): void {
    this.tree.add(this.node, this.node < 0 ? outcome : outcome * this.checks.plain.callers.length + action)
    this.coming?.push(state)
  }

  next(): PlainStep<S> {
    if (++this.node === this.levelEnd) this.startLevel()
    const { kept, keptStart, path } = this
    const missing: Array<readonly [node: number, move: number]> = []
    for (let node = this.node;;) {
      while (path.length > 0 && path.at(-1)!.node > node) path.pop()
      if (path.at(-1)?.node === node) break
      if (node < keptStart + kept.length) {
        path.splice(0, path.length, { node, state: kept[node - keptStart]! })
        break
      }
      const { move, parent } = this.tree.edgeTo(node)
      missing.push([node, move])
      node = parent
    }
    for (const [node, move] of missing.reverse()) path.push({ node, state: this.follow(path.at(-1)!, move) })
    return path.at(-1)!.state
  }

  /** The path from an initial state to the state that `next` has returned. */
  pathToLatest(): ReadonlyArray<PlainStep<S>> {
    const moves: Array<number> = []
    for (let node = this.node; node >= 0;) {
      const { move, parent } = this.tree.edgeTo(node)
      moves.push(move)
      node = parent
    }
    if (moves.length === 0) return []
    const states = [this.checks.plain.starts[moves.pop()!]!]
    for (const move of moves.reverse()) states.push(this.follow({ node: -1, state: states.at(-1)! }, move))
    return states
  }

  private startLevel(): void {
    const isCostly = this.calls > callsPerNode * (this.levelEnd - this.levelStart)
    const wasKept = this.coming !== undefined
    this.depth++
    this.calls = 0
    this.levelStart = this.levelEnd
    this.levelEnd = this.tree.size
    if (this.coming !== undefined) [this.kept, this.keptStart] = [this.coming, this.levelStart]
    this.coming = (isCostly && !wasKept) || this.levelEnd - this.levelStart <= narrowLevel ? [] : undefined
  }

  private follow(from: Visit<S>, move: number): PlainStep<S> {
    const { callers } = this.checks.plain
    const action = move % callers.length
    if (from.action !== action) {
      this.calls++
      from.steps = this.checks.stepsOf(action, from.state)
      from.action = action
    }
    const state = from.steps![Math.floor(move / callers.length)]
    if (state === undefined) throw impure(`action ${callers[action]!.name}`)
    return state
  }
}
