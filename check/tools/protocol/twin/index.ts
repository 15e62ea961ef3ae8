/** A protocol written in TypeScript (the twin of a TLA+ module), and the state machine that the tools run. */
export { isOutOfMemory, Thrown } from "./Machine.ts"
export type { Machine } from "./Machine.ts"
export { machineOf, Twin } from "./machineOf.ts"
export type { Check } from "./machineOf.ts"
export { each } from "./Protocol.ts"
export type { Action, Domain, Each, Outcome, Predicate, Protocol } from "./Protocol.ts"
