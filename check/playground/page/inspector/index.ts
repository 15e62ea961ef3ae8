export { inspectable } from "./inspectable.ts"
export { Inspector } from "./Inspector.tsx"
export { inspectServer } from "./subject.ts"
