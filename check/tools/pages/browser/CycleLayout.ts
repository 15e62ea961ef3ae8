// The geometry of a dependency cycle in pixels: a frame for each transaction from start to end, a box for each of its
// steps, and labelled arrows. Each transaction has a lane of its own, and the labels stand between the lanes.
import type { Step } from "../Picture.ts"
import type { Arrow, Bar } from "./Scene.ts"
import { barHeight, gutter } from "./Viewport.ts"
import type { Viewport } from "./Viewport.ts"

export interface Box {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

export interface TextBox extends Box {
  readonly text: string
}

/** The text for one step, or the count of some steps that are left out. `step` is the position of the first. */
interface StepLabel {
  readonly text: string
  readonly step: number
  readonly isJoined: boolean
}

export interface Place {
  readonly x: number
  readonly y: number
}

export interface CycleLayout {
  readonly transactions: ReadonlyArray<{
    readonly bar: Bar
    readonly frame: Box
    readonly steps: ReadonlyArray<TextBox & StepLabel>
  }>
  readonly arrows: ReadonlyArray<{
    readonly item: number
    /** The corners of its line, from tail to tip. */
    readonly line: readonly [Place, Place, Place, Place]
    readonly label: TextBox
  }>
}

type WidthOf = (text: string) => number

const frameHeight = 32
const arrowLabelHeight = 14
/** An arrow bends so far from the middle of a lane, which is beyond the labels. */
const bend = frameHeight / 2 + arrowLabelHeight + 7
/** The pixels around the text of a step, and between two steps. */
export const stepPadding = 5

export const cycleLayout = (port: Viewport, widthOf: WidthOf): CycleLayout => {
  const { arrows, bars } = port.scene
  const transactions = bars.map((bar) => {
    const x = port.xOf(bar.from)
    const width = Math.max(3, port.xOf(bar.drawnTo) - x)
    const frame = { x, y: port.yOf(bar.lane) - frameHeight / 2, width, height: frameHeight }
    return { bar, frame, steps: stepBoxes(port, bar, frame, widthOf) }
  })
  const endsOf = ({ fromLane, steps, toLane }: Arrow): readonly [Place, Place] => {
    const [source, target] = [transactions[fromLane]!, transactions[toLane]!]
    const isDown = toLane > fromLane
    // An order in time joins the end of one transaction and the start of the next.
    if (steps === undefined) return [edgeOf(source.frame, 1, isDown), edgeOf(target.frame, 0, !isDown)]
    // Arrows in opposite directions stay apart, even between the same two steps.
    const share = isDown ? 0.35 : 0.65
    const [from, to] = [source, target].map((each, n) => each.steps.find(({ step }) => step === steps[n])!)
    return [edgeOf(from!, share, isDown), edgeOf(to!, share, !isDown)]
  }
  return {
    transactions,
    arrows: arrows.map((arrow) => {
      const [from, to] = endsOf(arrow)
      const sign = Math.sign(to.y - from.y)
      const beyond = (lane: number, pixels: number): number => port.yOf(lane) + sign * pixels
      // An arrow leaves its lane at a right angle, and has its label there. One arrow leaves a lane, so no labels meet.
      const y = beyond(arrow.fromLane, frameHeight / 2 + 3 + arrowLabelHeight / 2)
      const width = widthOf(arrow.label) + 6
      // The label moves aside for the tip of an arriving arrow.
      const tip = arrows.filter(({ toLane }) => toLane === arrow.fromLane).map((other) => endsOf(other)[1])
        .find((place) => Math.abs(place.x - from.x) < width / 2 + 6 && Math.abs(place.y - y) < frameHeight)
      const aside = (other: number): number => (other > from.x ? from.x - width - 4 : from.x + 4)
      const label = { x: tip === undefined ? from.x - width / 2 : aside(tip.x), y: y - arrowLabelHeight / 2, width }
      const first = { x: from.x, y: beyond(arrow.fromLane, bend) }
      const second = { x: to.x, y: beyond(arrow.toLane, -bend) }
      const line = [from, first, second, to] as const
      return { item: arrow.item, line, label: { ...label, height: arrowLabelHeight, text: arrow.label } }
    })
  }
}

const edgeOf = ({ height, width, x, y }: Box, share: number, isBottom: boolean): Place => ({
  x: x + share * width,
  y: isBottom ? y + height : y
})

/**
 * The ways to label the steps, from the most detailed on. The important steps and the others each take one of their
 * labels, or the others are only counted. So no label is cut, and no two steps come to look the same.
 */
const labellings = [[0, 0], [0, 1], [1, 1], [1, 2], [2, 2], [0], [1], [2]] as const

const stepLabels = (
  steps: ReadonlyArray<Step>,
  joined: ReadonlySet<number>,
  [ofImportant, ofOthers]: (typeof labellings)[number]
): ReadonlyArray<StepLabel> => {
  const formOf = (step: number): number | undefined =>
    (joined.size > 0 ? joined.has(step) : steps[step]!.isCited) ? ofImportant : ofOthers
  const labels: Array<StepLabel> = []
  for (let step = 0, next = 1; step < steps.length; step = next++) {
    const form = formOf(step)
    if (form === undefined) { while (next < steps.length && formOf(next) === undefined) next++ }
    const text = form === undefined ? `+${next - step}` : steps[step]!.labels[form]!
    labels.push({ text, step, isJoined: joined.has(step) })
  }
  return labels
}

/**
 * The steps in their order. A history has no times for steps, so they are spread over the frame, and reach beyond a
 * frame that is too short.
 */
const stepBoxes = (
  port: Viewport,
  { lane, steps = [] }: Bar,
  frame: Box,
  widthOf: WidthOf
): CycleLayout["transactions"][number]["steps"] => {
  const joined = new Set(
    port.scene.arrows.flatMap(({ fromLane, steps: ends, toLane }) =>
      ends?.filter((_, n) => [fromLane, toLane][n] === lane) ?? []
    )
  )
  const boxWidth = ({ text }: StepLabel): number => widthOf(text) + 2 * stepPadding
  const lengthOf = (some: ReadonlyArray<StepLabel>): number =>
    some.reduce((sum, label) => sum + boxWidth(label) + stepPadding, stepPadding)
  const choices = labellings.map((labelling) => stepLabels(steps, joined, labelling))
  const labels = choices.find((some) => some.length * stepPadding < port.room && lengthOf(some) <= port.room)
    ?? choices.at(-1)!
  const length = Math.max(frame.width, lengthOf(labels))
  const gap = stepPadding + (length - lengthOf(labels)) / (labels.length + 1)
  const centred = frame.x + (frame.width - length) / 2
  const isFrameSeen = frame.x >= gutter && frame.x + frame.width <= port.width
  let x = isFrameSeen ? Math.max(gutter, Math.min(centred, port.width - length)) : centred
  return labels.map((label) => {
    const width = boxWidth(label)
    x += gap + width
    return { ...label, x: x - width, y: port.topOf(lane), width, height: barHeight }
  })
}
