export * from "../../check/tools/protocol/index.ts"
