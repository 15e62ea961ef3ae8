/** A protocol written in TypeScript (the twin of a TLA+ module), and the state machine that the tools run. */
export { Thrown } from "./Machine.ts"
export type { Machine } from "./Machine.ts"
export { machineOf } from "./machineOf.ts"
export { each } from "./Protocol.ts"
export type { Action, Domain, Each, Outcome, Predicate, Protocol } from "./Protocol.ts"
