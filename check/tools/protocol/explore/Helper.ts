/** A further thread of a search. It has its own copy of the protocol, and expands the states that it is sent. */
import { Ints } from "../../explorer/Tables.ts"
import { Thrown } from "../twin/index.ts"
import type { Check, Twin } from "../twin/index.ts"
import { NeedsPlainObjects } from "../twin/Machine.ts"
import { Channel } from "../values/Channel.ts"
import type { Definitions } from "../values/Channel.ts"
import { ProtocolError } from "../values/index.ts"
import { releaseBorrowed } from "../values/numbers.ts"
import type { Symmetry } from "./Symmetry.ts"

/** The parts of a search that evaluate the protocol. */
export interface Evaluator<S extends object> {
  readonly twin: Twin<S>
  readonly ofStates: ReadonlyArray<Check>
  readonly symmetry: Symmetry<S> | undefined
}

export interface Job {
  readonly values: Definitions
  readonly nodes: ReadonlyArray<number>
  /** The rows of the nodes' states. */
  readonly rows: Int32Array
  /** Whether each node gets the audit of one renamed copy. */
  readonly auditsSymmetry: boolean
  readonly suspicions: ReadonlyArray<number>
}

export interface Expansions {
  readonly values: Definitions
  /** Per node: its flags, the number of its steps, and the flags of each step's target. */
  readonly flags: Int32Array
  /** All steps, in the form of `Steps.lists`. Those of the job's k-th node end at `ends[k]`. */
  readonly steps: Int32Array
  readonly ends: ReadonlyArray<number>
  readonly actions: ReadonlyArray<{ readonly wasEnabled: boolean; readonly returnedUndefined: boolean }>
  readonly hasSkippedAudits: boolean
  readonly suspicions: ReadonlyArray<number>
}

/** A helper's last reply. An exception of the protocol needs no details, because the search meets it itself. */
export type Failure =
  | { readonly failure: "refusal"; readonly message: string }
  | { readonly failure: "needsPlainObjects" | "exception" }

/** The flags of a state. With `isChecked`, the bit `firstTruth << k` is the truth of the k-th predicate. */
export const [isNotable, isChecked, firstTruth] = [1, 2, 4]
/** Further predicates are left to the search. */
export const mostTruths = 29

export class Helper<S extends object> {
  private readonly evaluator: Evaluator<S>
  private readonly channel = new Channel()
  /** Per state: 1 if the search knows it, or will by the time it reads the current reply. */
  private readonly known = new Ints()

  constructor(evaluator: Evaluator<S>) {
    this.evaluator = evaluator
  }

  reply(job: Job): Expansions | Failure {
    try {
      return this.expand(job)
    } catch (error) {
      if (error instanceof ProtocolError) return { failure: "refusal", message: error.message }
      if (error instanceof NeedsPlainObjects) return { failure: "needsPlainObjects" }
      if (error instanceof Thrown) return { failure: "exception" }
      throw error
    }
  }

  private expand({ auditsSymmetry, nodes, rows, suspicions, values }: Job): Expansions {
    const { channel, evaluator: { symmetry, twin, twin: { states } } } = this
    const [flags, steps] = [new Ints(), new Ints()]
    states.suspicions.merge(suspicions)
    channel.learn(values)
    const own = rows.map(channel.receive)
    const ends = nodes.map((node, k) => {
      releaseBorrowed()
      const from = states.rows.add(own, k * states.width, (k + 1) * states.width)
      const head = flags.length
      flags.push(0)
      flags.push(0)
      this.meets(from)
      twin.peek(from, (label, to) => {
        if (auditsSymmetry) symmetry!.noteStep(label, to)
        this.addStep(steps, label, from, to)
        flags.push(this.meets(to) ? this.check(to) : 0)
      })
      if (auditsSymmetry) symmetry!.auditOne(node, from, true)
      flags.items[head] = states.notable.has(from) ? isNotable : 0
      flags.items[head + 1] = flags.length - head - 2
      return steps.length
    })
    return {
      values: channel.flush(),
      flags: flags.items.slice(0, flags.length),
      steps: steps.items.slice(0, steps.length),
      ends,
      actions: twin.callers.map(({ returnedUndefined, wasEnabled }) => ({ returnedUndefined, wasEnabled })),
      hasSkippedAudits: states.hasSkippedAudits,
      suspicions: states.suspicions.bits
    }
  }

  /** True the first time for each state. */
  private meets(state: number): boolean {
    const { known } = this
    while (known.length <= state) known.push(0)
    const isNew = known.items[state] === 0
    known.items[state] = 1
    return isNew
  }

  private addStep(steps: Ints, label: number, from: number, to: number): void {
    const { channel, evaluator: { twin: { states } } } = this
    steps.push(channel.send(label))
    const count = steps.length
    steps.push(0)
    for (let place = 0; place < states.width; place++) {
      if (states.part(to, place) === states.part(from, place)) continue
      steps.push(place)
      steps.push(channel.send(states.part(to, place)))
      steps.items[count]!++
    }
  }

  private check(state: number): number {
    const { ofStates, twin } = this.evaluator
    let flags = isChecked
    for (let k = 0; k < ofStates.length && k < mostTruths; k++) if (ofStates[k]!.holds(state)) flags |= firstTruth << k
    return twin.states.notable.has(state) ? flags | isNotable : flags
  }
}
