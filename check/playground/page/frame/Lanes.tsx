/** A Raft run as a space-time diagram: a lane for each server, and a line for each delivered message. */
import type { JSX } from "preact"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/story/Moment.ts"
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

  const lanes = ({ last: { depth, down, partition, servers } }: Column<RaftMoment>) =>
    ids.map((id) => {
      const { currentTerm, role } = servers.get(id)!
      const isCutOff = partition.some((group) => group.includes(id) && group.length <= ids.length / 2)
      const kind = down.has(id) ? "down" : role === "leader" ? "leader" : "up"
      return (
        <>
          {isCutOff && <path class="timeline-cut" d={`M${x(depth)} ${y(id)}h${pitch}`} stroke-width={spacing} />}
          <path class={`timeline-${kind}`} d={`M${x(depth)} ${y(id)}h${pitch}`} stroke={colour(currentTerm)} />
        </>
      )
    })

  const message = ({ first, last: { depth, event: { flights, message, type } } }: Column<RaftMoment>) => {
    if (first.depth < depth || message === undefined || type !== "deliver") return null
    const from = x(flights[0]?.sentAt ?? depth - 1)
    const d = `M${from} ${y(message.source)}L${x(depth)} ${y(message.dest)}`
    return <path class={`timeline-message ${depth === now ? "now" : ""}`} d={d} stroke={colour(message.term)} />
  }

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
        {[lanes, message, mark].map((draw) => (
          <g>
            {columns.map((column) => (
              <g key={column.first.depth} opacity={column.first.depth > now ? 0.35 : 1}>{draw(column)}</g>
            ))}
          </g>
        ))}
      </g>
      {ids.map((id) => <text class="timeline-name" x={8} y={y(id)} font-size={Math.min(11, spacing + 1)}>{id}</text>)}
    </>
  )
}
