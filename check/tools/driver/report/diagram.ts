/** Events as a space-time diagram in SVG: a lane for each server, a row for each event, an arrow for each message. */
import type { ServerId, State } from "../adapter/protocol.ts"
import { nameOf } from "../run/Violation.ts"
import { voteText } from "./story.ts"
import type { Event } from "./story.ts"

/** The sizes of a diagram, in pixels. The page's list of events has rows of the same height. */
export interface Layout {
  readonly name: "wide" | "compact"
  readonly rowHeight: number
  /** The top part of a row, which is left free for the event's text. */
  readonly textHeight: number
  readonly laneWidth: number
  readonly boxWidth: number
  /** The lines of a box above the log. */
  readonly caption: (role: string, term: string, vote: string) => ReadonlyArray<string>
}

/** Five lanes and the list of events beside them fit a window of 1,366 pixels. */
export const wide: Layout = {
  name: "wide",
  rowHeight: 62,
  textHeight: 0,
  laneWidth: 196,
  boxWidth: 172,
  caption: (role, term, vote) => [`${role}, ${term}, ${vote}`]
}

/** Three lanes fit a window of 390 pixels. */
export const compact: Layout = {
  name: "compact",
  rowHeight: 142,
  textHeight: 60,
  laneWidth: 118,
  boxWidth: 94,
  caption: (role, term, vote) => [role, term, vote]
}

export const headHeight = 30
const lineHeight = 11
const cellWidth = 27

const laneX = ({ laneWidth }: Layout, server: ServerId): number => (server - 0.5) * laneWidth

const rect = (look: string, x: number, y: number, width: number, height: number): string =>
  `<rect class="${look}" x="${x}" y="${y}" width="${width}" height="${height}" rx="3"/>`

/** The diagram has numbers and fixed words only, so nothing needs escaping. */
const text = (look: string, x: number, y: number, words: string | number): string =>
  `<text class="${look}" x="${x}" y="${y}">${words}</text>`

/** The end of the log, a cell for each entry: its index and term above, its value below. */
const cells = ({ commit, log, snapshot: [base, baseTerm] }: State, cellCount: number, x: number, y: number): string => {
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

const box = (layout: Layout, { role, server }: Event, state: State, y: number, mark: string): string => {
  const lines = layout.caption(role, `term ${state.term}`, `vote ${voteText(state)}`)
  const [width, height] = [layout.boxWidth, 43 + lines.length * lineHeight]
  const [x, top] = [laneX(layout, server) - width / 2, y - height / 2]
  return rect(`state ${role} ${mark}`, x, top, width, height)
    + lines.map((line, n) => text("", x + 6, top + 15 + n * lineHeight, line)).join("")
    + cells(state, Math.floor((width - 6) / cellWidth), x + 6, top + 10 + lines.length * lineHeight)
}

/** `marks` has the style of some steps, by their numbers. */
export const diagram = (
  layout: Layout,
  events: ReadonlyArray<Event>,
  servers: ReadonlyArray<ServerId>,
  marks: ReadonlyMap<number, string>
): string => {
  const { boxWidth, laneWidth, name, rowHeight, textHeight } = layout
  const [width, height] = [servers.length * laneWidth, events.length * rowHeight]
  const rowY = (row: number): number => (row + 0.5) * rowHeight + textHeight / 2
  const rows = new Map(events.map(({ number }, row) => [number, row]))
  const hasBox = (event: Event | undefined): boolean =>
    event?.state !== undefined && (event.isChanged || event.op === "restart" || marks.has(event.number))
  const reach = (event: Event | undefined): number => hasBox(event) ? boxWidth / 2 : 5
  const lanes = servers.map((server) => `<path class="lane" d="M${laneX(layout, server)} 0V${height}"/>`)
  const names = servers.map((server) => text("name middle", laneX(layout, server), 20, nameOf(server)))
  const arrows = events.map((event, row) => {
    if (event.message === undefined) return ""
    const { from, sentIn, to } = event.message
    const sentRow = rows.get(sentIn)
    const side = Math.sign(to - from)
    const x0 = laneX(layout, from) + side * reach(events[sentRow ?? -1])
    const start = `M${x0} ${sentRow === undefined ? 0 : rowY(sentRow)}`
    if (event.op === "deliver") {
      return `<path class="message" d="${start}L${laneX(layout, to) - side * (reach(event) + 1)} ${rowY(row)}"/>`
    }
    const x1 = laneX(layout, to) - side * laneWidth / 2
    return `<path class="lost" d="${start}L${x1} ${rowY(row)}"/>${text("cross middle", x1, rowY(row) + 6, "×")}`
  })
  const points = events.map((event, row) =>
    hasBox(event)
      ? box(
        layout,
        event,
        event.state!,
        rowY(row),
        marks.get(event.number) ?? (event.op === "restart" ? "restart" : "")
      )
      : `<circle cx="${laneX(layout, event.server)}" cy="${rowY(row)}" r="4"/>`
  )
  const head = `<marker id="${name}-head" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" `
    + `orient="auto"><path d="M0 0L8 4L0 8z"/></marker>`
  return `<div class="diagram ${name}">`
    + `<svg class="names" width="${width}" height="${headHeight}">${names.join("")}</svg>`
    + `<svg width="${width}" height="${height}" role="img" aria-label="The servers' states and messages">`
    + `${[head, ...lanes, ...arrows, ...points].join("\n")}</svg></div>`
}
