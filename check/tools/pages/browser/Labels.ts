// The layout of the labels of bars. A label is whole or absent: it is inside its bar if it fits, and otherwise on the
// first free line below the bar, within the bar's lane.
import { printable } from "../text.ts"
import type { Bar, Mark } from "./Scene.ts"
import { barHeight, captionLine, gutter } from "./Viewport.ts"
import type { Viewport } from "./Viewport.ts"

/** The width of a text in pixels, in the normal or the small font. */
export type Measure = (text: string, isSmall: boolean) => number

/** A label in a box whose top left corner is at `x` and `y`. */
export interface Label {
  readonly bar: Bar
  readonly lines: ReadonlyArray<string>
  readonly isSmall: boolean
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
  /** For a label below its bar, the x of the vertical line that joins both. */
  readonly stem?: number
}

const innerLine = 10
/** Pixels from the middle of a bar to the first line below it. */
const captionTop = barHeight / 2 + 2
/** Pixels between a label below a bar and its neighbours or the edges of the view. */
const captionGap = 6
/** A narrower bar has a label only if it is important. */
const leastLabelled = 10
/** A label is wrapped only if the lines can be this wide, or if it is important and below its bar. */
const leastWrapped = 150
/** A lane has room for this many important labels, however close their bars are. */
const mostStacked = 4

const signs: Readonly<Record<Mark, string>> = { core: "◆ ", context: "◇ ", blocked: "■ ", none: "" }

const labelText = ({ label, mark }: Bar): string => signs[mark] + printable(label)

const isImportant = ({ isReadWhole = false, mark }: Bar): boolean => isReadWhole || mark !== "none"

/** Breaks a text after spaces and commas. A word that is wider than a line is broken anywhere. */
export const wrapped = (text: string, width: number, measure: Measure): ReadonlyArray<string> => {
  const fits = (part: string): boolean => measure(part, true) <= width
  if (fits(text)) return [text]
  const lines: Array<string> = []
  for (const piece of text.split(/(?<=[ ,])/).flatMap((word) => fits(word) ? [word] : Array.from(word))) {
    if (lines.length > 0 && fits(lines.at(-1) + piece)) lines[lines.length - 1] += piece
    else lines.push(piece)
  }
  return lines
}

/** The widest line below a bar. */
const captionRoom = (port: Viewport): number => port.room - 2 * captionGap

/**
 * The pixels that a lane needs below the middle of its bars, for its important labels or its longest one. They do not
 * depend on the zoom or the position, so lanes stay in place while the view moves.
 */
export const laneDepth = (port: Viewport, bars: ReadonlyArray<Bar>, measure: Measure): number => {
  const linesOf = (those: ReadonlyArray<Bar>, count: number): number =>
    those.toSorted((a, b) => b.label.length - a.label.length).slice(0, count)
      .reduce((sum, bar) => sum + wrapped(labelText(bar), captionRoom(port), measure).length, 0)
  return captionTop + captionLine * Math.max(linesOf(bars, 1), linesOf(bars.filter(isImportant), mostStacked))
}

/** The label inside the visible part of its bar, if it fits there. */
const innerLabel = (port: Viewport, bar: Bar, from: number, to: number, measure: Measure): Label | undefined => {
  // A point may lie where the bar begins, and an open bar has a torn end.
  const x = from + (port.scene.points.length > 0 ? 10 : 4)
  const room = to - x - (bar.to === Infinity ? 8 : 3)
  const text = labelText(bar)
  const isSmall = measure(text, false) > room
  const lines = isSmall && room >= leastWrapped ? wrapped(text, room, measure) : [text]
  const width = Math.max(...lines.map((line) => measure(line, isSmall)))
  const height = lines.length * innerLine
  if (width > room || height > barHeight) return undefined
  return { bar, lines, isSmall, x, y: port.yOf(bar.lane) - height / 2, width, height }
}

/** The labels of the visible bars of one lane. Important labels get their places first. */
export const laneLabels = (port: Viewport, bars: ReadonlyArray<Bar>, measure: Measure): ReadonlyArray<Label> => {
  const visible = bars.flatMap((bar) => {
    const [left, right] = port.edgesOf(bar)
    const [from, to] = [Math.max(left, gutter), Math.min(right, port.width)]
    return bar.label !== "" && to - from >= (isImportant(bar) ? 1 : leastLabelled) ? [{ bar, from, to }] : []
  })
  const labels: Array<Label> = []
  // Labels extend to the right, so in this order a stem passes to the left of the labels above its own.
  visible.sort((a, b) => Number(isImportant(b.bar)) - Number(isImportant(a.bar)) || b.from - a.from)
  for (const { bar, from, to } of visible) {
    const inner = innerLabel(port, bar, from, to, measure)
    const places = [...inner === undefined ? [] : [inner], ...captionsOf(port, bar, from, to, measure)]
    const free = places.find((place) => !labels.some((other) => collides(place, other)))
    if (free !== undefined) labels.push(free)
  }
  return labels
}

/** Whether a label would cover another. Only the stem of an important label may pass behind one. */
const collides = ({ bar, height, stem, width, x, y }: Label, other: Label): boolean => {
  const [left, right] = [other.x - captionGap, other.x + other.width + captionGap]
  // Half a pixel absorbs rounding errors.
  if (y + height < other.y + 0.5) return false
  if (y + 0.5 < other.y + other.height) return x < right && left < x + width
  return stem !== undefined && other.stem !== undefined && !isImportant(bar) && other.x < stem && stem < right
}

/**
 * The places for a label below its bar, from the top to the end of the lane. It starts at its bar. Only an important
 * label moves to the left where the view ends.
 */
const captionsOf = (port: Viewport, bar: Bar, from: number, to: number, measure: Measure): ReadonlyArray<Label> => {
  const stem = Math.min(from + 3, (from + to) / 2)
  const end = port.width - captionGap
  const room = isImportant(bar) ? captionRoom(port) : end - stem - 3
  const lines = room < leastWrapped && !isImportant(bar) ? [labelText(bar)] : wrapped(labelText(bar), room, measure)
  const width = Math.max(...lines.map((line) => measure(line, true)))
  if (width > room) return []
  const [x, height] = [Math.min(stem + 3, end - width), lines.length * captionLine]
  const places: Array<Label> = []
  for (let y = port.yOf(bar.lane) + captionTop; y + height < port.startOf(bar.lane + 1) + 0.5; y += captionLine) {
    places.push({ bar, lines, isSmall: true, x, y, width, height, stem })
  }
  return places
}
