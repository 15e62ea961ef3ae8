// Goal: TLC's faults in temporal formulas change no verdict.
// Method: small modules whose truth is known, and random formulas on one behaviour, which the test evaluates itself.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { tlc } from "../../../../../entries/protocol.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { pinnedJar } from "../../protocol/spec/jars.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"
import { live, testCases } from "./cases.ts"

const r = String.raw

const door = (title, property, expected, fairness = "WF_door(Next)") => [
  title,
  r`VARIABLE door
Next == \/ door = "shut" /\ door' = "opening"
        \/ door = "opening" /\ door' = "open"
        \/ door = "open" /\ UNCHANGED door
Spec == door = "shut" /\ [][Next]_door /\ ${fairness}
Prop == ${property}`,
  live,
  expected
]

/** A fair ring of 12 * size states. It passes the state with this `low`, unless that is 12. */
const ring = (title, size, low, expected) => [
  `${title} ${12 * size} states (${low})`,
  r`EXTENDS Naturals
VARIABLES low, high
Next == low' = (low + 1) % 12 /\ high' = IF low = 11 THEN (high + 1) % ${size} ELSE high
Spec == low = 0 /\ high = 0 /\ [][Next]_<<low, high>> /\ WF_low(Next)
Prop == <>[]~(low = ${low} /\ high = 1)`,
  live,
  expected
]

/** The behaviour is x = 0, 1, 2, 3, 2, 3, … These are the values from each value on. */
const future = [[0, 1, 2, 3], [1, 2, 3], [2, 3], [2, 3]]

/** A formula has its text, and its truth at each value of x. */
const formula = (text, truth) => ({ text: `(${text})`, at: [0, 1, 2, 3].map(truth) })
const always = (f) => formula(`[]${f.text}`, (x) => future[x].every((y) => f.at[y]))
const eventually = (f) => formula(`<>${f.text}`, (x) => future[x].some((y) => f.at[y]))
const not = (f) => formula(`~${f.text}`, (x) => !f.at[x])
const implies = (f, g) => formula(`${f.text} => ${g.text}`, (x) => !f.at[x] || g.at[x])
const operators = [
  always,
  eventually,
  implies,
  not,
  not,
  (f, g) => formula(r`${f.text} /\ ${g.text}`, (x) => f.at[x] && g.at[x]),
  (f, g) => formula(r`${f.text} \/ ${g.text}`, (x) => f.at[x] || g.at[x]),
  (f, g) => ({ ...always(implies(f, eventually(g))), text: `(${f.text} ~> ${g.text})` })
]
const formulas = (depth) =>
  depth === 0
    ? fc.subarray([0, 1, 2, 3]).map((set) => formula(r`x \in {${set}}`, (x) => set.includes(x)))
    : fc.tuple(fc.constantFrom(...operators), formulas(depth - 1), formulas(Math.max(depth - 2, 0)))
      .map(([operator, f, g]) => operator(f, g))

describe.skipIf(!hasJava)("Temporal formulas in the pinned TLC (needs Java)", () => {
  testCases([
    door("1443: never stuck while opening", r`~<>(door = "opening" /\ ~<>(door = "open"))`, "holds"),
    door("1443: open is stable", r`~<>(door = "open" /\ ~[](door = "open"))`, "holds"),
    door("1443: fairness as a leads-to", '<>(door # "shut")', "holds", r`([](door = "shut") ~> (door # "shut"))`),
    door(
      "1443: a temporal premise",
      r`[](<>(door = "open") => door # "shut") => [](door = "shut" => <>FALSE)`,
      "holds"
    ),
    door("1515: an EXCEPT", r`[[n \in STRING |-> TRUE] EXCEPT !["gate"] = FALSE]["gate"] ~> (door = "ajar")`, "holds"),
    door("a leads-to", r`door = "shut" ~> door = "open"`, "holds"),
    door("a leads-to without fairness", r`door = "shut" ~> door = "open"`, "violated", "TRUE"),
    door("a negated property that is false", r`~<>(door = "opening" /\ ~[](door = "opening"))`, "violated"),
    door("fairness as a property", r`WF_door(Next) /\ <>[](door = "open")`, "holds", "SF_door(Next)"),
    ...[0, 1, 2, 3].map((low) => ring("1523: a component of", 8, low, "violated")),
    ...[0, 1].map((low) => ring("1523: a component of", 16, low, "violated")),
    ring("a component of", 7, 0, "violated"),
    ring("a true property in a component of", 8, 12, "holds")
  ])

  test("1443: random formulas get their truth value", async () => {
    const { write } = moduleWriter()
    const verdicts = []
    // TLC takes [] and /\ at the top for safety, so each formula begins with <> or ~<>.
    const temporal = fc.tuple(formulas(3).map(eventually), fc.boolean()).map(([f, negates]) => negates ? not(f) : f)
    const property = fc.asyncProperty(temporal, async ({ at, text }) => {
      const body = r`
EXTENDS Naturals
VARIABLE x
Next == x' = IF x = 3 THEN 2 ELSE x + 1
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Prop == ${text}`
      const { verdict } = await tlc(write("Random", body, live), { brief: true, jar: await pinnedJar() })
      expect(verdict, text).toBe(at[0] ? "holds" : "violated")
      verdicts.push(verdict)
    })
    await fc.assert(property, { numRuns: 100, endOnFailure: true })
    expect(new Set(verdicts).size).toBe(2)
  })
})
