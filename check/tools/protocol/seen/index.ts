/** Partial states: what was seen of an implementation, compared with a state of the specification. */
export { agrees } from "./agrees.ts"
export { Observation } from "./Observation.ts"
export type { Seen } from "./Observation.ts"
