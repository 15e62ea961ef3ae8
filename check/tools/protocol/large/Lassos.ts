/**
 * Checks `leadsTo` along a walk. A walk that awaits the second predicate is a counterexample if it may stop, because no
 * fair step is enabled, or if it has gone around a cycle that is fair.
 */
import { stepOf } from "../finding/index.ts"
import type { PlainStep, Protocol } from "../twin/index.ts"
import type { Observer } from "../twin/Plain.ts"
import { observerOf, Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { processName } from "./fairness.ts"
import { areEqual } from "./Hashed.ts"
import { violations } from "./violations.ts"

/** A process, with indices of the walk's states. */
interface Process {
  readonly isStrong: boolean
  /** The latest run of states in which it is enabled. */
  enabledFrom: number
  enabledTo: number
  /** The latest state from which it took a step. */
  takenFrom: number
}

interface Property<S> {
  readonly trigger: Observer<S>
  readonly goal: Observer<S>
  /** The index from which the goal is awaited, or -1. */
  since: number
  /** The first index of each state since the goal was last true. */
  readonly visited: Map<string, number>
}

export class Lassos<S extends object> {
  private readonly protocol: Protocol<S>
  private readonly checks: Checks<S>
  private readonly properties: ReadonlyArray<Property<S>>
  private readonly byName = new Map<string, Process>()
  private readonly byLabel = new Map<number, ReadonlyArray<Process>>()

  constructor(protocol: Protocol<S>, checks: Checks<S>) {
    this.protocol = protocol
    this.checks = checks
    this.properties = Object.entries(protocol.leadsTo ?? {}).map(([name, [trigger, goal]]) => ({
      trigger: observerOf(name, trigger),
      goal: observerOf(name, goal),
      since: -1,
      visited: new Map()
    }))
  }

  /** Must be called for each state of a walk, with the steps that change that state. Throws a `Violated`. */
  visit(path: ReadonlyArray<PlainStep<S>>, steps: ReadonlyArray<PlainStep<S>>): void {
    if (this.properties.length === 0) return
    const index = path.length - 1
    const state = path[index]!
    if (index === 0) this.reset()
    else for (const process of this.processesOf(state)) process.takenFrom = index - 1
    const enabled = new Set(steps.flatMap((step) => this.processesOf(step)))
    for (const process of enabled) {
      if (process.enabledTo < index - 1) process.enabledFrom = index
      process.enabledTo = index
    }
    const key = state.row.join()
    for (const property of this.properties) {
      const { goal, trigger, visited } = property
      if (this.checks.test(goal, state.object)) {
        property.since = -1
        visited.clear()
        continue
      }
      if (property.since < 0 && this.checks.test(trigger, state.object)) property.since = index
      const first = visited.get(key)
      if (first === undefined) visited.set(key, index)
      if (property.since < 0) continue
      const mayLoop = first !== undefined && this.isFair(first, index) && this.repeats(path.slice(first + 1), goal)
      if (enabled.size > 0 && !mayLoop) continue
      const loop = enabled.size === 0 ? index : first! + 1
      throw new Violated({ ...violations.liveness(goal.name, property.since), loop })
    }
  }

  private reset(): void {
    this.byName.clear()
    this.byLabel.clear()
    for (const property of this.properties) {
      property.since = -1
      property.visited.clear()
    }
  }

  private processesOf({ args, label }: PlainStep<S>): ReadonlyArray<Process> {
    const { byLabel, byName } = this
    if (byLabel.has(label)) return byLabel.get(label)!
    const processes = (["fair", "stronglyFair"] as const).flatMap((kind) => {
      const name = processName(this.protocol, this.checks.plain, kind, label, [stepOf(label, {}).action, ...args])
      if (name === undefined) return []
      const key = `${kind} ${name}`
      if (!byName.has(key)) byName.set(key, { isStrong: kind !== "fair", enabledFrom: 0, enabledTo: -2, takenFrom: -1 })
      return [byName.get(key)!]
    })
    byLabel.set(label, processes)
    return processes
  }

  private isFair(first: number, last: number): boolean {
    return this.byName.values().every(({ enabledFrom, enabledTo, isStrong, takenFrom }) =>
      takenFrom >= first || (isStrong ? enabledTo < first : enabledTo < last || enabledFrom > first)
    )
  }

  /** Whether the cycle can be taken again, from the objects that its first round has made. */
  private repeats(cycle: ReadonlyArray<PlainStep<S>>, goal: Observer<S>): boolean {
    const { checks } = this
    let state = cycle.at(-1)
    try {
      return cycle.every((step) => {
        state = checks.steps(state!).flat().find((again) => again.label === step.label && areEqual(again, step))
        return state !== undefined && !checks.test(goal, state.object)
      })
    } catch (error) {
      if (error instanceof Violated) return false
      throw error
    }
  }
}
