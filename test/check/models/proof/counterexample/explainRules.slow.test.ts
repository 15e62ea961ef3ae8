/** A broken rule of spec or src/raft gets a short run of three servers, and the right rules get none. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { counterexampleText, explainRules } from "../../../../../check/models/proof/counterexample/index.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"

const read = (path) => readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8")

const sourcesOf = (id, source) => {
  const { edits, given, spec } = mutants.find((mutant) => mutant.id === id)
  const changes = source === "code" ? [...given?.code ?? [], ...edits] : [...given?.spec ?? [], ...spec]
  const changed = mutate(id, changes, read)
  return { read: (path) => changed.get(path) ?? read(path) }
}

const unsafe = new Set([
  "ElectionSafety",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
  "CommittedIsDurable",
  "MatchIndexIsTrue"
])

describe.each(["spec", "code"])("the rules of %s", (source) => {
  it("have no counterexample when unchanged", async () => {
    expect(await explainRules({ read }, source, undefined, process.env.LOCKSTEP_SWEEP ? undefined : 15)).toBeUndefined()
  })

  it.each([
    ["E01", "rule RestartAction / Is / VoteIsRemembered", 2],
    ["E06", "rule ReceiveRequestVoteRequest / MayVote / IsUpToDate", 5],
    ["R05", "rule ReceiveAppendEntriesRequest / Stores / Holds", 10],
    ["C01", "rule ReceiveAppendEntriesResponse / MayCommit / IsOfOwnTerm", 16]
  ])("with mutant %s break %s", async (id, refutes, mostSteps) => {
    const found = await explainRules(sourcesOf(id, source), source)
    expect(found.refutes).toBe(refutes)
    expect(found.steps.length).toBeLessThanOrEqual(mostSteps)
    for (const { file, line, name } of found.falsehood.within)
      expect(read(file).split("\n")[line - 1]).toMatch(`${name}(`)
  })

  it.runIf(process.env.LOCKSTEP_SWEEP)("have a counterexample for each unsafe mutant of the zoo", async () => {
    const ids = mutants.filter(({ expected }) => expected.some(({ name }) => unsafe.has(name))).map(({ id }) => id)
    const without = []
    for (const id of ids) if (await explainRules(sourcesOf(id, source), source) === undefined) without.push(id)
    expect(ids.length).toBeGreaterThanOrEqual(44)
    expect(without).toEqual([])
  })
})

describe("the text of a run", () => {
  it("has the steps, the false condition with its values and sentence, and the limit of the claim", async () => {
    const text = counterexampleText(await explainRules(sourcesOf("E01", "code"), "code"))
    expect(text).toMatch(
      /1\. The election timer of (s\d) expires +\1 C t1 c0 \[\] votes=\1\n +2\. \1 crashes and restarts/
    )
    expect(text).toContain("A.voted[s.id, s.currentTerm, c] => s.votedFor = c")
    expect(text).toContain("s.votedFor is Nil")
    expect(text).toMatch(/VoteIsRemembered \(spec\/proof\/Link\.tla:\d+\)\n +If s has voted/)
    expect(text).toContain("no violation of safety")
  })

  it("names an expression that has no value", async () => {
    const { falsehood } = await explainRules(sourcesOf("R04", "code"), "code")
    expect(falsehood.formula).toBe("Cut(A8.log[v], r.commitIndex)")
    expect(falsehood.values.at(-1)).toMatch(/has no value: a log of length \d+ is cut at \d+/)
  })
})

it("the search reads only the source that it is asked about", async () => {
  expect(await explainRules(sourcesOf("E01", "code"), "spec", undefined, 15)).toBeUndefined()
  expect(await explainRules(sourcesOf("E01", "code"), "code", undefined, 15)).toBeDefined()
})

it("the search ends on a signal", async () => {
  await expect(explainRules({ read }, "code", AbortSignal.abort(new Error("interrupted")))).rejects.toThrow(
    "interrupted"
  )
})
