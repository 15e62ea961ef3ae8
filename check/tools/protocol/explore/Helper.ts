/** A further thread of a search. It has its own twin, and runs the checks and audits of `Search.expand` on it. */
import { areEqual } from "../twin/Hash.ts"
import type { Hash } from "../twin/Hash.ts"
import type { Protocol, State, Twin } from "../twin/index.ts"
import { Digest, noSteps, orderOf } from "./arrivals.ts"
import { follow, moveOf } from "./Frontier.ts"
import type { Visit } from "./Frontier.ts"
import { setUp } from "./setUp.ts"
import type { Settings, Setup } from "./setUp.ts"
import type { Paths } from "./Tree.ts"
import { digestAt, endAt, generatedAt, inside, outside, stepsAt, unchecked } from "./jobs.ts"
import type { Job, Report } from "./jobs.ts"
import { learnedBy, teach } from "./learned.ts"
import { Reached } from "./Reached.ts"

const ignore = (): void => {}

function* statesAt<S extends object>(twin: Twin<S>, paths: Paths): Generator<{ state: State<S>; depth: number }> {
  const path: Array<Visit<S>> = []
  for (const [shared, ...moves] of paths) {
    path.length = shared
    for (const move of moves)
      path.push({ state: path.length > 0 ? follow(twin, path.at(-1)!, move) : twin.init[move]! })
    yield { state: path.at(-1)!.state, depth: path.length - 1 }
  }
}

export class Helper<S extends object> {
  private readonly setup: Setup<S>
  private readonly maxDepth: number
  private readonly digest: Digest
  private reached: Reached | undefined
  private records: Array<number> = []

  constructor(protocol: Protocol<S>, settings: Settings) {
    this.setup = setUp(protocol, settings)
    this.digest = new Digest(this.setup.symmetry !== undefined)
    this.maxDepth = settings.maxDepth ?? Infinity
  }

  do({ first, learned, paths, reached, repeats, sample }: Job): Report {
    const { setup, setup: { checks: { twin } } } = this
    this.reached ??= new Reached(reached)
    this.records = twin.sample.formLog = []
    try {
      teach(setup, learned)
      twin.guarded(() => {
        for (const { state } of statesAt(twin, sample)) twin.sample.add(state, twin.callers.map((one) => one.at(state)))
        let node = first
        for (const { depth, state } of statesAt(twin, paths)) {
          this.expand(node, state, depth === this.maxDepth, repeats[node++ - first]!)
        }
        for (const caller of twin.callers) caller.refuseChangedArguments()
      })
      return { learned: learnedBy(setup), records: new Int32Array(this.records) }
    } catch {
      // The search meets the same violation or error itself, and reports it.
      return { learned, records: undefined }
    }
  }

  /** Whether the functions still have the results that they had in the sample. */
  audit(): boolean {
    try {
      Array.from(this.setup.checks.twin.sample.repeat())
      return true
    } catch {
      return false
    }
  }

  private expand(node: number, from: State<S>, isLast: boolean, isRepeat: boolean): void {
    const { setup: { checks, checks: { twin }, symmetry }, digest, records } = this
    const start = records.length
    const { a, b, c } = symmetry?.of(from) ?? from
    records.push(0, 0, a, b, c, 0, noSteps)
    const counts = records.length
    for (let action = 0; action < twin.callers.length; action++) records.push(0)
    // The audit appends the forms.
    const steps = isRepeat ? checks.repeat(from, ignore) : checks.steps(from)
    const order = orderOf(from)
    records[start + stepsAt] = records.length
    for (let action = 0; steps !== undefined && action < steps.length; action++) {
      const outcomes = steps[action]!
      records[counts + action] = outcomes.length
      for (let outcome = 0; outcome < outcomes.length; outcome++) {
        const to = outcomes[outcome]!
        if (to.isHidden) continue
        if (!isRepeat) records[start + generatedAt]!++
        const isStill = areEqual(from, to)
        if (isStill && orderOf(to) === order) continue
        const hash = symmetry === undefined ? to : symmetry.of(to)
        records.push(hash.a, hash.b, hash.c, moveOf(twin, action, outcomes, outcome), orderOf(to))
        digest.add(action, from, to, hash)
        records.push(isLast || isRepeat || isStill ? unchecked : this.statusOf(to, hash, node))
        checks.step(from, to)
      }
    }
    records[start + endAt] = records.length
    if (steps !== undefined) records[start + digestAt] = digest.take()
    if (isRepeat) return
    twin.refuseChanges(from)
    symmetry?.visit(from, steps)
  }

  private statusOf(state: State<S>, hash: Hash, node: number): number {
    const { checks, symmetry } = this.setup
    if (!this.reached!.claim(hash, node)) return unchecked
    checks.state(state, ignore)
    if (checks.isWithin(state)) return inside
    checks.twin.refuseChanges(state)
    symmetry?.visit(state, undefined)
    return outside
  }
}
