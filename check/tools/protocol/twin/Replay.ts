/**
 * Compares a search with plain Node. The replay chains the user's own objects from `init` on. In each state that it
 * visits, all actions and predicates must give the results that the search has used.
 */
import { amount, grouped } from "../../pages/text.ts"
import { labelText } from "../finding/index.ts"
import { ProtocolError, valueOf } from "../values/index.ts"
import { NeedsPlainObjects, Thrown } from "./Machine.ts"
import type { PlainState, PlainStep } from "./Plain.ts"
import { Shapes } from "./Shapes.ts"
import type { Measured, Twin } from "./Twin.ts"
import { Variants } from "./Variants.ts"

/** A graph with at most so many steps is replayed in full. */
const fullSteps = 100_000
/** Of a larger graph, the paths to evenly spread states are replayed, until they add so many states to the sample. */
const spreadStates = 1000
/** The fractional parts of its multiples are evenly spread, however many of them are taken. */
const goldenRatio = (1 + Math.sqrt(5)) / 2
/** Other paths give other objects for a state. So many are compared for one state, with so many steps for all. */
const [objectsPerState, furtherSteps, furtherInSample] = [8, 20_000, 2000]
/** The first steps with each label are taken twice, to see which objects are constants of the user's code. */
const lessonsPerLabel = 3

/** The labels of a path, from its end. */
interface Trail {
  readonly label: number
  readonly before: Trail | undefined
}

interface Visit<S> {
  readonly state: number
  readonly plain: PlainState<S>
  readonly trail: Trail | undefined
}

interface Sample {
  readonly states: ReadonlySet<number>
  readonly spread: number
}

const [throws, unknown] = [-1, -2]

const orThrows = (evaluate: () => number): number => {
  try {
    return evaluate()
  } catch (error) {
    if (error instanceof Thrown) return throws
    throw error
  }
}

const mixed = (hash: number, word: number): number => Math.imul(hash ^ hash >>> 15 ^ word, 0x9e3779b1) + 1 | 0

const pathText = (trail: Trail | undefined): string => {
  const calls: Array<string> = []
  for (; trail !== undefined && calls.length < 20; trail = trail.before) calls.unshift(labelText(trail.label))
  return [trail === undefined ? "Init" : "Init, …", ...calls].join(", ")
}

const slowBecauseOf = (name: string): string =>
  `every step was replayed on plain objects, which is slow, because ${name} compares with a constant object; `
  + "a constant that has passed through same() avoids this"

const skippedAudits = "only a sample of the calls that read two equal values was repeated on separate objects; "
  + "the standard audit repeats all"

export class Replay<S extends object> {
  private readonly twin: Twin<S>
  private readonly shapes: Shapes<S>
  private readonly lessons = new Map<number, number>()

  constructor(twin: Twin<S>) {
    this.twin = twin
    this.shapes = new Shapes(twin.plain)
  }

  /** Replays one path, which is given by its states. The successors of an empty path are the initial states. */
  along(path: ReadonlyArray<number>, andSuccessors: boolean): void {
    let next = this.starts()
    let last: number | undefined
    for (const state of path) {
      if (state === last) continue
      next = this.compare(next.find((visit) => visit.state === state)!, false)
      last = state
    }
    if (andSuccessors) { for (const visit of next) this.compareResults(visit) }
  }

  /** Replays the graph or a sample of it, and yields after each state. The result is the note on a sample. */
  *all(): Generator<void, ReadonlyArray<string>> {
    const { twin } = this
    if (twin.readsShapes) {
      for (const _ of this.walk(undefined, Infinity)) yield
      return []
    }
    const isLarge = twin.stepCount > fullSteps
    const comparer = twin.plain.comparerWithConstant
    const sample = isLarge && comparer === undefined ? this.sample() : undefined
    const notes = sample ? this.notesOn(sample) : isLarge ? [slowBecauseOf(comparer!)] : []
    const variants = new Variants<S>(twin.states.variables, (value) => this.shapeOf([value]))
    const notable = new Map<number, Visit<S>>()
    let isComplete = sample === undefined
    for (const [visit, next] of this.walk(sample, sample ? furtherInSample : furtherSteps, () => isComplete = false)) {
      for (const to of next) variants.learn(visit.plain, to.plain)
      if (twin.states.notable.has(visit.state) && !notable.has(visit.state)) notable.set(visit.state, visit)
      yield
    }
    if (isComplete) return notes
    for (const visit of notable.values()) {
      yield
      if (variants.of(visit.plain).every((plain) => this.agrees({ ...visit, plain }))) continue
      // The variant may be unreachable, so only the real paths can decide.
      twin.readsShapes = true
      return yield* this.all()
    }
    return notes
  }

  private notesOn({ spread, states }: Sample): ReadonlyArray<string> {
    const { hasSkippedAudits, notable } = this.twin.states
    return [
      `only a sample was replayed on plain objects: ${amount(states.size, "state")} with all their steps and `
      + `properties, on the paths to the last state, to ${grouped(spread)} evenly spread states, and to `
      + `${amount(notable.size, "state")} in which a function behaved in a new way`,
      ...hasSkippedAudits ? [skippedAudits] : []
    ]
  }

  /** Yields each visit with its successors. `left` is the number of steps from further objects of states. */
  private *walk(
    sample: Sample | undefined,
    left: number,
    onLimit?: () => void
  ): Generator<readonly [Visit<S>, ReadonlyArray<Visit<S>>]> {
    const shapes = new Map<number, Array<number>>()
    /** The first object of every state comes before any second one, and so on. */
    const queues = Array.from({ length: objectsPerState }, (): Array<Visit<S>> => [])
    const offer = (visit: Visit<S>): void => {
      if (sample?.states.has(visit.state) === false) return
      const known = shapes.get(visit.state) ?? []
      if (known.length === objectsPerState) return
      const shape = this.shapeOf(visit.plain.object)
      if (known.includes(shape)) return
      queues[known.length]!.push(visit)
      shapes.set(visit.state, [...known, shape])
    }
    this.starts().forEach(offer)
    for (let rank = 0; rank >= 0; rank = queues.findIndex(({ length }) => length > 0)) {
      const visits = queues[rank]!.splice(0).reverse()
      for (let visit = visits.pop(); visit !== undefined; visit = visits.pop()) {
        if (left <= 0) return onLimit?.()
        const next = this.compare(visit, true)
        next.forEach(offer)
        if (rank > 0) left -= 1 + next.length
        yield [visit, next]
      }
    }
  }

  private shapeOf(object: object): number {
    return this.shapes.of(object).reduce(mixed, 0)
  }

  private agrees(visit: Visit<S>): boolean {
    try {
      this.compare(visit, false)
      return true
    } catch (error) {
      if (error instanceof NeedsPlainObjects || error instanceof ProtocolError) return false
      throw error
    }
  }

  private sample(): Sample {
    const { paths, states: { notable } } = this.twin
    const states = new Set<number>()
    const add = (end: number): void => {
      for (let state = end; state >= 0 && !states.has(state); state = paths.parentOf(state)) states.add(state)
    }
    for (const state of [paths.size - 1, ...notable]) add(state)
    let spread = 0
    for (const wanted = states.size + spreadStates; states.size < wanted && spread < spreadStates;) {
      add(Math.floor(paths.size * (++spread * goldenRatio % 1)))
    }
    return { states, spread }
  }

  private starts(): ReadonlyArray<Visit<S>> {
    const { twin } = this
    return twin.plain.init.map((start) => ({ state: twin.numberOf(start), plain: start, trail: undefined }))
  }

  /** Throws at a difference. `isOneOfMany`: the objects are kept for other paths, so they must not change. */
  private compare(visit: Visit<S>, isOneOfMany: boolean): ReadonlyArray<Visit<S>> {
    const { twin } = this
    const { plain: from, state, trail } = visit
    return twin.plain.guarded(() => {
      this.compareResults(visit)
      const steps = twin.paths.isExpanded(state) ? this.steps(visit) : []
      if (isOneOfMany) {
        this.learnConstants(from, steps)
        twin.plain.refuseChanges(from)
      }
      const next = steps.map((step) => ({
        state: twin.numberOf(step),
        plain: step,
        trail: { label: step.label, before: trail }
      }))
      for (const measured of twin.ofSteps) {
        for (const [after, visits] of Map.groupBy(next, (to) => to.state)) {
          const result = ({ plain: to }: Visit<S>): number =>
            orThrows(() => twin.plain.result(measured, from.object, to.object))
          if (after !== state) this.expect(measured, visit, after, () => Math.min(...visits.map(result)))
        }
      }
      return next
    })
  }

  private compareResults(visit: Visit<S>): void {
    const { ofStates, plain } = this.twin
    for (const measured of ofStates) {
      this.expect(measured, visit, -1, () => orThrows(() => plain.result(measured, visit.plain.object)))
    }
  }

  private expect(measured: Measured<S>, { state, trail }: Visit<S>, after: number, inNode: () => number): void {
    let expected = unknown
    try {
      expected = orThrows(() => measured.at(state, after))
    } catch (error) {
      // The search has not needed this result, or it would have ended with the same error.
      if (!(error instanceof ProtocolError)) throw error
    }
    if (expected === unknown || expected === inNode()) return
    measured.recheck(state, after)
    this.twin.readsShapes = true
    throw this.twin.differs(measured.name, pathText(trail))
  }

  private steps({ plain: from, state, trail }: Visit<S>): ReadonlyArray<PlainStep<S>> {
    const { twin } = this
    const [expected, found] = [new Set<string>(), new Set<string>()]
    const collect = (keys: Set<string>, take: () => void): void => {
      try {
        take()
      } catch (error) {
        if (!(error instanceof Thrown)) throw error
        keys.add(`${error.label} throws`)
      }
    }
    let steps: ReadonlyArray<PlainStep<S>> = []
    collect(expected, () => twin.peek(state, (label, to) => expected.add(`${label} ${to}`)))
    collect(found, () => steps = twin.plain.steps(from))
    for (const step of steps) if (!step.isHidden) found.add(`${step.label} ${twin.numberOf(step)}`)
    const [odd] = expected.symmetricDifference(found)
    if (odd === undefined) return steps
    twin.recheck(state)
    twin.readsShapes = true
    const [name] = valueOf(Number.parseInt(odd)) as [string]
    throw twin.differs(`action ${name}`, pathText(trail))
  }

  private learnConstants(from: PlainState<S>, steps: ReadonlyArray<PlainStep<S>>): void {
    const { lessons } = this
    if (steps.every(({ label }) => (lessons.get(label) ?? 0) >= lessonsPerLabel)) return
    for (const { label } of steps) lessons.set(label, (lessons.get(label) ?? 0) + 1)
    this.shapes.learn(from, steps)
  }
}
