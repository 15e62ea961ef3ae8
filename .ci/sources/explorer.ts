export * from "../../check/tools/explorer/index.ts"
