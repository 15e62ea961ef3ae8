export * from "../../../entries/linearizability/vitest.ts"
