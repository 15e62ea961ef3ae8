/** `lockstep/explorer`: the exhaustive explorer of any model. */
import "../src/node.ts"

export { explore } from "../check/tools/explorer/Explore.ts"
export type { Exploration } from "../check/tools/explorer/Explore.ts"
export { exploreInParallel } from "../check/tools/explorer/Parallel.ts"
export type { ModelRef } from "../check/tools/explorer/ModelRef.ts"
export type { Edge, Graph } from "../check/tools/explorer/Graph.ts"
export type { Options, Progress, Result, TraceStep, Violation } from "../check/tools/explorer/Result.ts"
export { modelOfStates } from "../check/tools/explorer/States.ts"
export type { States } from "../check/tools/explorer/States.ts"
export { violationText } from "../check/tools/explorer/violationText.ts"
export type { Action, LocalStep, Model, Outcome, Predicate, World } from "../check/tools/explorer/Model.ts"
