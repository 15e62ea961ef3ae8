export * from "../../../entries/linearizability/fast-check.ts"
