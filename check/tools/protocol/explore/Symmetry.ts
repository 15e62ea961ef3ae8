/** Symmetry reduction: states that differ only by a renaming of interchangeable names count as one. */
import type { Audit } from "../finding/Audit.ts"
import { labelText } from "../finding/index.ts"
import { areEqual, keyOf } from "../twin/Hash.ts"
import type { Hash } from "../twin/Hash.ts"
import { Thrown } from "../twin/index.ts"
import type { State } from "../twin/index.ts"
import { snapshotOf } from "../twin/Snapshot.ts"
import { numberOf, ProtocolError, show } from "../values/index.ts"
import type { Checks } from "./Checks.ts"
import { Renamings } from "./Renamings.ts"
import type { Renaming } from "./Renamings.ts"
import type { Identity } from "./Search.ts"

/** Whole classes are audited until so many states have been; after that, one other member of each class. */
const firstAudits = 10_000
/** The quick audit then takes one class in so many. */
const classesPerQuickAudit = 64

type Steps<S> = ReadonlyArray<State<S>>

/** The index of the first hash that the others lack, or -1. A short list needs no table. */
const firstLacking = (hashes: ReadonlyArray<Hash>, others: ReadonlyArray<Hash>): number => {
  const keys = others.length > 64 ? new Set(others.map(keyOf)) : undefined
  return hashes.findIndex((hash) => !(keys?.has(keyOf(hash)) ?? others.some((other) => areEqual(hash, other))))
}

export class Symmetry<S extends object> implements Identity<S> {
  readonly splits = false
  private readonly checks: Checks<S>
  private readonly groups: ReadonlyArray<ReadonlyArray<string>>
  private readonly level: Audit
  private readonly renamings: Renamings
  private audits = 0
  /** Whether a member of a class has been left out. */
  private isSampled = false
  /** The renamings that have changed a state. */
  private effective = new Set<Renaming>()

  constructor(checks: Checks<S>, groups: ReadonlyArray<ReadonlyArray<string>>, level: Audit) {
    if (checks.leadsTo.length > 0)
      throw new ProtocolError("leadsTo cannot be checked under symmetry: remove one of the two")
    this.checks = checks
    this.groups = groups
    this.level = level
    this.renamings = new Renamings(groups)
  }

  /** What the audit has learned. The number of audits counts only while it can end the audit of whole classes. */
  get learned(): readonly [isSampled: boolean, audits: number, effective: ReadonlyArray<boolean>] {
    const audits = this.isSampled || this.level === "full" ? 0 : this.audits
    return [this.isSampled, audits, this.renamings.swaps.map((swap) => this.effective.has(swap))]
  }

  set learned([isSampled, audits, effective]) {
    this.isSampled = isSampled
    this.audits = audits
    this.effective = new Set(this.renamings.swaps.filter((_, k) => effective[k]))
  }

  /** After a whole search, a group in which no renaming has changed a state probably has misspelt names. */
  notes(isWhole: boolean): ReadonlyArray<string> {
    const names = `the names in ${this.groups.map(show).join(" and in ")} are interchangeable`
    if (this.isSampled) return [`assumes that ${names}; only a sample of the renamed states was compared`]
    const swaps = [...this.renamings.swaps]
    const idle = this.groups
      .filter(({ length }) => isWhole && !swaps.splice(0, length - 1).some((swap) => this.effective.has(swap)))
    return [
      `${names} in every explored class of states`,
      ...idle.map((group) =>
        `\`symmetry\` has the group ${show(group)}, whose renamings change no state: check its names`
      )
    ]
  }

  of(state: State<S>): Hash {
    return this.renamings.classOf(state)
  }

  /** Throws if a renaming of the state has other steps, or other truth values, than the state itself. */
  visit(state: State<S>, byAction: ReadonlyArray<Steps<S>> | undefined): void {
    // The choices depend on the state alone, so that every thread makes the same.
    if (this.isSampled && this.level === "quick" && state.b % classesPerQuickAudit !== 0) return
    const steps = byAction && ([] as Steps<S>).concat(...byAction)
    if (!this.isSampled) this.compareClass(state, steps)
    if (this.isSampled) this.compare(state, steps, this.renamings.shuffle(state.a))
  }

  private compareClass(first: State<S>, firstSteps: Steps<S> | undefined): void {
    const members = new Map([[keyOf(first), { state: first, steps: firstSteps }]])
    for (const { state, steps } of members.values()) {
      this.isSampled = this.audits >= firstAudits && this.level !== "full"
      if (this.isSampled) return
      for (const swap of this.renamings.swaps) {
        const image = this.renamings.image(state, swap)
        if (!areEqual(image, state)) this.effective.add(swap)
        if (!members.has(keyOf(image))) members.set(keyOf(image), this.compare(state, steps, swap))
        else if (state === first) this.compare(state, steps, swap)
      }
    }
  }

  /** The result is the renamed state, with its steps. */
  private compare(
    state: State<S>,
    steps: Steps<S> | undefined,
    renaming: Renaming
  ): { readonly state: State<S>; readonly steps: Steps<S> | undefined } {
    const { checks: { ofStates, ofSteps, twin }, renamings } = this
    this.audits++
    const copy = renamings.copier(renaming)
    const other = state.copied(copy)
    const asymmetric = (name: string): ProtocolError => {
      const [moved, where] = [renamings.text(renaming), show(state.step.state)]
      return new ProtocolError(`${name} is not symmetric: renaming ${moved} changes its result in ${where}`)
    }
    try {
      for (const observer of ofStates) {
        if (observer.at(other) !== (observer.isInvariant ? 1 : observer.at(state))) throw asymmetric(observer.name)
      }
      if (steps === undefined) return { state: other, steps }
      const own = steps.filter(({ isHidden }) => !isHidden)
      const expected = own.map((step) => renamings.image(step, renaming))
      const found = twin.peek(other).filter(({ isHidden }) => !isHidden)
      const [missing, extra] = [firstLacking(expected, found), firstLacking(found, expected)]
      if (missing >= 0) throw asymmetric(labelText(numberOf(copy(snapshotOf(own[missing]!.call)))))
      if (extra >= 0) throw asymmetric(labelText(found[extra]!.label))
      for (const observer of ofSteps) if (observer.digestAt(other, found) === 0) throw asymmetric(observer.name)
      return { state: other, steps: found }
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      throw asymmetric(error.label < 0 ? "a property that throws" : labelText(error.label))
    }
  }
}
