// Goal: the explorer rejects four simpler designs of a watch, as edits of the served rule. `lockstep zoo` adds TLC.
import { join } from "node:path"
import { expect, test } from "vitest"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { modelNamed } from "../../../../check/zoo/models.ts"
import { watchMutants } from "../../../../check/zoo/mutants/watch.ts"
import { makeMutant } from "../../../../check/zoo/mutants/Workshop.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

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

test.each(watchMutants.slice(0, 4))("the explorer finds that $title", long, ({ edits, expected, id }) => {
  const directory = temporaryDirectory()
  const { model, name } = expected[0]!
  const env = { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(directory, id), id, edits) }
  const args = ["--import", url("zoo/hooks.ts"), "-e", script, JSON.stringify([modelNamed(model), name])]
  expect(execFileSync(process.execPath, args, { env, encoding: "utf8" })).toBe(`${name}\n`)
})
