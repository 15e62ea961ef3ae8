/** The values of states: their numbers, their normal form in TLA+, their text and their differences. */
export { changes, isComposite, pathTo } from "./changes.ts"
export type { Change } from "./changes.ts"
export { functionOf, normal, pairsOf } from "./normal.ts"
export { numberOf, same, valueOf } from "./numbers.ts"
export { ProtocolError } from "./ProtocolError.ts"
export { show } from "./show.ts"
