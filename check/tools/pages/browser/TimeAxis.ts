// The labels of a time axis: round times since the start of the history, placed so that no two overlap. Columns are
// equally far apart whatever their times, so round times fall between them at uneven distances.
import type { Clock } from "../Picture.ts"
import type { Viewport } from "./Viewport.ts"

export interface Tick {
  readonly x: number
  readonly text: string
}

/** The pixels that are kept free between a label and the next tick. */
const tickGap = 28
/** A stretch of so many pixels gets a label even if its times are less round than the others. */
const wideStretch = 250

/** The word for a unit of each clock. The unit of a file's own clock is unknown. */
const unitWords = { event: "events", microsecond: "seconds", tick: "clock ticks" } as const

export const clockName = ({ unit }: Clock): string => unitWords[unit]

const elapsedText = ({ unit }: Clock, elapsed: number): string => {
  if (unit === "microsecond") return `${(elapsed / 1e6).toLocaleString("en", { maximumFractionDigits: 6 })} s`
  return `+${elapsed.toLocaleString("en")}`
}

/** The integer from `low` to `high` that is a multiple of the largest round step, if that is at least `finest`. */
const roundest = (low: number, high: number, finest: number): number | undefined => {
  for (let power = 10 ** Math.ceil(Math.log10(Math.max(1, high))); power >= 1; power /= 10) {
    for (const step of [5 * power, power]) {
      const nearest = Math.round((low + high) / 2 / step) * step
      if (step >= finest && nearest >= low && nearest <= high) return nearest
    }
  }
  return undefined
}

/** The ticks from pixel `left` to the right edge, in order. A label stands to the right of its tick. */
export const timeTicks = (
  port: Viewport,
  clock: Clock,
  left: number,
  widthOf: (text: string) => number
): ReadonlyArray<Tick> => {
  const { times } = port.scene
  const last = times.length - 1
  const elapsed = (column: number): number => times[Math.min(last, column)]! - clock.start
  const timeAt = (x: number): number => {
    const column = Math.max(0, Math.min(last, port.columnAt(x)))
    const before = Math.floor(column)
    return elapsed(before) + (column - before) * (elapsed(before + 1) - elapsed(before))
  }
  const columnOf = (time: number): number => {
    const after = times.findIndex((t) => t - clock.start >= time)
    return after <= 0 ? 0 : after - (elapsed(after) - time) / (elapsed(after) - elapsed(after - 1))
  }
  const finest = (timeAt(port.width) - timeAt(left)) / 40
  const between = (from: number, to: number): ReadonlyArray<Tick> => {
    const latest = to - widthOf(elapsedText(clock, Math.floor(timeAt(to))))
    if (latest < from) return []
    const time = roundest(timeAt(from), timeAt(latest), to - from < wideStretch ? finest : 0)
    if (time === undefined) return []
    const [x, text] = [port.xOf(columnOf(time)), elapsedText(clock, time)]
    const end = x + widthOf(text)
    // Beyond the first and the last column the time stands still, and its tick lies elsewhere.
    if (x < from || end > to) return []
    return [...between(from, x - tickGap), { x, text }, ...between(end + tickGap, to)]
  }
  return last < 0 ? [] : between(left, port.width - 4)
}
