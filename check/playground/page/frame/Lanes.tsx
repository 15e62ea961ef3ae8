/** A Raft run as a space-time diagram: a lane for each server, and a line for each delivered message. */
import type { JSX } from "preact"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Column, Scale } from "./columns.ts"

interface Props extends Scale {
  readonly columns: ReadonlyArray<Column<RaftMoment>>
  /** The depth of the step on screen. Later steps are pale. */
  readonly now: number
}

const colour = (term: number): string => `var(--term-${term % 8})`

export const Lanes = ({ bottom, columns, now, pitch, top, x }: Props): JSX.Element => {
  const { ids } = columns[0]!.first
  const spacing = (bottom - top) / ids.length
  const y = (id: ServerId): number => top + (ids.indexOf(id) + 0.5) * spacing
  const radius = Math.min(4, spacing / 2.8)

  // Lines of the same look share one path: an element for each would make a step of a long run slow.
  const paths = new Map<string, { kind: string; term: number; depth: number; d: string }>()
  const line = (kind: string, term: number, depth: number, d: string): void => {
    const key = `${kind} ${term % 8} ${depth > now}`
    paths.set(key, { kind, term, depth, d: (paths.get(key)?.d ?? "") + d })
  }
  for (const { first, last: { depth, down, event: { flights, message, type }, partition, servers } } of columns) {
    for (const [id, { currentTerm, role }] of servers) {
      const d = `M${x(depth).toFixed(1)} ${y(id).toFixed(1)}H${(x(depth) + pitch).toFixed(1)}`
      if (partition.some((group) => group.includes(id) && group.length <= ids.length / 2)) line("cut", 0, depth, d)
      line(down.has(id) ? "down" : role === "leader" ? "leader" : "up", currentTerm, depth, d)
    }
    if (first.depth === depth && message !== undefined && type === "deliver") {
      const d = `M${x(flights[0]?.sentAt ?? depth - 1)} ${y(message.source)}L${x(depth)} ${y(message.dest)}`
      line(depth === now ? "message now" : "message", message.term, depth, d)
    }
  }
  const opacity = (depth: number): number => depth > now ? 0.35 : 1

  const mark = ({ first, last: { depth, down, event, servers } }: Column<RaftMoment>) => {
    const symbol = (text: string, at: number, kind = "") => (
      <text class={`timeline-symbol ${kind}`} x={x(depth)} y={at}>{text}</text>
    )
    const middle = (top + bottom) / 2
    if (first.depth < depth) {
      return (
        <>
          <rect class="timeline-fold" x={x(depth) - 4.5} y={top} width={9} height={bottom - top} rx={3} />
          {symbol("≈", middle)}
        </>
      )
    }
    if (event.type === "partition" || event.type === "heal") {
      return <path class={`timeline-${event.type}`} d={`M${x(depth)} ${top}V${bottom}`} />
    }
    const id = event.server ?? event.message?.dest
    if (id === undefined) return null
    if (event.type === "drop") return symbol("⊘", y(id))
    if (event.type === "duplicate") return symbol("×2", y(id))
    if (down.has(id) && event.type !== "deliver") return symbol("✕", y(id), "bad")
    const ink = colour(servers.get(id)!.currentTerm)
    return <circle cx={x(depth)} cy={y(id)} r={radius} stroke={ink} fill={event.step ? ink : "var(--panel)"} />
  }

  return (
    <>
      <g class="timeline-plot">
        {[...paths].map(([key, { d, depth, kind, term }]) => (
          <path
            key={key}
            class={`timeline-${kind}`}
            d={d}
            stroke={colour(term)}
            stroke-width={kind === "cut" ? spacing : 1}
            opacity={opacity(depth)}
          />
        ))}
        {columns.map((column) => {
          const { depth } = column.first
          return <g key={depth} fill-opacity={opacity(depth)} stroke-opacity={opacity(depth)}>{mark(column)}</g>
        })}
      </g>
      {ids.map((id) => <text class="timeline-name" x={8} y={y(id)} font-size={Math.min(11, spacing + 1)}>{id}</text>)}
    </>
  )
}
