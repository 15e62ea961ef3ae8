export { inspectable } from "./inspectable.ts"
export { Inspector } from "./Inspector.tsx"
export { inspectMessage, inspectServer } from "./subject.ts"
