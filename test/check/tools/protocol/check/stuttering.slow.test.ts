// A counterexample that stops says why it may: the specification has no fairness, or no fair action can take a step.
import { describe, expect, test } from "vitest"
import { tlc } from "../../../../../check/tools/protocol/check/index.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { moduleWriter } from "../spec/modules.ts"

const { write } = moduleWriter()
const counter = String.raw`
EXTENDS Naturals
VARIABLE x
Next == x' = IF x < 3 THEN x + 1 ELSE x
Safety == x = 0 /\ [][Next]_x
`
write("Fair", String.raw`${counter}Spec == Safety /\ WF_x(Next)`)

describe.skipIf(!hasJava)("The note on a counterexample that stops (needs Java)", () => {
  test.each([
    [String.raw`Safety /\ WF_x(Next)`, "No fair action can take a step"],
    [String.raw`Safety /\ Strong`, "No fair action can take a step"],
    ["Other!Spec", "No fair action can take a step"],
    ["Safety", "Only a fairness condition, such as WF_vars(Next)"]
  ])("Spec == %s: %s", async (spec, words) => {
    const body = `${counter}Other == INSTANCE Fair\nStrong == SF_<<x>>(Next)\nSpec == ${spec}\nLive == <>(x = 9)`
    const { notes, verdict } = await tlc(write("M", body, "SPECIFICATION Spec PROPERTY Live"))
    expect([verdict, notes!.filter((note) => /\bfair/.test(note))]).toEqual(["violated", [
      expect.stringContaining(words)
    ]])
  })
})
