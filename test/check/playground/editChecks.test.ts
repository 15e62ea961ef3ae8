import { describe, expect, it } from "vitest"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { ruleFiles } from "../../../check/playground/ruleFiles.ts"
import { suiteFor } from "../../../check/playground/search/bugs.ts"
import { long } from "../../support/long.ts"
import { playgroundData } from "../../support/Playground.ts"
import { sized } from "../../support/tier.ts"
import { edit, editsOf } from "./edits.ts"

const data = await playgroundData()
const file = "src/raft/Election.ts"
const newTerm = "currentTerm: s.currentTerm + 1,"
const sends = "Electors(c).map((j) => RequestVote(c, j, transfer))"

/** The first server after its timeout, with one replacement in the rules. */
const campaign = (from: string, to: string) => {
  const { engine } = linkRules(data, { edits: editsOf(data, edit(file, from, to)) })
  return engine.step(engine.begin(["servers 3"]), "timeout s1").at(-1)!.servers.get("s1")
}

describe("an edited rule", () => {
  it("fails at the line that reads a field which does not exist", () => {
    const line = data.texts[file]!.split("\n").findIndex((each) => each.includes(newTerm)) + 1
    expect(() => campaign(newTerm, "currentTerm: s.term + 1,")).toThrow(`${file}:${line}: s.term is undefined`)
  })

  it.each([
    [newTerm, "currentTerm: s + 1 - 1,", "result.server.currentTerm is NaN; expected number"],
    [`role: "candidate",`, `role: "Candidate",`, `result.server.role is "Candidate"; expected "follower" or`],
    [sends, `RequestVote(c, "s2")`, "result.sends is object; expected array"],
    [sends, `[{ ...RequestVote(c, "s2"), lastLogTerm: null }]`, "result.sends[0].lastLogTerm is null; expected number"]
  ])("fails if its result has the wrong type: %s as %s", (from, to, reason) => {
    expect(() => campaign(from, to)).toThrow(`Campaign returns a value of the wrong type: ${reason}`)
  })

  it("passes the trial if only its layout has changed, whichever rule it is", long, () => {
    const spaced = (text: string): string => text.replaceAll(/^((export )?const \w+ = \()(?=[\w\n])/gm, "$1 ")
    const edits = Object.fromEntries(ruleFiles.map((each) => [each, spaced(data.texts[each]!)]))
    const { changes, engine, texts } = linkRules(data, { edits })
    expect(changes.length).toBeGreaterThan(100)
    const models = suiteFor(data, texts).filter((_, n) => n % sized(20, 1) === 0)
    expect(() => engine.trialRun({ run: { setup: ["servers 3"], commands: [] }, models }, () => {})).not.toThrow()
  })

  it("cannot change the state that it gets", () => {
    expect(() => campaign(newTerm, "currentTerm: s.currentTerm += 1,")).toThrow("must not change its arguments")
  })

  it.each([
    ["an optional field", "currentTerm: s.settings.maxInflightBytes ?? 1,"],
    ["a field of its own", "currentTerm: 1, campaigns: (s.campaigns ?? 0) + 1,"],
    ["an optional chain", "currentTerm: s.snapshot.configuration?.voters.length ?? 1,"],
    ["built-in methods", "currentTerm: Math.max(s.id.slice(1).length, s.members.indexOf(s.id)),"],
    ["a copy that it changes after a call", "currentTerm: ((c) => (Peers(c), c.currentTerm += 1))({ ...s }),"]
  ])("may use %s", (_, to) => expect(campaign(newTerm, to)).toMatchObject({ currentTerm: 1 }))
})
