/** The branch on screen from its first step to its last. Only the columns that fit are drawn. */
import type { JSX, RefObject } from "preact"
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import type { RaftMoment } from "../../../models/story/Moment.ts"
import { bugActsAt } from "../checker/index.ts"
import { pauseAt, useSession } from "../session/session.ts"
import type { Node, Session } from "../session/session.ts"
import { branchOf, nearestFork } from "./branches.ts"
import { columnsOf, isRoutine, windowStart } from "./columns.ts"
import type { Column } from "./columns.ts"
import { Lanes } from "./Lanes.tsx"

const left = 30
const top = 16

/** The narrowest and the widest column. The steps of a model have their text in the column. */
const pitches = { raft: [12, 36], model: [136, 190] } as const

const useSize = (element: RefObject<HTMLElement | null>): { width: number; height: number } => {
  const [size, setSize] = useState({ width: 1100, height: 82 })
  useLayoutEffect(() => {
    const measure = () => {
      const { clientHeight: height, clientWidth: width } = element.current!
      if (height > 0) setSize({ width, height })
    }
    const observer = new ResizeObserver(measure)
    observer.observe(element.current!)
    return () => observer.disconnect()
  }, [])
  return size
}

interface Flag {
  readonly symbol: string
  readonly text: string
  readonly kind: "bad" | "fork"
}

/** The reason to point a step out. */
const flagOf = (session: Session, { children, moment, parent, refused }: Node): Flag | undefined => {
  const violated = moment.violated[parent?.moment.violated.length ?? 0]
  const bugActs = bugActsAt(session, moment)
  if (violated !== undefined) {
    return { symbol: "!", text: `${bugActs ? "the bug acts and " : ""}violates ${violated}`, kind: "bad" }
  }
  if (bugActs) return { symbol: "▼", text: "the bug acts here", kind: "bad" }
  if (refused[0] !== undefined) return { symbol: "■", text: `these rules refuse “${refused[0].moment.line}”`, kind: "fork" }
  return children.length > 1 ? { symbol: "◆", text: `${children.length} branches`, kind: "fork" } : undefined
}

const titleOf = ({ first, last }: Column<Node>): string =>
  first === last
    ? `Step ${last.moment.depth}: ${last.moment.line || "the start"}`
    : `Steps ${first.moment.depth} to ${last.moment.depth}: heartbeats and lost messages`

const Choice = (props: { label: string; name: string; nodes: ReadonlyArray<Node>; chosen: Node }): JSX.Element => (
  <div class="timeline-choice" role="group" aria-label={props.label}>
    <span class="muted">{props.label}</span>
    {props.nodes.map((node, n) => (
      <button
        aria-label={`${props.name} ${n + 1}`}
        aria-pressed={node === props.chosen}
        title={node.moment.line}
        onClick={() => pauseAt(node)}
      >
        {n + 1}
      </button>
    ))}
  </div>
)

const Controls = ({ branch }: { readonly branch: ReadonlyArray<Node> }): JSX.Element => {
  const { node, root, roots } = useSession()
  const fork = nearestFork(node)
  return (
    <div class="timeline-controls">
      <h2>Timeline <span class="muted">step {node.moment.depth} of {branch.length - 1}</span></h2>
      <input
        type="range"
        aria-label="Step"
        max={branch.length - 1}
        value={node.moment.depth}
        onInput={({ currentTarget }) => pauseAt(branch[currentTarget.valueAsNumber]!)}
      />
      <div class="timeline-choices">
        {roots.length > 1 && <Choice label="Run" name="Run" nodes={roots} chosen={root} />}
        {fork !== undefined && (
          <Choice label={`Branch at ${fork.moment.depth}`} name="Branch" nodes={fork.children} chosen={fork.next!} />
        )}
        {fork === undefined && roots.length === 1 && <span class="muted">Go back and act to branch.</span>}
      </div>
    </div>
  )
}

export const Timeline = (): JSX.Element => {
  const session = useSession()
  const { depth: now, kind } = session.node.moment
  const box = useRef<HTMLDivElement>(null)
  const start = useRef(0)
  const { height, width } = useSize(box)

  const branch = branchOf(session.node)
  const [narrowest, widest] = pitches[kind]
  const room = Math.max(narrowest, width - left - 12)
  const size = Math.floor(room / narrowest)
  const all = columnsOf(branch, (node) =>
    branch.length > size && node.moment.kind === "raft" && isRoutine(node.moment) && flagOf(session, node) === undefined)
  const cursor = all.findIndex(({ last }) => last.moment.depth >= now)
  start.current = windowStart(start.current, cursor, size, all.length)
  const columns = all.slice(start.current, start.current + size)
  const pitch = Math.min(widest, room / columns.length)
  const xAt = (column: number): number => left + (column + 0.5) * pitch
  const x = (depth: number): number => xAt(all.findIndex(({ last }) => last.moment.depth >= depth) - start.current)

  const flags = columns.flatMap(({ last }, n) => {
    const flag = flagOf(session, last)
    return flag === undefined ? [] : [{ ...flag, at: xAt(n) }]
  })
  // A flag's text goes to its right or its left, wherever nothing else is.
  const taken = flags.map(({ at }): [number, number] => [at - 5, at + 5])
  const claim = (from: number, to: number): boolean =>
    from >= 0 && to <= width && taken.every(([a, b]) => to <= a || from >= b) && taken.push([from, to]) > 0
  const labels = flags.toReversed().map(({ at, kind, symbol, text }) => {
    const length = text.length * 6.4
    const side = claim(at + 7, at + 7 + length) ? "start" : claim(at - 7 - length, at - 7) ? "end" : undefined
    return (
      <g class={`timeline-flag ${kind}`}>
        <path d={`M${at} ${top}V${height - 3}`} />
        <text x={at} y={12} text-anchor="middle">{symbol}</text>
        {side && <text x={side === "start" ? at + 7 : at - 7} y={12} text-anchor={side}>{text}</text>}
      </g>
    )
  })
  const tickEvery = pitch > 100 ? 1 : pitch > 20 ? 5 : 10
  const ticks = columns.map(({ last }, n) =>
    (start.current + n) % tickEvery === 0 && claim(xAt(n) - 12, xAt(n) + 12) && (
      <text class="timeline-tick" x={xAt(n)} y={12}>{last.moment.depth}</text>
    )
  )

  return (
    <section class="panel timeline" aria-label="Timeline">
      <div ref={box} class="timeline-diagram">
        <svg role="img" aria-label={titleOf(all[cursor]!)}>
          <rect class="timeline-cursor" x={x(now) - pitch / 2} y={2} width={pitch} height={height - 4} rx={5} />
          {kind === "raft" && (
            <Lanes
              columns={columns.map(({ first, last }) => ({ first: first.moment, last: last.moment }) as Column<RaftMoment>)}
              {...{ now, x, pitch, top }}
              bottom={height - 3}
            />
          )}
          {labels}
          {ticks}
          {columns.map((column, n) => (
            <g key={column.first.moment.depth} class="timeline-column" onClick={() => pauseAt(column.last)}>
              <title>{titleOf(column)}</title>
              {kind === "model" && (
                <foreignObject x={xAt(n) - pitch / 2 + 3} y={top + 2} width={pitch - 6} height={height - top - 8}>
                  <p class={n + start.current > cursor ? "later" : ""}>{column.last.moment.line || "start"}</p>
                </foreignObject>
              )}
              <rect x={xAt(n) - pitch / 2} y={2} width={pitch} height={height - 4} rx={5} />
            </g>
          ))}
        </svg>
      </div>
      <Controls branch={branch} />
    </section>
  )
}
