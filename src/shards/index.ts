/** Shards, their configurations and replica groups, as pure functions. */
export * from "./ShardDiff.ts"
export * from "./Configs.ts"
export * from "./Group.ts"
export * from "./Machine.ts"
export * from "./MigrationChunks.ts"
export * from "./shardOf.ts"
