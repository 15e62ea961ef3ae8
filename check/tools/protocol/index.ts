/** `lockstep/protocol`: checks a protocol in TypeScript, an implementation or a log against any TLA+ module. */
import "../../../src/node.ts"
import type { TlcOptions } from "./check/index.ts"
import { withOptions } from "./finding/index.ts"
import type { Finding } from "./finding/index.ts"

export type { TlcOptions } from "./check/index.ts"
export { cover } from "./cover/index.ts"
export type { CoverOptions, Driver } from "./cover/index.ts"
export type { Comparison, EqualOptions } from "./equal/index.ts"
export { equal } from "./equal/inNode.ts"
export { executions, explore } from "./explore/index.ts"
export type { Execution, ExecutionOptions, ExploreOptions } from "./explore/index.ts"
export { holds, itfTrace, jsonOf, pageOf, textOf } from "./finding/index.ts"
export type {
  Counts,
  Finding,
  FindingJson,
  Json,
  LimitName,
  Limits,
  Method,
  Step,
  Verdict,
  Witness
} from "./finding/index.ts"
export { follow } from "./follow/index.ts"
export type { FollowOptions, Line, Log } from "./follow/index.ts"
export type { Seen } from "./seen/index.ts"
export { skeleton } from "./skeleton/index.ts"
export type { SkeletonOptions } from "./skeleton/index.ts"
export { tla, ToolMissing } from "./spec/index.ts"
export type { Spec, SpecOptions } from "./spec/index.ts"
export { each } from "./twin/index.ts"
export type { Action, Domain, Each, Outcome, Predicate, Protocol } from "./twin/index.ts"
export { ProtocolError, same, show } from "./values/index.ts"

/** Runs TLC on a module, with everything that its configuration asks for. TLC's runner is loaded on the first call. */
export const tlc = (file: string | URL, options: TlcOptions = {}): Promise<Finding> =>
  withOptions("tlc", options, async () => (await import("./check/index.ts")).tlc(file, options))
