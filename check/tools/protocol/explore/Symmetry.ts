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
  private readonly classes = new Rows()
  private readonly firsts = new Ints()
  /** Per state: its node, or -1 if that is not known yet. */
  private readonly nodes = new Ints()
  private audits = 0
  /** Whether a member of a class has been left out. */
  private isSampled = false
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
    const row = this.renamings.canonical(this.twin.states.row(state))
    const node = nodes.items[state] = this.classes.add(row, 0, row.length)
    if (node === this.firsts.length) this.firsts.push(state)
    return node
  }

  /** Throws if a renaming of the node's state has other steps, or other truth values, than the state itself. */
  audit(node: number, withSteps: boolean): void {
    const first = this.stateOf(node)
    if (!this.isSampled) this.compareClass(first, withSteps)
    const isSkipped = this.twin.states.audit === "quick" && node % classesPerQuickAudit !== 0
    if (this.isSampled && !isSkipped) this.compare(first, this.renamings.shuffle(node), withSteps)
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

  private compare(state: number, renaming: number, withSteps: boolean): void {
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
      const [expected, found] = [new Map<number, number>(), new Map<number, number>()]
      this.twin.peek(state, (label, to) => {
        expected.set(this.renamedState(to, renaming), renamings.image(label, renaming))
      })
      this.twin.peek(other, (label, to) => found.set(to, label))
      for (const [to, label] of [...expected, ...found]) {
        if (!expected.has(to) || !found.has(to)) throw asymmetric(labelText(label))
        for (const { holds, name } of this.ofSteps) if (to !== other && !holds(other, to)) throw asymmetric(name)
      }
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      throw asymmetric(error.label < 0 ? "a property that throws" : labelText(error.label))
    }
  }

  private renamedState(state: number, renaming: number): number {
    const { states } = this.twin
    return states.rows.add(this.renamings.imageOfRow(states.row(state), renaming), 0, states.width)
  }
}
