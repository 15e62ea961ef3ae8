/** A protocol written in TypeScript (the twin of a TLA+ module), and the state machine that the tools run. */
export { isOutOfMemory, Thrown } from "./Machine.ts"
export type { Machine } from "./Machine.ts"
export type { Check, Twin } from "./Twin.ts"
export { Plain } from "./Plain.ts"
export type { PlainState, PlainStep } from "./Plain.ts"
export { each } from "./Protocol.ts"
export type { Action, Domain, Each, Outcome, Predicate, Protocol } from "./Protocol.ts"
export { withTwin } from "./withTwin.ts"
