/** Checks of a protocol's TypeScript alone: `explore`, and random executions for fast-check. */
export { executions } from "./executions.ts"
export type { Execution, ExecutionOptions } from "./executions.ts"
export { explore } from "./explore.ts"
export type { ExploreOptions } from "./explore.ts"
