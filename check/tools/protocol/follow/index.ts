/** Trace validation: a log with partial states against a specification. */
export { follow } from "./follow.ts"
export type { FollowOptions } from "./follow.ts"
export type { Line, Log } from "./Line.ts"
