/** The TLA+ front end of the proof. */
export { Modules } from "./Modules.ts"
export { isSameExpression, operandsOf } from "./Node.ts"
export type { Binder, Change, Definition, Node, NodeOf } from "./Node.ts"
export { parseExpression } from "./Parser.ts"
export { refuse, Untranslatable, withPlace } from "./Untranslatable.ts"
export type { Place } from "./Untranslatable.ts"
