/** What TLC says of what the servers of a run did. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { projectJar } from "../../models/compare/TlcModel.ts"
import { findJava } from "../../tools/tlc/Jar.ts"
import { grouped } from "../../tools/support/figures.ts"
import { validateTraces } from "../trace/validate.ts"
import type { Verdict } from "../trace/validate.ts"
import type { NemesisRun } from "./Nemesis.ts"

export interface Validated {
  /** Or why there is none. */
  readonly verdict: Verdict | string
  readonly steps: number
  /** In a line. */
  readonly text: string
}

/** Short slices: a run of TLC must not take the memory of the machine. */
const longest = 10_000

/** Without TLC there is no verdict, and that is said. */
export const validateRun = Effect.fnUntraced(function*({ traces }: NemesisRun, onProgress: (line: string) => void) {
  const unreadable = traces.find(Result.isFailure)
  if (unreadable !== undefined) {
    const { message } = unreadable.failure
    return { verdict: message, steps: 0, text: `unreadable: ${message}` } satisfies Validated
  }
  const all = traces.filter(Result.isSuccess).map(({ success }) => success)
  const count = all.reduce((sum, { steps }) => sum + steps.length, 0)
  const lost = all.reduce((sum, trace) => sum + trace.lost, 0)
  const jar = yield* Effect.result(Effect.andThen(findJava(), projectJar))
  if (Result.isFailure(jar)) {
    const { message } = jar.failure
    return { verdict: message, steps: count, text: `${grouped(count)} steps, not validated: ${message}` } satisfies Validated
  }
  const { distinctSteps, lines, verdicts } = yield* validateTraces(all, {
    jar: jar.success,
    longest,
    onProgress: ({ lines, of }) => Effect.sync(() => onProgress(`nemesis: ${grouped(lines)} of ${grouped(of)} steps validated`))
  })
  const verdict = verdicts.find(({ status }) => status === "rejected") ?? { status: "accepted", lines }
  const text = verdict.status === "accepted"
    ? `${grouped(lines)} steps ${all.length === 1 ? "" : `of ${all.length} logs `}match the specification, ${grouped(distinctSteps)} distinct; `
      + `${grouped(lost)} were undone by crashes`
    : `REJECTED: ${verdict.message}`
  return { verdict, steps: count, text } satisfies Validated
})
