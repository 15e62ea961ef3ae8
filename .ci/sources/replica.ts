export * from "../../entries/replica.ts"
