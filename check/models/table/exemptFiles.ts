/**
 * The files that the comparison imports, but that cannot make it pass. The checker's digest omits them and does not
 * follow their imports. Every other imported file counts, so a forgotten entry only makes pins stale.
 */

/** These files find Java or the jar. A pin has the jar's checksum. */
const setUp: ReadonlyArray<string> = [
  "check/models/compare/projectJar.ts",
  "check/tools/protocol/spec/findTlc.ts",
  "check/tools/protocol/spec/jarOf.ts",
  "check/tools/tlc/cache.ts",
  "check/tools/tlc/Jar.ts",
  "check/tools/tlc/javaVersion.ts",
  "check/tools/tlc/sharedClasses.ts"
]

/** These files refuse bad input or an allocation, or produce the text of a failure, a note or a report. */
const wording: ReadonlyArray<string> = [
  "check/models/kv/Notation.ts",
  "check/models/scenarios/runner/FromBehaviour.ts",
  "check/models/shards/StateText.ts",
  "check/models/scenarios/story/Notation.ts",
  "check/tools/explorer/Trace.ts",
  "check/tools/pages/text.ts",
  "check/tools/protocol/equal/explain.ts",
  "check/tools/protocol/equal/notes.ts",
  "check/tools/protocol/finding/holds.ts",
  "check/tools/protocol/finding/itf.ts",
  "check/tools/protocol/finding/json.ts",
  "check/tools/protocol/finding/page.ts",
  "check/tools/protocol/finding/text.ts",
  "check/tools/protocol/spec/causes.ts",
  "check/tools/protocol/spec/community.ts",
  "check/tools/protocol/spec/conjunct.ts",
  "check/tools/protocol/spec/requireSpec.ts",
  "check/tools/protocol/spec/Sources.ts",
  "check/tools/protocol/spec/Translation.ts",
  "check/tools/protocol/values/changes.ts",
  "check/tools/protocol/values/show.ts",
  "check/tools/support/fields.ts",
  "check/tools/support/memory.ts",
  "check/tools/tlc/version.ts"
]

/** These files serve only a user's twin. A built-in model reaches `equal` as an explored graph. */
const twins: ReadonlyArray<string> = [
  "check/tools/protocol/equal/Bounds.ts",
  "check/tools/protocol/equal/Counterparts.ts",
  "check/tools/protocol/equal/weakness.ts",
  "check/tools/protocol/finding/Audit.ts",
  "check/tools/protocol/twin/index.ts",
  "check/tools/protocol/values/apart.ts"
]

/** These files define and explore the models. A pin has digests of their products: TLC's input and the state graph. */
const models: ReadonlyArray<string> = [
  "check/models/families/DiskModel.ts",
  "check/models/families/exploreLiveness.ts",
  "check/models/families/KVModel.ts",
  "check/models/families/KVModule.ts",
  "check/models/families/OneOfTwoModel.ts",
  "check/models/families/RaftModel.ts",
  "check/models/families/RaftModule.ts",
  "check/models/families/registry.ts",
  "check/models/families/ShardsModel.ts",
  "check/models/families/ShardsModule.ts",
  "check/models/kv/Sometimes.ts",
  "check/models/raft/Actions.ts",
  "check/models/raft/Liveness.ts",
  "check/models/raft/OneOfTwo.ts",
  "check/models/raft/Sometimes.ts",
  "check/models/shards/Reachability.ts",
  "check/models/shards/ShardedKV.ts",
  "check/models/table/load.ts",
  "check/models/table/mustReach.ts",
  "check/models/table/TlcInputs.ts",
  "check/tools/explorer/Explore.ts",
  "check/tools/explorer/Model.ts",
  "check/tools/explorer/Naive.ts",
  "check/tools/explorer/Parallel.ts",
  "check/tools/explorer/Successors.ts",
  "check/tools/explorer/Worlds.ts",
  "src/kv/Sessions.ts",
  "src/kv/Table.ts",
  "src/raft/Pages.ts",
  "src/raft/Server.ts",
  "src/shards/Ledger.ts"
]

export const exemptFiles: ReadonlySet<string> = new Set([...setUp, ...wording, ...twins, ...models])
