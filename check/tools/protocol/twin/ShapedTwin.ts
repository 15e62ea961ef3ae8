/**
 * The state machine of a protocol whose results depend on the path to a state. Two states are one only if Node cannot
 * tell them apart. Such a graph may be endless, as when a Set gets ever more equal records.
 */
import type { ProtocolError } from "../values/index.ts"
import type { Observer, PlainState, PlainStep } from "./Plain.ts"
import { PlainTwin } from "./PlainTwin.ts"
import type { Protocol } from "./Protocol.ts"
import { Shapes } from "./Shapes.ts"

/** The shapes of the steps' targets may have so many words in all, and so many more per step of the graph of values. */
const [baseWords, wordsPerStep] = [2_000_000, 500]

export class ShapedTwin<S extends object> extends PlainTwin<S> {
  private readonly shapes = new Shapes(this.plain)
  private readonly numbers = new Map<string, number>()
  private readonly refusal: ProtocolError
  private wordsLeft: number

  /** `refusal` is thrown if the graph is too large. `stepCount` is the size of the graph of values. */
  constructor(protocol: Protocol<S>, refusal: ProtocolError, stepCount: number) {
    super(protocol)
    this.refusal = refusal
    this.wordsLeft = baseWords + wordsPerStep * stepCount
    const { init } = this.plain
    for (const start of init) this.numbers.set(this.keyOf(start), this.states.numberOf(start.row))
    if (this.numbers.size > this.init.length) throw refusal
  }

  /** The first path to a state is one that Node takes. */
  override confirm(): void {}

  override numberOf(plain: PlainState<S>): number {
    const key = this.keyOf(plain)
    const { rows, width } = this.states
    // Equal rows with different hashes get different numbers.
    if (!this.numbers.has(key)) this.numbers.set(key, rows.add(plain.row, 0, width, Math.imul(rows.count, 0x9e3779b1)))
    return this.numbers.get(key)!
  }

  protected override stepsOf(from: PlainState<S>): ReadonlyArray<PlainStep<S>> {
    const steps = this.plain.steps(from)
    this.shapes.learn(from, steps)
    return steps
  }

  /** A step property is true of a step that changes no value. */
  protected override observe(observer: Observer<S>, from: PlainState<S>, to?: PlainState<S>): number {
    return to?.row.every((value, k) => value === from.row[k]) ? 1 : super.observe(observer, from, to)
  }

  private keyOf({ object, row }: PlainState<S>): string {
    const words = this.shapes.of(object)
    if ((this.wordsLeft -= words.length) < 0) throw this.refusal
    return `${row.join()} ${words.join()}`
  }
}
