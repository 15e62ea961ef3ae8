/**
 * The state machine of a protocol that can tell equal values apart, by `===` or by a deep copy. Its functions get the
 * user's own objects, as the first path to each state has made them. No result is remembered, so it is slower.
 */
import { Ints } from "../../explorer/Tables.ts"
import { ProtocolError } from "../values/index.ts"
import { impure } from "./guards.ts"
import { Twin } from "./Twin.ts"
import type { Evaluation, Take } from "./Twin.ts"
import { unreached } from "./Paths.ts"
import type { Paths } from "./Paths.ts"
import type { Observer, PlainState, PlainStep } from "./Plain.ts"

interface Expansion<S> {
  readonly state: number
  readonly from: PlainState<S>
  readonly steps: ReadonlyArray<PlainStep<S>>
  readonly targets: ReadonlyArray<number>
}

/** Two paths lead to equal states, in which a function has different results. */
export class DependsOnPath extends ProtocolError {}

export const dependsOnPath = (name: string, path?: string): DependsOnPath =>
  new DependsOnPath(
    `${name} has different results in equal states${path === undefined ? "" : `, for example after ${path}`}: `
      + "it depends on the identity of records, on the order or the duplicates in a collection, or on something "
      + "outside the state; compare fields, sort, or pass records through same()"
  )

/** The first steps with so many labels add their states to the sample of the replay. */
const notableLabels = 500

export class PlainTwin<S extends object> extends Twin<S> {
  /** A step property needs the objects of the very step, and not those of the first path to its target. */
  private latest: Expansion<S> | undefined
  /** Per state: an odd hash of its steps, or 0. */
  private readonly hashes = new Ints()
  private readonly labels = new Set<number>()

  override recheck(): void {}

  override differs(name: string, path?: string): Error {
    return dependsOnPath(name, path)
  }

  protected override expand(state: number, take: Take, paths: Paths | undefined): number {
    const { steps, targets } = this.expansionOf(state)
    steps.forEach((step, k) => {
      const to = targets[k]!
      paths?.reach(to, state)
      if (paths?.parentOf(to) === state) this.keep(to, step)
      if (paths && this.labels.size < notableLabels && !this.labels.has(step.label)) {
        this.labels.add(step.label)
        this.states.notable.add(state)
      }
      take(step.label, to)
    })
    return steps.length
  }

  protected override evaluationOf(observer: Observer<S>): Evaluation {
    const at = (state: number, after: number): number => {
      if (after < 0) return this.observe(observer, this.plainOf(state))
      const { from, steps, targets } = this.expansionOf(state)
      return Math.min(...steps.filter((_, k) => targets[k] === after).map((to) => this.observe(observer, from, to)))
    }
    return { at, recheck: () => {} }
  }

  protected observe(observer: Observer<S>, from: PlainState<S>, to?: PlainState<S>): number {
    return this.plain.result(observer, from.object, ...to === undefined ? [] : [to.object])
  }

  protected stepsOf(from: PlainState<S>): ReadonlyArray<PlainStep<S>> {
    return this.plain.steps(from).filter(({ isHidden }) => !isHidden)
  }

  private expansionOf(state: number): Expansion<S> {
    if (this.latest?.state === state) return this.latest
    const from = this.plainOf(state)
    let steps: ReadonlyArray<PlainStep<S>>
    try {
      steps = this.stepsOf(from)
    } finally {
      this.plain.refuseChanges(from)
    }
    const expansion = { state, from, steps, targets: steps.map((step) => this.numberOf(step)) }
    if (this.paths.parentOf(state) === unreached) return expansion
    const { hashes } = this
    const hash = steps.reduce((sum, { label }, k) => Math.imul(sum ^ label, 0x9e3779b1) + expansion.targets[k]!, 0) | 1
    while (hashes.length <= state) hashes.push(0)
    if ((hashes.items[state] ||= hash) !== hash) throw impure("an action")
    return this.latest = expansion
  }
}
