export * from "../../entries/explorer.ts"
