import * as fc from "fast-check"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import type { AnyMachine } from "../../../../check/runs/machine/Audit.ts"
import { loadingFlagsIn } from "../../../../check/runs/machine/freshProcess.ts"
import { simulate } from "../../../../entries/replica.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import * as machines from "./modules/machines.ts"

const options = { commands: fc.nat(99), seed: 1, runs: 4 }
const module = new URL("./modules/machines.ts", import.meta.url)
const machineOf = (name: keyof typeof machines): AnyMachine => Reflect.get(machines, name)

it("class keys are a violation without the option module", async () => {
  await expect(simulate(machines.classKeys, options)).rejects.toMatchObject({
    verdict: "violated",
    property: "Deterministic",
    message: expect.stringContaining("state (a HashSet keyed by Seat)")
  })
})

it.each(["randomInitial", "repaired"] as const)("the correct machine %s passes in a fresh process", async (name) => {
  expect((await simulate(machineOf(name), { ...options, module })).commandsInFreshProcess).toBeGreaterThan(5)
})

it.each(
  [
    ["saltedState", /state is '.+' here and '.+' there/],
    ["saltedResult", /the result is '.+' here and '.+' there/],
    ["saltedMigration", /state is '.+' here and '.+' there/],
    ["declaredKeys", /the states are stored differently/]
  ] as const
)("only a fresh process finds %s", async (name, message) => {
  expect((await simulate(machineOf(name), options)).commandsInFreshProcess).toBe(0)
  await expect(simulate(machineOf(name), { ...options, module })).rejects.toMatchObject({
    verdict: "violated",
    property: "Deterministic",
    message: expect.stringMatching(message)
  })
})

const library = new URL("../../../../entries/replica.ts", import.meta.url)
const callsSimulate = `import { simulate } from "${library}"
await simulate({ apply() {} }, { commands: { generate() {} } })`

it.each([
  ["setInterval(() => {}, 1000)", "exports 0 machines named initial with version 1"],
  ["throw new Error('no database')", "no database"],
  ["process.exit(0)", "exited with 0"],
  [callsSimulate, "the module calls simulate"]
])("a replay that cannot be done is undecided: %s", async (source, reason) => {
  const path = join(temporaryDirectory(), "machine.mjs")
  writeFileSync(path, source)
  await expect(simulate(machines.randomInitial, { ...options, module: path })).rejects.toMatchObject({
    verdict: "undecided",
    message: expect.stringContaining(reason)
  })
})

it.each([
  ["missing.ts", "expected the URL or the path of a file"],
  [process.argv[1]!, "is the running script"]
])("the module %s is refused", async (path, reason) => {
  await expect(simulate(machines.randomInitial, { ...options, module: path })).rejects.toThrow(reason)
})

it("the fresh process inherits only the flags that load modules", () => {
  const loading = ["--import", "tsx", "--conditions=dev", "--experimental-transform-types"]
  expect(loadingFlagsIn(["--test", "--inspect-brk", ...loading, "-e", "run()", "--watch"])).toEqual(loading)
})
