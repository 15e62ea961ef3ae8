/** The branch on screen from its first step to its last. Only the columns that fit are drawn. */
import type { JSX } from "preact"
import { useRef } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { useSize } from "../cluster/useSize.ts"
import { pauseAt, useSession } from "../session/session.ts"
import type { Node, Session } from "../session/session.ts"
import { branchOf } from "./branches.ts"
import { columnsOf, isRoutine, windowStart } from "./columns.ts"
import type { Column } from "./columns.ts"
import { Lanes } from "./Lanes.tsx"
import { flagOf, Ruler } from "./Ruler.tsx"
import { TimelineControls } from "./TimelineControls.tsx"

const left = 30
const top = 16

/** The narrowest and the widest column. The steps of a model have their text in the column. */
const pitches = { raft: [12, 36], model: [136, 190] } as const

const titleOf = ({ first, last }: Column<Node>): string =>
  first === last
    ? `Step ${last.moment.depth}: ${last.moment.line || "the start"}`
    : `Steps ${first.moment.depth} to ${last.moment.depth}: heartbeats and lost messages`

const momentsOf = ({ first, last }: Column<Node>) => ({ first: first.moment, last: last.moment }) as Column<RaftMoment>

/** A model's step in words. */
const textOf = ({ engine }: Session, { moment }: Node): string =>
  moment.kind === "model" && moment.depth > 0 ? engine.describeModelStep(moment) : "start"

export const Timeline = (): JSX.Element => {
  const session = useSession()
  const { depth: now, kind } = session.node.moment
  const [box, width, height] = useSize<HTMLDivElement>()
  const start = useRef(0)

  const branch = branchOf(session.node)
  const [narrowest, widest] = pitches[kind]
  const room = Math.max(narrowest, width - left - 12)
  const size = Math.floor(room / narrowest)
  const all = columnsOf(
    branch,
    (node) => branch.length > size && node.moment.kind === "raft" && isRoutine(node.moment) && !flagOf(session, node)
  )
  const columnAt = new Uint32Array(branch.length)
  all.forEach(({ first, last }, n) => columnAt.fill(n, first.moment.depth, last.moment.depth + 1))
  const cursor = columnAt[now]!
  start.current = windowStart(start.current, cursor, size, all.length)
  const columns = all.slice(start.current, start.current + size)
  const pitch = Math.min(widest, room / columns.length)
  const xAt = (column: number): number => left + (column + 0.5) * pitch
  const x = (depth: number): number => xAt(columnAt[depth]! - start.current)
  const scale = { x, pitch, top, bottom: height - 3 }

  return (
    <section class="panel timeline" aria-label="Timeline">
      <div ref={box} class="timeline-diagram">
        <svg role="img" aria-label={titleOf(all[cursor]!)}>
          <rect class="timeline-cursor" x={x(now) - pitch / 2} y={2} width={pitch} height={height - 4} rx={5} />
          {kind === "raft" && <Lanes columns={columns.map(momentsOf)} now={now} {...scale} />}
          <Ruler session={session} columns={columns} offset={start.current} width={width} {...scale} />
          {columns.map((column, n) => (
            <g
              key={column.first.moment.depth}
              class="timeline-column"
              onClick={() => pauseAt(column.last)}
            >
              <title>{titleOf(column)}</title>
              {kind === "model" && (
                <foreignObject x={xAt(n) - pitch / 2 + 3} y={top + 2} width={pitch - 6} height={height - top - 8}>
                  <p class={n + start.current > cursor ? "later" : ""}>{textOf(session, column.last)}</p>
                </foreignObject>
              )}
              <rect x={xAt(n) - pitch / 2} y={2} width={pitch} height={height - 4} rx={5} />
            </g>
          ))}
        </svg>
      </div>
      <TimelineControls branch={branch} />
    </section>
  )
}
