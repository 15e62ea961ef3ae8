export * from "../../../check/tools/linearizability/testing/vitest.ts"
