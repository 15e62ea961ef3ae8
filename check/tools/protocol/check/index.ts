/** TLC on any module and configuration. */
export { TlcEvaluationError } from "./finding.ts"
export { tlc } from "./tlc.ts"
export type { TlcOptions } from "./tlc.ts"
