// Goal: a violation is reported, and nothing false is added to it, if TLC's counterexample is unreadable or incomplete.
import { describe, expect, test } from "vitest"
import { textOf, tlc } from "../../../../../entries/protocol.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { moduleWriter } from "../spec/modules.ts"

const { write } = moduleWriter()

// Whether TLC omits a step depends on the order in which it compares the variables, and so on their names.
const check = (init: string, next: string, invariant: string) => {
  const body =
    `EXTENDS Integers, Sequences, TLC\nVARIABLES owner, grants\nInit == grants = 0 /\\ owner = ${init}\nNext == ${next}`
  return tlc(write("M", `${body}\nInv == ${invariant}`, "INIT Init NEXT Next INVARIANT Inv"), { brief: true })
}

const count = "grants' = grants + 1 /\\ UNCHANGED owner"
const warning = expect.stringMatching(/^the last step may be missing/)

describe.skipIf(!hasJava)("with Java", () => {
  test.for(
    [
      ["SUBSET (1..16)", "grants < 2", 3],
      ["[1..7 -> 1..3]", "grants < 2", 3],
      ["SUBSET (1..7)", "grants > 0", 1]
    ] as const
  )("%s stays TLC's text, and %s is not evaluated with it", async ([value, invariant, length]) => {
    const finding = await check(value, count, invariant)
    expect(finding).toMatchObject({ verdict: "violated", property: "Inv", behaviour: { length } })
    expect(finding.behaviour!.at(-1)!.state).toEqual({
      grants: length - 1,
      owner: `as TLC prints it: ${value.replace(/[()]/g, "")}`
    })
    expect(finding.detail).toBeUndefined()
    expect(textOf(finding)).not.toContain("not found again")
  })

  test("a readable last state has its false conjunct, also after an unreadable one", async () => {
    expect(await check("SUBSET (1..7)", "grants' = 1 /\\ owner' = {}", "{} \\in owner"))
      .toMatchObject({ verdict: "violated", detail: [expect.stringMatching(/^false conjunct/)] })
  })

  test.for(
    [
      [
        "a variable with strings and numbers",
        '"none"',
        `(owner' = "none" /\\ grants' = grants) \\/ (owner' \\in 1..2 /\\ grants' = grants + 1)`
      ],
      [
        "an error after the violating step",
        "<<1>>",
        "grants' = grants + 1 /\\ ((owner = <<>> /\\ owner' = owner) \\/ owner' = Tail(owner))"
      ]
    ] as const
  )("the last step is missing with %s, and the report warns", async ([, init, next]) => {
    const finding = await check(init, next, "grants < 2")
    expect(finding).toMatchObject({ verdict: "violated", detail: [warning] })
    expect(finding.behaviour!.at(-1)!.state).toMatchObject({ grants: 1 })
  })

  test("a complete counterexample gets the warning only if the invariant depends on more than the state", async () => {
    expect((await check("0", count, "grants < 2")).detail).not.toContainEqual(warning)
    // Like RandomElement, this invariant has another value when it is evaluated again.
    const counting = "grants >= 0 /\\ TLCSet(1, TLCGet(1) + 1) /\\ TLCGet(1) < 9\nASSUME TLCSet(1, 0)"
    expect(await check("0", count, counting)).toMatchObject({ verdict: "violated", detail: [warning] })
  })
})
