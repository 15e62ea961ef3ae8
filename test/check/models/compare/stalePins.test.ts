// Goal: a changed input makes exactly its pins stale. Method: edit a copy of the specification.
import * as Effect from "effect/Effect"
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { pathToFileURL } from "node:url"
import { expect, test } from "vitest"
import { hasStaleLivenessPin, hasStaleSafetyPin, renewCommand } from "../../../../check/models/compare/stalePins.ts"
import { loadModels, raftModels, specDirectory } from "../../../../check/models/table/load.ts"
import type { RaftSpec } from "../../../../check/models/table/Table.ts"
import { progressAloneRow } from "../../../../check/suite/rows/progress.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const live = raftModels().filter(({ liveness }) => liveness !== undefined)
const conflict = live.find(({ name }) => name === "conflict")!

/** A copy of the specification in which one module has one more line. */
const withLine = (module: string, line: string): URL => {
  const directory = pathToFileURL(`${temporaryDirectory()}/`)
  cpSync(specDirectory, directory, { recursive: true })
  const file = new URL(module, directory)
  writeFileSync(file, readFileSync(file, "utf8").replace(/^====/m, `${line}\n====`))
  return directory
}

test("every pin was made for the current specification", () => {
  const stale = [
    ...loadModels().filter((spec) => hasStaleSafetyPin(spec)).map(({ name }) => name),
    ...live.filter((spec) => hasStaleLivenessPin(spec)).map(({ name }) => `${name} (liveness)`)
  ]
  expect(stale.join(", "), `${stale.length} pins are stale: run \`${renewCommand}\``).toBe("")
})

test("an edit of Liveness.tla makes every liveness pin stale, and no safety pin", () => {
  const directory = withLine("Liveness.tla", "Added == TRUE")
  expect(live.length).toBeGreaterThan(10)
  expect(live.filter((spec) => !hasStaleLivenessPin(spec, directory)).map(({ name }) => name)).toEqual([])
  expect(hasStaleSafetyPin(conflict, directory)).toBe(hasStaleSafetyPin(conflict))
})

test("an edit of a rule or a bound makes both pins stale", () => {
  const directory = withLine("Election.tla", "Added == TRUE")
  expect([hasStaleSafetyPin(conflict, directory), hasStaleLivenessPin(conflict, directory)]).toEqual([true, true])
  const larger = { ...conflict, maxTerm: conflict.maxTerm + 1 }
  expect([hasStaleSafetyPin(larger), hasStaleLivenessPin(larger)]).toEqual([true, true])
})

test("a comment in Liveness.tla makes no pin stale", () => {
  expect(hasStaleLivenessPin(conflict, withLine("Liveness.tla", "\\* A comment."))).toBe(hasStaleLivenessPin(conflict))
})

test("check is undecided on a stale liveness pin, and names the command", async () => {
  const specs = live.filter(({ name }) => ["conflict", "one-server", "fallen-behind"].includes(name))
    .map((spec): RaftSpec =>
      spec === conflict ? { ...spec, liveness: { scope: "check", distinct: 1, reads: "0" } } : spec
    )
  const signal = new AbortController().signal
  const options = { deep: false, requireTlc: false, seed: 1, signal, onProgress: () => {} }
  expect(await Effect.runPromise(progressAloneRow(specs, options).run))
    .toMatchObject({ status: "undecided", found: expect.stringContaining("conflict"), detail: renewCommand })
})
