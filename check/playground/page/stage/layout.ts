/** Where the stage draws the client and the servers, in the units of its view box. */
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Point } from "../cluster/geometry.ts"
import type { Shown } from "../lessons/shown.ts"

export interface Layout {
  readonly width: number
  readonly height: number
  /** The radius of a server. */
  readonly r: number
  /** Whether the logs stand beside the servers, except that of s1. Otherwise they stand below. */
  readonly hasLogsBeside: boolean
  readonly client: Point
  /** The places of the clients on a stage that shows their requests. */
  readonly corners: ReadonlyArray<Point>
  readonly places: ReadonlyMap<ServerId, Point>
}

/** Maps the least of the values to `from`, and the greatest to `to`. */
const spread = (values: ReadonlyArray<number>, from: number, to: number): ReadonlyArray<number> => {
  const [least, most] = [Math.min(...values), Math.max(...values)]
  return values.map((value) => from + (to - from) * (most - least < 0.01 ? 0.5 : (value - least) / (most - least)))
}

/** The height of what stands below a server: its role, and its log or its vote. */
const BELOW = 84

/**
 * The compact stage leaves room for the rows of the servers beside it. The small stage has shorter links, so that its
 * letters stay readable on a phone.
 */
export type Shape = "wide" | "upright" | "compact" | "small"

/** The shape for a stage of this size in pixels. A narrow stage has room for the client only above the servers. */
export const shapeOf = (width: number, height: number, shown: Shown): Shape => {
  const isNarrow = width < 600
  if (isNarrow && !shown.has("requests") && (shown.has("client") || height > 1.3 * width)) return "upright"
  return isNarrow || height < 400 ? "small" : shown.has("rows") ? "compact" : "wide"
}

/** The radius of a server that is alone, one of up to three, one of up to five, or one of more. */
const radii = {
  wide: [132, 80, 62, 38],
  upright: [112, 72, 50, 38],
  compact: [132, 72, 50, 38],
  small: [100, 56, 42, 38]
} as const

/** The servers stand clockwise on an ellipse. s1 is nearest to the client: on the left, or at the top if upright. */
export const layoutOf = (ids: ReadonlyArray<ServerId>, shown: Shown, shape: Shape): Layout => {
  const [hasClient, hasLogs, isUpright] = [shown.has("client"), shown.has("log"), shape === "upright"]
  const isAlone = ids.length === 1
  const [width, height] = ({
    wide: [hasClient ? 1240 : 1000, 580],
    upright: [480, 700],
    compact: [660, 520],
    small: hasClient ? [1240, 400] : hasLogs && ids.length > 3 ? [640, 470] : [560, 400]
  } as const)[shape]
  const r = radii[shape][isAlone ? 0 : ids.length <= 3 ? 1 : ids.length <= 5 ? 2 : 3]
  const start = isUpright || !hasClient ? -Math.PI / 2 : Math.PI
  const angles = ids.map((_, n) => start + 2 * Math.PI * n / ids.length + (ids.length === 4 ? -Math.PI / 4 : 0))
  const side = shape === "small" && hasLogs ? 100 : shape !== "wide" ? r + 26 : ids.length <= 4 ? 280 : 220
  const hasLogsBeside = hasClient && !isUpright
  const [left, right] = hasLogsBeside ? [isAlone ? 680 : ids.length <= 3 ? 520 : 400, 1000] : [side, width - side]
  const top = hasClient && isUpright ? (isAlone ? 380 : ids.length <= 3 ? 250 : 190) : r + (isUpright ? 60 : 24)
  const xs = spread(angles.map(Math.cos), left, right)
  const below = hasLogsBeside ? 34 : shape === "compact" || (shape === "small" && !hasLogs) ? 50 : BELOW
  const ys = spread(angles.map(Math.sin), top, height - r - below)
  const places = new Map(ids.map((id, n) => [id, { x: xs[n]!, y: ys[n]! }]))
  const client = isUpright
    ? { x: isAlone ? width / 2 : width - 90, y: isAlone ? 130 : 94 }
    : { x: isAlone ? 350 : 110, y: ys[0]! }
  return { width, height, r, hasLogsBeside, client, corners: [], places }
}

/** The height of a box with sessions, which stands above s1 and below the other servers. */
const SESSIONS = 70

/** A stage for three servers, with s1 at the top and a client on each side of it. */
export const layoutWithRequests = (ids: ReadonlyArray<ServerId>, hasSessions: boolean, shape: Shape): Layout => {
  const [width, height, r] = shape === "small"
    ? [640, hasSessions ? 460 : 400, 54]
    : [shape === "wide" ? 940 : 660, hasSessions ? 600 : 500, 66]
  const side = 106
  const margin = hasSessions ? SESSIONS : 0
  const angles = ids.map((_, n) => 2 * Math.PI * n / ids.length - Math.PI / 2)
  const xs = spread(angles.map(Math.cos), side, width - side)
  const ys = spread(angles.map(Math.sin), 146, height - r - 22 - margin)
  const places = new Map(ids.map((id, n) => [id, { x: xs[n]!, y: ys[n]! }]))
  const corners = [side, width - side].map((x) => ({ x, y: 146 }))
  return { width, height, r, hasLogsBeside: false, client: corners[0]!, corners, places }
}
