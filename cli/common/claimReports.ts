/** The first step of a command that writes a report to a file. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { rmSync } from "node:fs"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"
import { fileKinds, outputProblem } from "./outputs.ts"

interface Reports {
  readonly html: Option.Option<string>
  readonly itf?: Option.Option<string>
}

/** Refuses the outputs, or deletes the earlier ones: a run that ends without a report must not leave one that says "passed". */
export const claimReports = ({ html, itf = Option.none() }: Reports): Effect.Effect<void, Ending> =>
  Effect.suspend(() => {
    const outputs = [
      ...Option.toArray(html).map((path) => ({ path, kind: fileKinds.page })),
      ...Option.toArray(itf).map((path) => ({ path, kind: fileKinds.itf }))
    ]
    const problem = outputs.map(({ kind, path }) => outputProblem(path, kind)).find((each) => each !== undefined)
    if (problem !== undefined) return Effect.fail(badInput(printable(problem)))
    return Effect.forEach(outputs, ({ path }) =>
      Effect.try({
        try: () => rmSync(path, { force: true }),
        catch: (error) => badInput(printable(`${path}: cannot be written: ${(error as Error).message}`))
      }), { discard: true })
  })
