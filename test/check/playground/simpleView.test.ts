import { describe, expect, it } from "vitest"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { beatsOf } from "../../../check/playground/page/lessons/beats.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { Node, pathTo } from "../../../check/playground/page/session/Node.ts"
import { playgroundData } from "../../support/Playground.ts"

describe("a @show line", () => {
  const source = [
    "# @chapter Try\n# A.\nservers 3",
    "# @show log code\n# B.\ntimeout s1",
    "# C.\ncrash s1",
    "# @show roles\n# D.\ncrash s2"
  ].join("\n")

  it("holds from its paragraph until the next such line", () => {
    expect(parseLesson("01z-try", source).paragraphs.map(({ shown }) => shown && [...shown]))
      .toEqual([undefined, ["log", "code"], ["log", "code"], ["roles"]])
  })

  it("is refused if it has an unknown name", () => {
    expect(() => parseLesson("01z-try", source.replace("roles", "rolls")))
      .toThrow(`01z-try.txt: "# @show" has no name "rolls"`)
  })
})

describe("one step of the animation (a beat)", () => {
  it("has the arrivals of messages that were in flight together, and not their replies", async () => {
    const rules = linkRules(await playgroundData(), {})
    const end = [
      "timeout s1",
      "deliver RequestVoteRequest s1->s2",
      "drop RequestVoteRequest s1->s3",
      "deliver RequestVoteResponse s2->s1",
      "crash s3"
    ].reduce((node, line) => node.after(line), new Node(rules, rules.engine.begin(["servers 3"])))
    expect(beatsOf(pathTo(end).slice(1)).map(({ moment }) => moment.depth)).toEqual([1, 3, 4, 5])
  })
})
