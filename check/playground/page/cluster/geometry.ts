/** Where servers and messages are drawn, in the units of the picture's view box. */
import type { ServerId } from "../../../../src/raft/Server.ts"

export interface Point {
  readonly x: number
  readonly y: number
}

export const HEIGHT = 256

export const radiusFor = (servers: number): number => servers <= 3 ? 31 : servers <= 5 ? 27 : servers <= 7 ? 24 : 21

/** The servers on an ellipse, clockwise, stretched to fill the picture. */
export const placesOf = (ids: ReadonlyArray<ServerId>, width: number): ReadonlyMap<ServerId, Point> => {
  const start = ids.length === 2 ? Math.PI : -Math.PI / 2
  const angles = ids.map((_, n) => start + 2 * Math.PI * n / ids.length)
  const spread = (values: ReadonlyArray<number>, from: number, to: number): ReadonlyArray<number> => {
    const [least, most] = [Math.min(...values), Math.max(...values)]
    return values.map((value) => from + (to - from) * (most - least < 0.01 ? 0.5 : (value - least) / (most - least)))
  }
  const r = radiusFor(ids.length)
  const side = Math.max(r + 16, (width - (ids.length <= 3 ? 230 : 300)) / 2)
  const xs = spread(angles.map(Math.cos), side, width - side)
  const ys = spread(angles.map(Math.sin), r + 13, HEIGHT - r - 15)
  return new Map(ids.map((id, n) => [id, { x: xs[n]!, y: ys[n]! }]))
}

/** The point at `share` of the way between two circles of radius `r`, `aside` to the right of the line. */
export const between = (from: Point, to: Point, r: number, share: number, aside = 0): Point => {
  const length = distance(from, to)
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length]
  const along = r + (length - 2 * r) * share
  return { x: from.x + dx * along - dy * aside, y: from.y + dy * along + dx * aside }
}

export const distance = (from: Point, to: Point): number => Math.hypot(to.x - from.x, to.y - from.y)

export const degrees = (from: Point, to: Point): number => Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI
