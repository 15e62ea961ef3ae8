/** `lockstep/protocol`: checks a protocol in TypeScript, an implementation or a log against any TLA+ module. */
import "../src/node.ts"

export type { TlcOptions } from "../check/tools/protocol/check/index.ts"
export { cover } from "../check/tools/protocol/cover/index.ts"
export type { CoverOptions, Driver } from "../check/tools/protocol/cover/index.ts"
export type { Comparison, EqualOptions } from "../check/tools/protocol/equal/index.ts"
export { equal } from "../check/tools/protocol/equal/inNode.ts"
export { executions, explore } from "../check/tools/protocol/explore/index.ts"
export type { Execution, ExecutionOptions, ExploreOptions } from "../check/tools/protocol/explore/index.ts"
export { holds, itfTrace, jsonOf, pageOf, textOf } from "../check/tools/protocol/finding/index.ts"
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
} from "../check/tools/protocol/finding/index.ts"
export { follow } from "../check/tools/protocol/follow/index.ts"
export type { FollowOptions, Line, Log } from "../check/tools/protocol/follow/index.ts"
export type { Seen } from "../check/tools/protocol/seen/index.ts"
export { skeleton } from "../check/tools/protocol/skeleton/index.ts"
export type { SkeletonOptions } from "../check/tools/protocol/skeleton/index.ts"
export { tla, ToolMissing } from "../check/tools/protocol/spec/index.ts"
export type { Spec, SpecOptions } from "../check/tools/protocol/spec/index.ts"
export { each } from "../check/tools/protocol/twin/index.ts"
export type { Action, Domain, Each, Outcome, Predicate, Protocol } from "../check/tools/protocol/twin/index.ts"
export { ProtocolError, same } from "../check/tools/protocol/values/index.ts"
export { tlc } from "../check/tools/protocol/tlc.ts"
