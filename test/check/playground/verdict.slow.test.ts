// The page's model checker gives the verdict of `lockstep explore`, and approves only what it has run.
import { describe, expect, it } from "vitest"
import { link, tracer } from "../../../check/playground/page/engine/link.ts"
import { compileRules, linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { ruleFiles } from "../../../check/playground/ruleFiles.ts"
import type { Outcome, Request } from "../../../check/playground/search/Search.ts"
import { stoppedOutcome } from "../../../check/playground/search/verdict.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import type { Edit } from "../../../check/zoo/mutants/Mutant.ts"
import { playgroundData } from "../../support/Playground.ts"
import { edit, editsOf, neverVote, oneCampaign, reordered, strictlyLonger, voteIf } from "./edits.ts"

const data = await playgroundData()

/** A search as the page's worker runs it. */
const searched = (from: ReadonlyArray<string> | Request, ...edits: ReadonlyArray<Edit>): Promise<Outcome> => {
  const rules = compileRules(data, { edits: editsOf(data, ...edits) })
  const request = "from" in from ? from : { from: from.map((name) => data.models[name]!) }
  const probes = tracer()
  return link(rules.probedCode, probes).runSearch({ ...request, changes: rules.changes }, () => {}, probes)
}

const isGreen = (outcome: Outcome): boolean => outcome.verdict === "exhausted" && !outcome.isPartial
const findingsOf = ({ explorations }: Outcome): string => explorations.flatMap(({ findings }) => findings).join("\n")

/** `lockstep explore` with the edit in its sources. */
const command = ({ file, from, to }: Edit, ...args: ReadonlyArray<string>): { status: number | null; text: string } => {
  const hook = `import { registerHooks } from "node:module"
    const [file, from, to] = ${JSON.stringify([file, from, to])}
    registerHooks({ load: (url, context, next) => {
      const loaded = next(url, context)
      return url.endsWith(file) ? { ...loaded, source: String(loaded.source).replace(from, to) } : loaded
    } })`
  const flags = ["--import", `data:text/javascript,${encodeURIComponent(hook)}`, "cli/main.ts", "explore", ...args]
  const { status, stderr, stdout } = spawnSync(process.execPath, flags, { encoding: "utf8" })
  return { status, text: stdout + stderr }
}

describe("the page and `lockstep explore` agree", () => {
  it("that a harmless edit passes", async () => {
    expect([[], ["--liveness"]].map((flags) => command(reordered, "fallen-behind", ...flags).status)).toEqual([0, 0])
    expect(isGreen(await searched(["fallen-behind"], reordered))).toBe(true)
  })

  it("on what a model never reaches", async () => {
    const { status, text } = command(neverVote, "first-term")
    const unreached = [...text.matchAll(/never reaches (\w+)/g)].map(([, name]) => name)
    const outcome = await searched(["first-term"], neverVote)
    expect([status, outcome.verdict]).toEqual([1, "failed"])
    expect(findingsOf(outcome)).toContain(`never reaches ${unreached.join(", ")}.`)
  })

  it("that an edit without a violated invariant prevents progress", async () => {
    const { status, text } = command(oneCampaign, "first-term", "--liveness")
    const violated = [...text.matchAll(/^violates (\w+)$/gm)].map(([, name]) => name)
    const outcome = await searched(["first-term"], oneCampaign)
    expect([status, outcome.verdict]).toEqual([1, "failed"])
    expect(outcome.explorations).toMatchObject([{ status: "no progress" }])
    expect(findingsOf(outcome)).toContain(`Violated: ${violated.join(", ")}.`)
    const { engine } = linkRules(data, { edits: editsOf(data, oneCampaign) })
    expect(engine.openScenario(outcome.explorations[0]!.endless!).children).toHaveLength(1)
  })

  it("that a rule must ignore the messages that `Dead` discards", async () => {
    const reply = "return { server: s0, sends: [], resetElectionTimer: false }"
    const guard = `s0.role !== "candidate" || !m.voteGranted)`
    const change = edit(
      "src/raft/Election.ts",
      `s0.role !== "candidate" || !m.voteGranted) return undefined`,
      `${guard} ${reply}`
    )
    expect(command(change, "first-two")).toEqual({ status: 1, text: expect.stringContaining("Dead prunes a message") })
    expect(await searched(["first-two"], change))
      .toMatchObject({ verdict: "failed", explorations: [{ status: "wrongly ignored" }] })
  })

  it("on the step at which a model's opening script breaks", async () => {
    const reason = `step 1 of its opening script, "elect s1 by s2", fails: s2 doesn't vote for s1`
    const outcome = await searched(["lost-batch"], strictlyLonger)
    expect(findingsOf(outcome)).toContain(reason)
    expect(outcome.explorations[0]!.states).toBeGreaterThan(1)
    expect(isGreen(outcome)).toBe(false)
    expect(command(strictlyLonger, "lost-batch")).toEqual({ status: 2, text: expect.stringContaining(reason) })
  })
})

describe("a broken opening script", () => {
  it.each([
    ["lost-batch", "servers 2"],
    ["lease-late-answer", "model lease-late-answer opening=1"]
  ])("of %s does not hide a violation, and its counterexample can be replayed", async (model, setup) => {
    const change = voteIf("m.source !== 's1'")
    const outcome = await searched([model], change)
    if (outcome.verdict !== "found") throw new Error(outcome.summary)
    expect(findingsOf(outcome)).toContain("of its opening")
    expect(outcome.start.setup[0]).toBe(setup)
    const { engine } = linkRules(data, { edits: editsOf(data, change) })
    const end = [...outcome.start.commands, ...outcome.commands]
      .reduce((moment, line) => engine.step(moment, line).at(-1)!, engine.begin(outcome.start.setup))
    expect(end.violated).toContain(outcome.name)
  })

  it("is explained by what the edited rules do, and not by the conditions of the correct ones", async () => {
    const never = edit("src/raft/Election.ts", `if (s.role === "leader" || !El`, "if (true || !El")
    expect(findingsOf(await searched(["lost-batch"], never))).toContain(`no rule lets s1 take the step "timeout s1"`)
  })

  it("is undecided if the search from its last state finds nothing", async () => {
    const outcome = await searched(["lease-new-leader"], strictlyLonger)
    expect(outcome).toMatchObject({ verdict: "undecided", explorations: [{ status: "broken opening" }] })
  })
})

describe("a search without a finding", () => {
  it.each([
    [
      "a rule that the model never calls",
      edit("src/raft/Election.ts", "m.term === s.currentTerm && UpToDate(s, m)", "true")
    ],
    ["a rule whose action has no budget", edit("src/raft/Raft.ts", "Term: s.currentTerm,", "Term: +s.currentTerm,")],
    ["a branch that the model never takes", edit("src/raft/Election.ts", `role: "preCandidate"`, `role: "leader"`)],
    [
      "a deletion in such a branch",
      edit("src/raft/Election.ts", "if (IsQuorum(c, c.votesGranted)) return Campaign(c)", "")
    ]
  ])("does not approve an edit of %s", async (_, change) => {
    const outcome = await searched(["lost-batch"], change)
    expect(outcome).toMatchObject({ verdict: "exhausted", isPartial: true })
    expect(outcome.summary).toMatch(/never ran .*src\/raft\/\w+\.ts:\d+/)
  })

  it("is partial from a step of a run, and for a single invariant", async () => {
    const fromStep = await searched({ from: { setup: ["servers 3"], commands: [] }, bounds: { terms: 1 } }, neverVote)
    const single = await searched({ from: [data.models["first-term"]!], goal: { violates: "VoteOnce" } }, neverVote)
    expect([fromStep, single]).toMatchObject([{ isPartial: true }, { isPartial: true }])
  })

  it("names the rules that it never ran, and the models without a check of progress", async () => {
    const outcome = await searched(["hand-on", "first-two", "kv-retry"])
    expect(isGreen(outcome)).toBe(true)
    expect(outcome.explorations.map(({ progress }) => progress)).toEqual(["not promised", "required", "not defined"])
    expect(outcome.unrun?.["src/raft/Election.ts"]).toContain("HandlePreVoteRequest")
    expect(outcome.unrun?.["src/raft/Election.ts"]).not.toContain("HandleRequestVoteRequest")
  })
})

describe("a stopped search", () => {
  const row = { name: "model", bounds: "", states: 1, depth: 1, findings: [] }

  it("is undecided while a model waits for its check of progress, and keeps a failure", () => {
    expect(stoppedOutcome([{ ...row, status: "complete" }, { ...row, status: "waiting" }]))
      .toMatchObject({ verdict: "undecided", explorations: [{ status: "complete" }, { status: "stopped" }] })
    expect(stoppedOutcome([{ ...row, status: "unreached" }, { ...row, status: "running" }]).verdict).toBe("failed")
  })
})

describe("a rule that is not a pure function", () => {
  it.each(["Math.random() < 2", "Date.now() > 0", "globalThis.x", "(({ random }) => random() < 2)(Math)"])(
    "is refused: %s",
    (condition) => expect(() => searched([], voteIf(condition))).toThrow(/Election.ts:\d+: a rule cannot use/)
  )

  it("is not found in any rule file as it is", () => {
    const edits = Object.fromEntries(ruleFiles.map((file) => [file, data.texts[file]!]))
    expect(compileRules(data, { edits }).changes).toEqual([])
  })

  it("is refused if it keeps state between calls", () => {
    const counter = edit("src/raft/Election.ts", "export const UpToDate", "let calls = 0\nexport const UpToDate")
    expect(() => searched([], counter)).toThrow("a rule keeps no state")
  })

  it("ends the search if it changes its argument", async () => {
    await expect(searched(["first-term"], voteIf("(s0.votedFor = m.source) !== null"))).rejects.toThrow(
      "must not change its arguments"
    )
  })
})
