export * from "../../check/tools/linearizability/index.ts"
