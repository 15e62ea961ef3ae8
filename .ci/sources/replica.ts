export * from "../../check/runs/machine/index.ts"
