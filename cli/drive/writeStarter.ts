/** `lockstep drive --starter`: writes a Raft with empty handlers, and replaces no file. */
import * as Effect from "effect/Effect"
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { commandLine } from "../../check/tools/driver/report/quoted.ts"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput } from "../common/Ending.ts"
import { result } from "../common/results.ts"

export const writeStarter = Effect.fnUntraced(function*(directory: string, asJson: boolean) {
  const texts = new Map(Object.entries(starterFiles()).map(([name, text]) => [join(directory, name), text]))
  const files = [...texts.keys()]
  const taken = files.find((file) => existsSync(file))
  if (taken !== undefined) return yield* badInput(printable(`${taken} exists: choose a new directory for the starter`))
  yield* Effect.try({
    try: () => {
      mkdirSync(directory, { recursive: true })
      for (const [file, text] of texts) writeFileSync(file, text, { flag: "wx" })
    },
    catch: (error) => badInput(printable(`${directory}: cannot be written: ${(error as Error).message}`))
  })
  const lines = [
    `Wrote the starter. Fill in stage 1 in ${join(directory, "raft.ts")}, and grade it:`,
    `  ${commandLine(["lockstep", "drive", directory])}`,
    "Grade store.ts with --stage sessions, and shards.ts with --stage shards."
  ]
  yield* result(asJson, { files }, lines.map(printable).join("\n"))
})
