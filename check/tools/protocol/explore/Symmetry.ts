/** Symmetry reduction: states that differ only by a renaming of interchangeable names are one node of the search. */
import { absent, Ints, PairMap } from "../../explorer/Tables.ts"
import { labelText } from "../finding/index.ts"
import { Thrown } from "../twin/index.ts"
import type { Check, Twin } from "../twin/index.ts"
import { numberOf, ProtocolError, show, valueOf } from "../values/index.ts"
import { Rows } from "../values/Rows.ts"

type Renaming = ReadonlyMap<unknown, string>

/** Seven interchangeable names. Each new state is compared under every renaming. */
const mostRenamings = 5040
/** So many renamed states are audited, node by node; after that, one for every `nodesPerAudit` nodes. */
const [firstAudits, nodesPerAudit] = [5000, 16]

const permutations = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.length === 0 ? [[]]
    : names.flatMap((name, k) => permutations(names.toSpliced(k, 1)).map((rest) => [name, ...rest]))

/** The identity comes first. */
const renamingsOf = (groups: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<Renaming> => {
  const names = Array.isArray(groups) && groups.every(Array.isArray) ? groups.flat() : []
  if (names.length === 0 || names.some((name) => typeof name !== "string") || new Set(names).size < names.length) {
    throw new ProtocolError(`symmetry must be groups of distinct strings, such as [["a", "b"]]`)
  }
  const count = groups.reduce((all, group) => group.reduce((product, _, k) => product * (k + 1), all), 1)
  if (count > mostRenamings) throw new ProtocolError(`symmetry has ${count} renamings; the limit is ${mostRenamings}`)
  return groups
    .map(permutations)
    .reduce((all, orders) => all.flatMap((head) => orders.map((order) => [...head, ...order])))
    .map((images) => new Map(names.map((name, k) => [name, images[k]!])))
}

const renamed = (value: unknown, by: Renaming): unknown => {
  if (typeof value !== "object" || value === null) return by.get(value) ?? value
  if (Array.isArray(value)) return value.map((item) => renamed(item, by))
  if (value instanceof Set) return new Set([...value].map((element) => renamed(element, by)))
  const pairs = (value instanceof Map ? [...value] : Object.entries(value))
    .map(([key, at]) => [renamed(key, by), renamed(at, by)] as const)
  return value instanceof Map ? new Map(pairs) : Object.fromEntries(pairs)
}

export class Symmetry<S extends object> {
  readonly note: string
  private readonly twin: Twin<S>
  private readonly renamings: ReadonlyArray<Renaming>
  private readonly ofStates: ReadonlyArray<Check>
  private readonly ofSteps: ReadonlyArray<Check>
  /** From a composite value and a renaming to the renamed value. */
  private readonly images = new PairMap()
  /** Per node: the least renaming of its state, and the state. */
  private readonly classes = new Rows()
  private readonly firsts = new Ints()
  private audits = 0

  constructor(
    twin: Twin<S>,
    groups: ReadonlyArray<ReadonlyArray<string>>,
    ofStates: ReadonlyArray<Check>,
    ofSteps: ReadonlyArray<Check>
  ) {
    this.twin = twin
    this.renamings = renamingsOf(groups)
    this.ofStates = ofStates
    this.ofSteps = ofSteps
    this.note = `assumes that the names in ${groups.map(show).join(" and in ")} are interchangeable`
  }

  stateOf(node: number): number {
    return this.firsts.items[node]!
  }

  /** The node of a state's class. Nodes are numbered in the order of their first appearance. */
  nodeOf(state: number): number {
    const { states } = this.twin
    const least = new Int32Array(states.width)
    let candidates = this.renamings.map((_, k) => k)
    for (let place = 0; place < states.width; place++) {
      const images = candidates.map((renaming) => this.image(states.part(state, place), renaming))
      least[place] = images.reduce((a, b) => Math.min(a, b))
      candidates = candidates.filter((_, k) => images[k] === least[place])
    }
    const node = this.classes.add(least, 0, states.width)
    if (node === this.firsts.length) this.firsts.push(state)
    return node
  }

  /** Throws if a renaming of the node's state has other steps, or other truth values, than the state itself. */
  audit(node: number, withSteps: boolean): void {
    const { length } = this.renamings
    if (this.audits < firstAudits) for (let k = 1; k < length; k++) this.compare(this.stateOf(node), k, withSteps)
    else if (node % nodesPerAudit === 0) this.compare(this.stateOf(node), 1 + this.audits % (length - 1), withSteps)
  }

  private compare(state: number, renaming: number, withSteps: boolean): void {
    this.audits++
    const other = this.renamedState(state, renaming)
    const asymmetric = (name: string): ProtocolError => {
      const moved = [...this.renamings[renaming]!].flatMap(([a, b]) => a === b ? [] : [`${show(a)} to ${show(b)}`])
      const where = show(this.twin.state(state))
      return new ProtocolError(`${name} is not symmetric: renaming ${moved.join(", ")} changes its result in ${where}`)
    }
    try {
      for (const { holds, name } of this.ofStates) if (holds(state) !== holds(other)) throw asymmetric(name)
      if (!withSteps) return
      const [expected, found] = [new Map<number, number>(), new Map<number, number>()]
      this.twin.next(state, (label, to) => expected.set(this.renamedState(to, renaming), this.image(label, renaming)))
      this.twin.next(other, (label, to) => found.set(to, label))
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
    const row = Int32Array.from(states.variables, (_, place) => this.image(states.part(state, place), renaming))
    return states.rows.add(row, 0, states.width)
  }

  private image(value: number, renaming: number): number {
    const known = value < 0 ? absent : this.images.get(value, Math.imul(renaming, 0x85ebca6b))
    if (known !== absent) return known
    const image = numberOf(renamed(valueOf(value), this.renamings[renaming]!))
    if (value >= 0) this.images.set(value, Math.imul(renaming, 0x85ebca6b), image)
    return image
  }
}
