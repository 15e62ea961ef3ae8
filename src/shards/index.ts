/** Shards, their configurations and replica groups, as pure functions. */
export * from "./Changes.ts"
export * from "./Configs.ts"
export * from "./Group.ts"
export * from "./Machine.ts"
export * from "./Pieces.ts"
export * from "./shardOf.ts"
