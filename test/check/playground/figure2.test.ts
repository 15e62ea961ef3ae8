import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { messageGroups, stateGroups } from "../../../check/playground/figure2/fields.ts"
import { specOf, typescriptOf } from "../../../check/playground/figure2/Figure2.ts"
import { firedIn } from "../../../check/playground/figure2/fired.ts"
import type { Fired } from "../../../check/playground/figure2/fired.ts"
import { proofParts, proofPartsOf } from "../../../check/playground/figure2/proofParts.ts"
import { figure2Rules } from "../../../check/playground/figure2/rules.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { Node } from "../../../check/playground/page/session/Node.ts"
import { operatorIn } from "../../../check/playground/page/why/tlaTokens.ts"
import { mutants } from "../../../check/zoo/mutants/mutants.ts"
import { expectedOf } from "../../../check/zoo/ProofColumn.ts"
import { Accept, AppendEntries, RequestVote, Vote } from "../../../src/raft/Message.ts"
import { figure2, InitServer } from "../../../src/raft/Server.ts"
import { ruleIds } from "../../correspondence/Correspondence.ts"
import { playgroundData } from "../../support/Playground.ts"

const root = join(import.meta.dirname, "../../..")
const data = await playgroundData()
const correct = linkRules(data)
const ids = figure2Rules.map(({ id }) => id)

describe("the source of Figure 2", () => {
  it.each(["src/raft/*.ts", "spec/*.tla"])("has the ids that %s has, and F1 and State besides", (pattern) => {
    const text = globSync(pattern, { cwd: root }).map((file) => readFileSync(join(root, file), "utf8")).join("\n")
    const marked = ruleIds(text).filter((id) => id.startsWith("Fig2.")).map((id) => id.slice("Fig2.".length))
    expect([...marked, "F1", "State"].toSorted()).toEqual(ids.toSorted())
  })

  it.each(figure2Rules)("links $id to a function and an operator that carry its id", ({ id, places }) => {
    const definitions = places.map((place) => {
      const [file, spec] = [typescriptOf(place), data.texts[specOf(place)]!]
      const withComment = (text: string, { end, start }: { readonly end: number; readonly start: number }): string =>
        text.slice(text.lastIndexOf("\n\n", start), end)
      return [
        withComment(data.texts[file]!, correct.sitesOf(file).functions[place.name]!),
        withComment(spec, operatorIn(spec, place.name)!)
      ]
    })
    for (const text of definitions[0]!) expect(ruleIds(text).includes(`Fig2.${id}`)).toBe(!["F1", "State"].includes(id))
  })

  it.each(figure2Rules)("links $id to bugs of that rule that the page can inject", ({ bugs, id }) => {
    expect(bugs.length > 0).toBe(id !== "F1")
    for (const { breaks, mutant: name } of bugs) {
      const mutant = mutants.find((each) => each.id === name)!
      expect(mutant.rule).toMatch(new RegExp(`^Fig2\\.${id}[ab]?$`))
      expect(data.mutants.map((each) => each.id)).toContain(name)
      expect(expectedOf(mutant)).not.toBe(breaks === undefined ? "not proved" : "proved")
    }
  })

  it("names only definitions that the proof has, and uses each of them", () => {
    expect(new Set(figure2Rules.flatMap(proofPartsOf))).toEqual(new Set(Object.keys(proofParts)))
    for (const [name, { file }] of Object.entries(proofParts)) {
      expect(operatorIn(data.proofTexts[file]!, name), name).toBeDefined()
    }
  })

  it("names only fields that the server and the messages have", () => {
    const s = InitServer("s1", ["s1", "s2"], figure2)
    const messages = [RequestVote(s, "s2"), Vote(s, "s2", true), AppendEntries(s, "s2", 1, 0), Accept(s, "s2", 0)]
    for (const { fields, type } of [...stateGroups, ...messageGroups]) {
      const value = type === undefined ? s : messages.find((m) => m.type === type)!
      expect(Object.keys(value)).toEqual(expect.arrayContaining(Object.keys(fields)))
    }
  })
})

describe("the rules that fire", () => {
  const firedAfter = (commands: ReadonlyArray<string>, setup = "servers 3", rules = correct): Fired => {
    const start = new Node(rules, rules.engine.openScenario(setup).moment)
    const node = commands.reduce((at, command) => at.after(command), start)
    return firedIn(rules.engine, node.moment, node.calls)
  }
  const request = (route: string): string => `deliver AppendEntriesRequest ${route}`
  const elected = ["elect s1 by s2"]
  const settled = [...elected, "replicate s1 to s2 s3"]
  const rivals = ["timeout s1", "timeout s2", "deliver RequestVoteRequest s1->s3"]
  // s1 has an entry of term 1 that the leader s2 of term 2 lacks.
  const diverged = [...settled, "propose s1 x", "drop all", "elect s2 by s3"]
  // s3 lacks the entry before the first one of term 2.
  const behind = [...elected, "replicate s1 to s2", "drop all", "elect s2 by s3", request("s2->s3")]

  const cases: ReadonlyArray<readonly [string, ReadonlyArray<string>, string]> = [
    ["the start", [], ""],
    ["a follower's timeout", ["timeout s1"], "F2 C1"],
    ["a candidate's timeout", ["timeout s1", "timeout s1"], "C4 C1"],
    ["a granted vote", rivals, "A2 RV2 F1"],
    ["a second request for one vote", [...rivals, "deliver RequestVoteRequest s2->s3"], "RV2 F1"],
    ["a request to a rival", [...rivals, "deliver RequestVoteRequest s1->s2"], "RV2"],
    ["an old request for a vote", [...rivals, "timeout s3", "deliver RequestVoteRequest s2->s3"], "RV1"],
    ["the deciding vote", elected, "C2 L1 L3"],
    ["a rival's AppendEntries", [...rivals, "deliver RequestVoteResponse s3->s1", request("s1->s2")], "C3 AE4 F1"],
    ["a new entry", [...elected, request("s1->s2")], "AE4 F1"],
    ["a repeated entry", [...elected, request("s1->s2"), "heartbeat s1", request("s1->s2")], "F1"],
    ["the reply that commits", [...elected, "replicate s1 to s2"], "L3a L4 A1"],
    ["a reply after the commit", [...elected, "replicate s1 to s2", "replicate s1 to s3"], "L3a"],
    ["a command", [...settled, "propose s1 x"], "L2 L3"],
    ["an empty heartbeat", [...settled, "heartbeat s1"], "L1"],
    ["news of a commit", [...settled, "heartbeat s1", request("s1->s2")], "AE5 A1 F1"],
    ["an old leader's request", [...diverged, "heartbeat s1", request("s1->s3")], "AE1 F1"],
    ["a conflict", [...diverged, request("s2->s1")], "A2 AE3 AE4 F1"],
    ["a gap", behind, "AE2 F1"],
    ["the rejection of a gap", [...behind, "deliver AppendEntriesResponse s3->s2"], "L3b L3"],
    ["a crash", [...settled, "crash s2"], ""],
    ["a restart", [...settled, "crash s2", "restart s2"], "State"],
    ["a snapshot", [...settled, "snapshot s1"], ""],
    ["a lost message", [...elected, "drop all"], ""]
  ]

  it.each(cases)("are the expected ones at %s", (_, commands, expected) => {
    expect([...firedAfter(commands).keys()].join(" ")).toBe(expected)
  })

  it("include every rule in these cases", () => {
    expect(new Set(cases.flatMap(([, , expected]) => expected.match(/\w+/g) ?? []))).toEqual(new Set(ids))
  })

  it("say what each has done", () => {
    expect([...firedAfter([...diverged, request("s2->s1")]).values()])
      .toEqual(["s1 moves from term 1 to 2.", "s1 discards entry 2.", "s1 stores entry 2.", "s1 replies to s2."])
    expect(firedAfter([...rivals, "deliver RequestVoteRequest s2->s3"]).get("RV2"))
      .toBe("s3 refuses: it has voted for s1.")
    expect(firedAfter([...behind, "timeout s3", "deliver RequestVoteRequest s3->s1"]).get("RV2"))
      .toBe("s1 refuses: the log of s3 is behind.")
  })

  it("are also found in a run of a model", () => {
    expect([...firedAfter(["timeout s1", "client-request s1"], "model one-server").keys()].join(" ")).toBe("L2 L4 A1")
  })

  it("leave out a rule that a bug has removed", () => {
    const fired = firedAfter([...diverged, request("s2->s1")], "servers 3", linkRules(data, { mutant: "R21" }))
    expect([...fired.keys()]).toEqual(["A2", "F1"])
  })
})
