/** The top of the timeline: step numbers, and flags at forks, bugs and violations. */
import type { JSX } from "preact"
import { bugActsAt } from "../checker/index.ts"
import type { Node, Session } from "../session/session.ts"
import type { Column, Scale } from "./columns.ts"

interface Flag {
  readonly symbol: string
  readonly text: string
  readonly kind: "bad" | "fork"
}

/** The reason to point a step out. */
export const flagOf = (session: Session, { children, moment, parent, refused }: Node): Flag | undefined => {
  const violated = moment.violated[parent?.moment.violated.length ?? 0]
  const bugActs = bugActsAt(session, moment)
  if (violated !== undefined) {
    return { symbol: "!", text: `${bugActs ? "the bug acts and " : ""}violates ${violated}`, kind: "bad" }
  }
  if (bugActs) return { symbol: "▼", text: "the bug acts here", kind: "bad" }
  if (refused[0] !== undefined) {
    return { symbol: "■", text: `these rules refuse “${refused[0].line}”`, kind: "fork" }
  }
  return children.length > 1 ? { symbol: "◆", text: `${children.length} branches`, kind: "fork" } : undefined
}

interface Props extends Scale {
  readonly session: Session
  readonly columns: ReadonlyArray<Column<Node>>
  /** The number of columns before the first. */
  readonly offset: number
  readonly width: number
}

export const Ruler = ({ bottom, columns, offset, pitch, session, top, width, x }: Props): JSX.Element => {
  const flags = columns.flatMap(({ last }) => {
    const flag = flagOf(session, last)
    return flag === undefined ? [] : [{ ...flag, at: x(last.moment.depth) }]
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
        <path d={`M${at} ${top}V${bottom}`} />
        <text x={at} y={12} text-anchor="middle">{symbol}</text>
        {side && <text x={side === "start" ? at + 7 : at - 7} y={12} text-anchor={side}>{text}</text>}
      </g>
    )
  })
  const tickEvery = pitch > 100 ? 1 : pitch > 20 ? 5 : 10
  const ticks = columns.map(({ last: { moment: { depth } } }, n) =>
    (offset + n) % tickEvery === 0 && claim(x(depth) - 12, x(depth) + 12) && (
      <text class="timeline-tick" x={x(depth)} y={12}>{depth}</text>
    )
  )
  return <>{labels}{ticks}</>
}
