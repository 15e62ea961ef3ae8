/** Findings, their formats, and the limits of a search. */
export { stepOf } from "./Finding.ts"
export type { Counts, Finding, LimitName, Step, Verdict } from "./Finding.ts"
export { holds } from "./holds.ts"
export { Watch } from "./Limits.ts"
export type { Limits } from "./Limits.ts"
export { callText, changeText, countsText, differenceLines, labelText, printable, textOf } from "./text.ts"
