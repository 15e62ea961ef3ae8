/** Symmetry reduction: states that differ only by a renaming of interchangeable names are one node of the search. */
import { Ints } from "../../explorer/Tables.ts"
import { labelText } from "../finding/index.ts"
import { Thrown } from "../twin/index.ts"
import type { Check, Twin } from "../twin/index.ts"
import { ProtocolError, show } from "../values/index.ts"
import { Rows } from "../values/Rows.ts"
import { Renamings } from "./Renamings.ts"

/** Whole classes are audited until so many states have been; after that, one other member of each class. */
const firstAudits = 10_000
/** The quick audit then takes one class in so many. */
const classesPerQuickAudit = 64

export class Symmetry<S extends object> {
  private readonly twin: Twin<S>
  private readonly groups: ReadonlyArray<ReadonlyArray<string>>
  private readonly renamings: Renamings
  private readonly ofStates: ReadonlyArray<Check>
  private readonly ofSteps: ReadonlyArray<Check>
  /** Per node: the canonical row of its class, and its state. */
  private readonly classes: Rows
  private readonly firsts = new Ints()
  /** Per state: its node, or -1 if that is not known yet. */
  private readonly nodes = new Ints()
  /** The steps of the node that is being expanded, as a label and a target each. */
  private steps: Array<number> = []
  /** The row of the latest renamed state. */
  private readonly renamed: Int32Array
  private audits = 0
  /** Whether a member of a class has been left out. */
  isSampled = false
  /** The renamings that have changed a state. */
  private readonly effective = new Set<number>()

  constructor(
    twin: Twin<S>,
    groups: ReadonlyArray<ReadonlyArray<string>>,
    ofStates: ReadonlyArray<Check>,
    ofSteps: ReadonlyArray<Check>
  ) {
    this.twin = twin
    this.groups = groups
    this.classes = new Rows(twin.states.width)
    this.renamed = new Int32Array(twin.states.width)
    this.renamings = new Renamings(groups)
    this.ofStates = ofStates
    this.ofSteps = ofSteps
  }

  get note(): string {
    const names = `the names in ${this.groups.map(show).join(" and in ")} are interchangeable`
    return !this.isSampled
      ? `${names} in every explored class of states`
      : `assumes that ${names}; only a sample of the renamed states was compared`
  }

  /** The groups in which no renaming has changed a state. Their names are probably misspelt. */
  get idleGroups(): ReadonlyArray<ReadonlyArray<string>> {
    if (this.isSampled) return []
    const swaps = [...this.renamings.swaps]
    return this.groups.filter(({ length }) => !swaps.splice(0, length - 1).some((swap) => this.effective.has(swap)))
  }

  stateOf(node: number): number {
    return this.firsts.items[node]!
  }

  /** The node of a state's class. Nodes are numbered in the order of their first appearance. */
  nodeOf(state: number): number {
    const { nodes } = this
    while (nodes.length <= state) nodes.push(-1)
    if (nodes.items[state]! >= 0) return nodes.items[state]!
    const row = this.rowOf(state)
    this.renamings.canonicalize(row)
    const node = nodes.items[state] = this.classes.add(row, 0, row.length)
    if (node === this.firsts.length) this.firsts.push(state)
    return node
  }

  /** Keeps a step of the node that is audited next, so that the audit need not take it again. */
  noteStep(label: number, to: number): void {
    this.steps.push(label, to)
  }

  /** Throws if a renaming of the node's state has other steps, or other truth values, than the state itself. */
  audit(node: number, withSteps: boolean): void {
    const first = this.stateOf(node)
    if (!this.isSampled) this.compareClass(first, withSteps)
    if (this.isSampled) this.auditOne(node, first, withSteps)
    else this.dropSteps()
  }

  /** The audit with a single renaming, which depends only on the node. */
  auditOne(node: number, state: number, withSteps: boolean): void {
    const isSkipped = this.twin.states.audit === "quick" && node % classesPerQuickAudit !== 0
    if (!isSkipped) this.compare(state, this.renamings.shuffle(node), withSteps, this.steps)
    this.dropSteps()
  }

  dropSteps(): void {
    this.steps = []
  }

  private compareClass(first: number, withSteps: boolean): void {
    const members = new Set([first])
    for (const state of members) {
      this.isSampled = this.audits >= firstAudits && this.twin.states.audit !== "full"
      if (this.isSampled) return
      for (const swap of this.renamings.swaps) {
        const other = this.renamedState(state, swap)
        if (other !== state) this.effective.add(swap)
        if (state === first || !members.has(other)) this.compare(state, swap, withSteps)
        members.add(other)
      }
    }
  }

  private compare(state: number, renaming: number, withSteps: boolean, known?: ReadonlyArray<number>): void {
    const { renamings } = this
    this.audits++
    const other = this.renamedState(state, renaming)
    const asymmetric = (name: string): ProtocolError => {
      const [moved, where] = [renamings.text(renaming), show(this.twin.state(state))]
      return new ProtocolError(`${name} is not symmetric: renaming ${moved} changes its result in ${where}`)
    }
    try {
      for (const { holds, name } of this.ofStates) if (holds(state) !== holds(other)) throw asymmetric(name)
      if (!withSteps) return
      const own = known ?? this.stepsOf(state)
      const expected = own.map((word, k) => k % 2 === 0 ? word : this.renamedState(word, renaming))
      const found = this.stepsOf(other)
      const [missing, extra] = [this.lacking(expected, found), this.lacking(found, expected)]
      if (missing >= 0) throw asymmetric(labelText(renamings.image(missing, renaming)))
      if (extra >= 0) throw asymmetric(labelText(extra))
      for (const { holds, name } of this.ofSteps) {
        if (found.some((to, k) => k % 2 === 1 && to !== other && !holds(other, to))) throw asymmetric(name)
      }
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      throw asymmetric(error.label < 0 ? "a property that throws" : labelText(error.label))
    }
  }

  private stepsOf(state: number): ReadonlyArray<number> {
    const steps: Array<number> = []
    this.twin.peek(state, (label, to) => steps.push(label, to))
    return steps
  }

  /** The label of a step whose target none of the others has, or -1. */
  private lacking(steps: ReadonlyArray<number>, others: ReadonlyArray<number>): number {
    const targets = new Set<number>()
    for (let k = 1; k < others.length; k += 2) targets.add(others[k]!)
    for (let k = 1; k < steps.length; k += 2) if (!targets.has(steps[k]!)) return steps[k - 1]!
    return -1
  }

  /** The next call overwrites the result. */
  private rowOf(state: number): Int32Array {
    const { renamed, twin: { states } } = this
    for (let place = 0; place < renamed.length; place++) renamed[place] = states.part(state, place)
    return renamed
  }

  private renamedState(state: number, renaming: number): number {
    return this.twin.states.numberOf(this.renamings.rename(this.rowOf(state), renaming))
  }
}
