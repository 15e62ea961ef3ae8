/** Where the clients' timeline draws each operation. A position is a share of the timeline's width. */
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Verdict } from "../../../tools/linearizability/history/Result.ts"
import type { Engine } from "../cluster/Engine.ts"
import { judge } from "../cluster/verdict.ts"
import { clientNameOf } from "./clientNames.ts"

export interface Bar {
  readonly operation: Operation
  readonly from: number
  readonly to: number
  /** An instant at which the operation could have taken effect, if the history is linearizable. */
  readonly star: number | undefined
  /** Whether the operation is a read whose reply no order explains. */
  readonly isInConflict: boolean
}

export interface Lane {
  readonly client: string
  readonly bars: ReadonlyArray<Bar>
}

type Span = Pick<Bar, "from" | "to">

/** The width between a reply and the next request, in labels. */
const GAP = 0.15
/** The least width of the timeline, in labels. */
const LEAST_WIDTH = 4.5

/** Only the order of requests and replies matters, so the widths are chosen to fit the labels. */
const spansOf = (history: ReadonlyArray<Operation>): ReadonlyArray<Span> => {
  const ends = history.flatMap(({ call, return: reply }) => [
    { time: call, isCall: true },
    // An operation that returns in the step of its call still has a bar.
    { time: reply === null ? Infinity : reply + 0.5, isCall: false }
  ]).toSorted((a, b) => a.time === b.time ? 0 : a.time - b.time)
  const offsets = new Map<number, number>()
  let offset = 0
  for (const [n, { isCall, time }] of ends.entries()) {
    const previous = ends[n - 1]
    if (previous !== undefined && previous.time !== time) offset += previous.isCall ? 1 : isCall ? GAP : 0.5
    offsets.set(time, offset)
  }
  const width = Math.max(LEAST_WIDTH, offset)
  return history.map(({ call, return: reply }) => ({
    from: offsets.get(call)! / width,
    to: offsets.get(reply === null ? Infinity : reply + 0.5)! / width
  }))
}

/** One star in each span, from left to right: midway between its earliest and its latest possible place. */
const starsOf = (spans: ReadonlyArray<Span>): ReadonlyArray<number> => {
  const step = 0.01 / spans.length
  const earliest: Array<number> = []
  for (const { from } of spans) earliest.push(Math.max(from, earliest.at(-1) ?? 0) + step)
  const latest: Array<number> = []
  for (const { to } of spans.toReversed()) latest.unshift(Math.min(to, latest[0] ?? 1) - step)
  return earliest.map((place, n) => (place + latest[n]!) / 2)
}

/** The lanes of the clients, and the checker's verdict. A client gets a further lane where its operations overlap. */
export const historyBarsOf = (engine: Engine, m: RaftMoment): { lanes: ReadonlyArray<Lane>; verdict: Verdict } => {
  const history = engine.historyOf(m)
  const { core, orders, verdict } = judge(history)
  const spans = spansOf(history)
  const stars = new Map(orders.flatMap((rows) => {
    const places = starsOf(rows.map((row) => spans[row]!))
    return rows.map((row, n) => [row, places[n]!] as const)
  }))
  const lanes: Array<{ client: string; bars: Array<Bar> }> = []
  for (const [row, operation] of history.entries()) {
    const isInConflict = operation.op === "get" && core.includes(row)
    const bar: Bar = { operation, ...spans[row]!, star: stars.get(row), isInConflict }
    const client = clientNameOf(engine, m, operation)
    const free = lanes.find((lane) => lane.client === client && lane.bars.at(-1)!.to <= bar.from)
    if (free === undefined) lanes.push({ client, bars: [bar] })
    else free.bars.push(bar)
  }
  return { lanes: lanes.toSorted((a, b) => a.client.localeCompare(b.client)), verdict }
}
