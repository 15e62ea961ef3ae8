export * from "../../entries/protocol.ts"
