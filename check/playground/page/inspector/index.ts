export { Inspector } from "./Inspector.tsx"
export { inspectMessage, inspectServer } from "./subject.ts"
