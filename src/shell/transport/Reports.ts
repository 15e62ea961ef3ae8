/** Log lines of what goes on again and again: one about the same thing, until it changes. */
import * as Effect from "effect/Effect"
import { taskRunner } from "../../wire/Tasks.ts"

export interface Reports {
  readonly info: (about: string, line: string) => void
  readonly warn: (about: string, line: string) => void
}

/** Strangers choose what some lines are about. */
const longest = 256

/** For callbacks: a line is written at once. */
export const makeReports: Effect.Effect<Reports> = Effect.gen(function*() {
  const run = yield* taskRunner("logging")
  const latest = new Map<string, string>()
  const unlessSaid = (log: (line: string) => Effect.Effect<void>) => (about: string, line: string) => {
    if (latest.get(about) === line) return
    if (latest.size >= longest) latest.clear()
    latest.set(about, line)
    run(log(line))
  }
  return { info: unlessSaid(Effect.logInfo), warn: unlessSaid(Effect.logWarning) }
})
