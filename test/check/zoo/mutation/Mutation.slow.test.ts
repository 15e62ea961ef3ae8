// Goal: `just mutate` tells a kill from a survivor and from a timeout, and its sample outlasts unrelated edits.
// Method: run it on a toy project whose verdicts are known.
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { runCampaign } from "../../../../check/zoo/mutation/Campaign.ts"
import type { Options, Report } from "../../../../check/zoo/mutation/Campaign.ts"
import { instrument, sample } from "../../../../check/zoo/mutation/Mutants.ts"
import { filesOf, lockstepProject, parseHarmless } from "../../../../check/zoo/mutation/Project.ts"
import type { Project } from "../../../../check/zoo/mutation/Project.ts"
import { exitCodeOf } from "../../../../check/zoo/mutation/summary.ts"
import { BaselineFailed } from "../../../../check/zoo/mutation/Tester.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const isInstalled = existsSync(new URL("../../../../.ci/stryker/node_modules", import.meta.url))

const source = `export const isAdult = (age: number): boolean => age >= 18
export const drain = (queue: Array<number>): void => {
  while (queue.length > 0) {
    queue.pop()
  }
}
export const unused = (a: number): number => a + 1
`

const tests = `import { expect, it } from "vitest"
import { drain, isAdult } from "../src/toy.ts"
let hasDrained = false
it("adults", () => expect([10, 30].map(isAdult)).toEqual([false, true]))
it("drains", () => {
  drain([1])
  hasDrained = true
})
`

const { mutants } = await instrument("src/toy.ts", source)
const idOf = (original: string, replacement: string): string =>
  mutants.find((mutant) => mutant.original === original && mutant.replacement === replacement)!.id

const toy = (testText: string, harmless: ReadonlyArray<string> = []): Project => {
  const root = temporaryDirectory()
  const files = { "package.json": `{ "type": "module" }`, "src/toy.ts": source, "check/toy.test.ts": testText }
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  const areas = [{ name: "toy", sources: ["src/*.ts"], tests: ["check/*.test.ts"] }]
  return { root, areas, harmless: new Map(harmless.map((id) => [id, "a reason"])) }
}

const run = (project: Project, only: ReadonlyArray<string>, more: Partial<Options> = {}): Promise<Report> =>
  runCampaign(project, {
    seed: 1,
    perArea: 0,
    only,
    without: [],
    budgetMs: 600_000,
    cpuGraceMs: 600_000,
    wallGraceMs: 600_000,
    signal: new AbortController().signal,
    onProgress: () => {},
    ...more
  })

const verdictsOf = ({ results }: Report) => Object.fromEntries(results.map(({ id, verdict }) => [id, verdict]))

describe.skipIf(!isInstalled)("A run (needs just setup-mutate)", () => {
  const inverted = idOf("age >= 18", "age < 18")
  const offByOne = idOf("age >= 18", "age > 18")
  const unreached = idOf("a + 1", "a - 1")

  it("tells killed, surviving and harmless mutants apart, and resumes without running a test again", async () => {
    const project = toy(tests, [unreached, inverted, "0123456789"])
    const report = await run(project, [inverted, offByOne, unreached])
    expect(verdictsOf(report)).toEqual({
      [inverted]: { type: "killed", by: "check/toy.test.ts", test: "adults", message: expect.any(String) },
      [offByOne]: { type: "survived", tests: 1, overBudget: 0 },
      [unreached]: { type: "harmless", reason: "a reason" }
    })
    expect(report.outdated).toEqual([inverted, "0123456789"])
    expect(exitCodeOf(report)).toBe(1)
    // With these limits any test that ran again would time out.
    const resumed = await run(project, [inverted, offByOne, unreached], { cpuGraceMs: -1e9 })
    expect(resumed).toEqual(report)
    expect(exitCodeOf(await run(project, [inverted, unreached]))).toBe(0)

    const endless = idOf("queue.pop()", ";")
    const stuck = await run(project, [endless], { cpuGraceMs: 1_000 })
    expect(verdictsOf(stuck)).toEqual({ [endless]: { type: "timeout", by: "check/toy.test.ts" } })
    expect(exitCodeOf(stuck)).toBe(3)
  })

  it("counts no kill by a test that fails only because the tests before it were skipped", async () => {
    const dependent = `${tests}it("depends", () => expect(isAdult(30) && hasDrained).toBe(true))\n`
    const report = await run(toy(dependent), [offByOne])
    expect(verdictsOf(report)[offByOne]).toMatchObject({ type: "flaky" })
  })

  it("judges nothing if a test fails without a mutant", async () => {
    await expect(run(toy(tests.replace("[false, true]", "[]")), [inverted])).rejects.toThrow(BaselineFailed)
  })

  it("ends on a signal", async () => {
    const interrupt = new AbortController()
    const onProgress = (line: string): void => {
      if (line.startsWith("baseline")) setImmediate(() => interrupt.abort())
    }
    expect(exitCodeOf(await run(toy(tests), [inverted], { signal: interrupt.signal, onProgress }))).toBe(130)
  })
})

describe.skipIf(!isInstalled)("The sample (needs just setup-mutate)", () => {
  it("keeps its mutants and their ids when other code changes, and differs with the seed", async () => {
    const edited = await instrument("src/toy.ts", `const isOld = (age: number) => age >= 18\n\n${source}`)
    const ids = (some: ReadonlyArray<{ readonly id: string }>) => some.map(({ id }) => id)
    expect(new Set(ids(edited.mutants)).size).toBe(mutants.length + 5)
    const kept = sample(edited.mutants, 1, 10).filter(({ within }) => within !== "isOld")
    expect(ids(kept)).toEqual(ids(sample(mutants, 1, kept.length)))
    expect(ids(sample(mutants, 2, 5))).not.toEqual(ids(sample(mutants, 1, 5)))
  })

  it("is drawn from areas whose globs all match files, and a harmless mutant needs a reason", () => {
    const { areas, root } = lockstepProject()
    const globs = areas.flatMap(({ sources, tests }) => [...sources, ...tests])
    expect(globs.filter((glob) => filesOf(root, [glob]).length === 0)).toEqual([])
    expect(() => parseHarmless("0123456789 src/toy.ts: \n")).toThrow("ID FILE: REASON")
  })
})
