/** A TLA+ module and its configuration, as they are, as something to ask. */
export { checkAgainst, closingNotes } from "./checkAgainst.ts"
export { conjunctLines } from "./conjunct.ts"
export { EvaluationError, ToolMissing } from "./errors.ts"
export { findTlc } from "./findTlc.ts"
export { requireSpec } from "./requireSpec.ts"
export type {
  ActionDefinition,
  Description,
  Edge,
  InitOptions,
  NextOptions,
  Spec,
  SpecOptions,
  Subject
} from "./Spec.ts"
export { refusal, tla } from "./tla.ts"
