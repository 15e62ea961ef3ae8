/** The smallest machine that a log can replicate: a sum. */
import type { Machine } from "../../../../src/raft/Machine.ts"

export const counter: Machine<number, number, number, "sum"> = {
  init: 0,
  encode: (summand) => String(summand),
  apply: (sum, _, { type, value }) =>
    type === "noop" ? { state: sum, reply: undefined } : { state: sum + Number(value), reply: sum + Number(value) },
  piecesOf: (sum) => [String(sum)],
  fromPieces: (pieces) => Number(pieces.join("")),
  gauges: { sum: { description: "the sum so far", read: (sum) => sum } }
}
