export * from "../../entries/client.ts"
