export * from "../../entries/linearizability.ts"
