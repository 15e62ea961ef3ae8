/** The types and the skeleton of a twin, written from a module. */
export { skeleton } from "./skeleton.ts"
export type { SkeletonOptions } from "./skeleton.ts"
