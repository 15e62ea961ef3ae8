// Goal: `prove` says "proved" only if Z3 has proved every obligation. Method: single topics, with and without a bug.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { findSlice } from "../../../../check/models/proof/findSlice.ts"
import { SolverMissing, startSolver } from "../../../../check/models/proof/logic/Solver.ts"
import { prove } from "../../../../check/models/proof/prove.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { findJar } from "../../../../check/tools/tlc/Jar.ts"
import { edited, withAction } from "./edited.ts"
import { hasJava } from "../../../support/hasJava.ts"

const root = join(import.meta.dirname, "../../../..")
const solver = await startSolver().catch((error) => error instanceof SolverMissing ? undefined : Promise.reject(error))
const run = (topic, sources = edited(), more = {}) =>
  prove({ sources, source: "spec", solvers: [solver], limit: 100_000, wanted: (each) => each === topic, ...more })
const failures = async (...args) => (await run(...args)).failed.map(({ name }) => name)

describe.skipIf(solver === undefined)("prove (needs z3-solver)", () => {
  test("proves a rule of both sources, and a shared obligation once", async () => {
    const wanted = (topic) => ["rule ApplyAction", "link Simulated"].includes(topic)
    const only = /Simulated|CommitFits/
    const { results, verdict } = await run("", edited(), {
      source: ["spec", "code"],
      wanted,
      only,
      solvers: [solver, solver]
    })
    expect(verdict).toBe("proved")
    expect(results.map(({ source }) => source)).toEqual(["both", "spec", "code"])
  })

  test("is undecided without obligations, at the limit, after a refusal, and after an interrupt", async () => {
    expect(await run("no such topic")).toMatchObject({ verdict: "undecided", results: [] })
    expect(await run("lemma KnownAgree", edited(), { limit: 2000 })).toMatchObject({
      verdict: "undecided",
      results: [{ answer: "unknown" }]
    })
    expect(await run("lemma TermsRise", withAction("servers' = servers")))
      .toMatchObject({ verdict: "undecided", results: [{ verdict: "proved" }], refusal: { file: "spec/World.tla" } })
    const stop = new AbortController()
    expect(await run("rule ApplyAction", edited(), { signal: stop.signal, onProgress: () => stop.abort() }))
      .toMatchObject({ verdict: "undecided", results: [{ verdict: "proved" }], interrupted: true })
  })

  test("skips the rest of a theorem once three of its obligations have used up their steps, and no other theorem", async () => {
    const wanted = (topic) => ["once Command", "atomicity Abort"].includes(topic)
    const { results, skipped, verdict } = await run("", edited(), { wanted, limit: 10 })
    expect(verdict).toBe("undecided")
    expect(results.map(({ group }) => group)).toEqual(["once", "once", "once", "atomicity", "atomicity", "atomicity"])
    expect(skipped.length).toBeGreaterThan(20)
  })

  test("gives the verdicts and the steps of the unchanged package", async () => {
    const plain = await startSolver(false)
    for (
      const [topic, limit] of [["rule ApplyAction", 100_000], ["atomicity Abort", 100_000], ["lemma KnownAgree", 2000]]
    ) {
      const { results } = await run(topic, edited(), { limit })
      expect(results).not.toEqual([])
      expect((await run(topic, edited(), { limit, solvers: [plain] })).results).toEqual(results)
    }
  })

  test("does not prove a new action that forgets the vote", async () => {
    const sources = withAction(
      "Take(i, Forget(servers[i]))",
      "Forget(s) == Step([s EXCEPT !.votedFor = Nil], {}, FALSE)"
    )
    expect(await failures("rule NewAction", sources)).toEqual(["rule NewAction / Is / VoteIsRemembered"])
  })

  test.each([
    ["world Settle", "spec/World.tla", "!.lastApplied = s.commitIndex]", "!.lastApplied = s.commitIndex + 1]"],
    ["world ReadAction", "spec/World.tla", "!.reads = @ \\cup {read}]", "!.committed = <<>>]"],
    ["link Simulated", "spec/proof/Link.tla", "/\\ Is(r, B) /\\ Reports(r, A, B)", "/\\ Is(r, B)"],
    ["link Simulated", "spec/proof/Link.tla", "Is(r, B) => \\A m", "Is(r, B) => \\E m"]
  ])("does not prove %s after an edit of %s", async (topic, ...edit) => {
    expect((await run(topic)).verdict).toBe("proved")
    expect(await failures(topic, edited(edit))).toEqual([topic])
  })

  test("the solver rejects a script with an error instead of answering for the rest", async () => {
    await expect(solver.ask("(assert nonsense)(assert false)", {})).rejects.toThrow("Z3 rejected")
  })

  test("findSlice recovers a deleted slice", async () => {
    const sources = edited(["spec/proof/Abstract.hints", "slice lemma LedIsElected:", "# "])
    const { failed: [obligation] } = await run("lemma LedIsElected", sources)
    const expansive = [...obligation.facts.keys()].filter((name) => /Conf|Prior|Winners|Counted|Won/.test(name))
    expect(await findSlice(solver, obligation, expansive, 100_000)).toEqual(["EmptyIsLeast", "LedPrefixes"])
  })
})

test.skipIf(!hasJava)("SANY accepts each module in spec/proof (needs Java)", async () => {
  const jar = await Effect.runPromise(Effect.provide(findJar(), NodeServices.layer))
  const cwd = join(root, "spec/proof")
  const files = readdirSync(cwd).filter((name) => name.endsWith(".tla"))
  const options = ["-XX:TieredStopAtLevel=1", `-DTLA-Library=${join(root, "spec")}`, "-cp", jar]
  const { status, stdout } = spawnSync("java", [...options, "tla2sany.SANY", ...files], { cwd, encoding: "utf8" })
  // SANY exits with 0 after a semantic error.
  expect(stdout).not.toMatch(/error|warning|abort/i)
  expect(status).toBe(0)
  for (const file of files) expect(stdout).toContain(`Semantic processing of module ${file.replace(".tla", "")}\n`)
})
