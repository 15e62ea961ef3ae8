// Goal: an accented letter hides no violation. Method: a search whose queue is so long that TLC writes it to disk.
import { describe, expect, test } from "vitest"
import { tlc } from "../../../../entries/protocol.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { pinnedJar } from "../protocol/spec/jars.ts"
import { moduleWriter } from "../protocol/spec/modules.ts"

const { write } = moduleWriter()

/** Every word of up to ten letters is reachable. `declaration` and `constants` define the letter E. */
const words = (declaration: string, constants = ""): string =>
  write(
    "Words",
    String.raw`
EXTENDS Integers, Sequences
${declaration}
VARIABLES word, other
Others == <<-70000, 300, TRUE, {1, 2}, [a |-> ""], 1 .. 3>>
Init == word = "" /\ other = Others
Next == Len(word) < 10 /\ UNCHANGED other /\ \E letter \in {"t", E, "s"} : word' = word \o letter
Intact == other = Others
NotTyped == word # E \o "tssstsss" \o E`,
    `INIT Init NEXT Next INVARIANTS Intact NotTyped CHECK_DEADLOCK FALSE ${constants}`
  )

describe.skipIf(!hasJava)("The pinned TLC (needs Java)", () => {
  test.each([
    ["the module", `E == "é"`, "", { brief: true }],
    ["the configuration", "CONSTANT E", `CONSTANT E = "é"`, { workers: 2 }]
  ])("finds a violation with an accented letter in %s", async (_, declaration, constants, options) => {
    const finding = await tlc(words(declaration, constants), { jar: await pinnedJar(), ...options })
    expect(finding).toMatchObject({ verdict: "violated", property: "NotTyped" })
    expect(JSON.stringify(finding.behaviour!.at(-1))).toContain("étssstsssé")
  })

  test("reports a counterexample that has an accented key", async () => {
    const file = write(
      "Cities",
      String.raw`
CONSTANT Sites
VARIABLE role
Init == role = [s \in Sites |-> "backup"]
Promote(s) == role' = [role EXCEPT ![s] = "primary"]
Next == \E s \in Sites : Promote(s)
OnePrimary == \A s, t \in Sites : role[s] = "primary" /\ role[t] = "primary" => s = t`,
      `CONSTANT Sites = {"Zürich", "Basel"} INIT Init NEXT Next INVARIANT OnePrimary`
    )
    const finding = await tlc(file, { jar: await pinnedJar() })
    expect(finding).toMatchObject({ verdict: "violated", property: "OnePrimary" })
    expect(finding.behaviour!.flatMap(({ args }) => args).sort()).toEqual(["Basel", "Zürich"])
    expect(finding.behaviour!.at(-1)!.state).toEqual({ role: { Basel: "primary", Zürich: "primary" } })
  })

  test.each([
    [`E == "a中"`, "", /Words.tla:3: .*only Latin-1 characters in a string/],
    ["CONSTANT E", `CONSTANT E = "a中"`, /Words.cfg:1: .*only Latin-1 characters in a string/],
    ["E == 1 ∈ {1}", "", /Unicode outside comments and strings/]
  ])("names the cause when it refuses %s %s", async (declaration, constants, cause) => {
    await expect(tlc(words(declaration, constants), { jar: await pinnedJar() })).rejects.toThrow(cause)
  })
})
