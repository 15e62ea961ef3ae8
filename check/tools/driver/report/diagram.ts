/** Events as a space-time diagram in SVG: a lane for each server, a row for each event, an arrow for each message. */
import type { ServerId, State } from "../adapter/protocol.ts"
import { nameOf } from "../run/Violation.ts"
import { voteText } from "./story.ts"
import type { Event } from "./story.ts"

/** Pixels. The page's list of events has rows of the same height. */
export const rowHeight = 62
export const headHeight = 30
/** Five lanes and the list of events fit a window of 1,366 pixels. */
export const laneWidth = 196
const boxWidth = 172
const boxHeight = 54
const cellWidth = 27
const cellCount = 6

const laneX = (server: ServerId): number => (server - 0.5) * laneWidth

const rect = (look: string, x: number, y: number, width: number, height: number): string =>
  `<rect class="${look}" x="${x}" y="${y}" width="${width}" height="${height}" rx="3"/>`

/** The diagram has numbers and fixed words only, so nothing needs escaping. */
const text = (look: string, x: number, y: number, words: string | number): string =>
  `<text class="${look}" x="${x}" y="${y}">${words}</text>`

/** The end of the log, a cell for each entry: its index and term above, its value below. */
const cells = ({ commit, log, snapshot: [base, baseTerm] }: State, x: number, y: number): string => {
  const all = [
    ...base === 0 ? [] : [{ index: base, term: baseTerm, value: "snap" }],
    ...log.map(([term, value], n) => ({ index: base + n + 1, term, value: value ?? "·" }))
  ]
  if (all.length === 0) return text("small muted", x + 2, y + 18, "empty log")
  return all.slice(-cellCount).map(({ index, term, value }, n) => {
    const left = x + n * cellWidth
    return rect(`entry term${term % 5}${index <= commit ? " committed" : ""}`, left, y, cellWidth - 2, 28)
      + text("small middle", left + cellWidth / 2 - 1, y + 11, `${index}/${term}`)
      + text(value === "snap" ? "small middle" : "middle", left + cellWidth / 2 - 1, y + 24, value)
  }).join("")
}

const box = ({ role, server }: Event, state: State, y: number, mark: string): string => {
  const [x, top] = [laneX(server) - boxWidth / 2, y - boxHeight / 2]
  return rect(`state ${role} ${mark}`, x, top, boxWidth, boxHeight)
    + text("", x + 6, top + 15, `${role}, term ${state.term}, vote ${voteText(state)}`)
    + cells(state, x + 6, top + 21)
}

/** `marks` has the style of some steps, by their numbers. */
export const diagram = (
  events: ReadonlyArray<Event>,
  servers: ReadonlyArray<ServerId>,
  marks: ReadonlyMap<number, string>
): string => {
  const [width, height] = [servers.length * laneWidth, events.length * rowHeight]
  const rowY = (row: number): number => (row + 0.5) * rowHeight
  const rows = new Map(events.map(({ number }, row) => [number, row]))
  const hasBox = (event: Event | undefined): boolean =>
    event?.state !== undefined && (event.isChanged || event.op === "restart" || marks.has(event.number))
  const reach = (event: Event | undefined): number => hasBox(event) ? boxWidth / 2 : 5
  const lanes = servers.map((server) => `<path class="lane" d="M${laneX(server)} 0V${height}"/>`)
  const names = servers.map((server) => text("name middle", laneX(server), 20, nameOf(server)))
  const arrows = events.map((event, row) => {
    if (event.message === undefined) return ""
    const { from, sentIn, to } = event.message
    const sentRow = rows.get(sentIn)
    const side = Math.sign(to - from)
    const x0 = laneX(from) + side * reach(events[sentRow ?? -1])
    const start = `M${x0} ${sentRow === undefined ? 0 : rowY(sentRow)}`
    if (event.op === "deliver") {
      return `<path class="message" d="${start}L${laneX(to) - side * (reach(event) + 1)} ${rowY(row)}"/>`
    }
    const x1 = laneX(to) - side * laneWidth / 2
    return `<path class="lost" d="${start}L${x1} ${rowY(row)}"/>${text("cross middle", x1, rowY(row) + 6, "×")}`
  })
  const points = events.map((event, row) =>
    hasBox(event)
      ? box(event, event.state!, rowY(row), marks.get(event.number) ?? (event.op === "restart" ? "restart" : ""))
      : `<circle cx="${laneX(event.server)}" cy="${rowY(row)}" r="4"/>`
  )
  const head = `<marker id="head" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto">`
    + `<path d="M0 0L8 4L0 8z"/></marker>`
  return `<div class="diagram"><svg class="names" width="${width}" height="${headHeight}">${names.join("")}</svg>`
    + `<svg width="${width}" height="${height}" role="img" aria-label="The servers' states and messages">`
    + `${[head, ...lanes, ...arrows, ...points].join("\n")}</svg></div>`
}
