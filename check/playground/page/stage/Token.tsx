import type { JSX } from "preact"
import type { Point } from "../cluster/geometry.ts"

interface Props {
  readonly text: string
  /** The token appears at `from`, and moves to `at`. */
  readonly from: Point
  readonly at: Point
  /** The direction of its tip, in degrees. */
  readonly heading: number
  readonly kind: "request" | "reply" | "lost" | "ignored" | "client" | "answer"
  readonly style?: string
  readonly title?: string
}

/** A message on its way. */
export const Token = ({ at, from, heading, kind, style = "", text, title }: Props): JSX.Element => {
  const half = Math.max(19, text.length * 5.2 + 12)
  const radians = heading * Math.PI / 180
  const tip = `translate(${Math.max(-1, Math.min(1, 3 * Math.cos(radians))) * (half - 19)} 0) rotate(${heading})`
  return (
    <g
      class="stage-token"
      data-kind={kind}
      style={`${style} --start: ${from.x}px ${from.y}px; translate: ${at.x}px ${at.y}px`}
    >
      {title !== undefined && <title>{title}</title>}
      {kind !== "lost" && <path d="M31 0L15 -11V11Z" transform={tip} />}
      <rect x={-half} y={-19} width={2 * half} height={38} rx={19} />
      <text>{text}</text>
    </g>
  )
}
