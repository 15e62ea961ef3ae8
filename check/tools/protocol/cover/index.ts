/** Model-based testing: an implementation along every edge of a specification's graph. */
export { cover } from "./cover.ts"
export type { CoverOptions, Driver } from "./Driver.ts"
