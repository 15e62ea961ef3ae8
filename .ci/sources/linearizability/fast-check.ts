export * from "../../../check/tools/linearizability/testing/concurrently.ts"
