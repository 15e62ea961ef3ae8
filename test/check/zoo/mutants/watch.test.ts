// Goal: the explorer rejects four simpler designs of a watch, as edits of the served rule. `lockstep zoo` adds TLC.
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { modelNamed } from "../../../../check/zoo/models.ts"
import { watchMutants } from "../../../../check/zoo/mutants/watch.ts"
import { makeMutant } from "../../../../check/zoo/mutants/Workshop.ts"

const url = (path: string): string => new URL(`../../../../check/${path}`, import.meta.url).href

/** Prints the names of the violations that the explorer finds in a model that has only one property. */
const script = `
  const { explore } = await import("${url("tools/explorer/Explore.ts")}")
  const { explorerModel } = await import("${url("models/families/Family.ts")}")
  const { watch } = await import("${url("models/families/WatchFamily.ts")}")
  const [spec, property] = JSON.parse(process.argv[1])
  const model = explorerModel(spec, watch.define(spec))
  const properties = model.properties.filter(({ name }) => name === property)
  const { result } = await explore({ ...model, properties, mustReach: [] })
  console.log(result.violations.map(({ name }) => name).join())`

test.each(watchMutants.slice(0, 4))("the explorer finds that $title", ({ edits, expected, id }) => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-watch-"))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const { model, name } = expected[0]!
  const env = { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(directory, id), id, edits) }
  const args = ["--import", url("zoo/hooks.ts"), "-e", script, JSON.stringify([modelNamed(model), name])]
  expect(execFileSync(process.execPath, args, { env, encoding: "utf8" })).toBe(`${name}\n`)
}, 60_000)
