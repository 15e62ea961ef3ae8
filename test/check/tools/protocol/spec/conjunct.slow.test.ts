// The false conjunct of an invariant, in each tool that reports one.
import { afterAll, describe, expect, test } from "vitest"
import { Watch } from "../../../../../check/tools/protocol/finding/index.ts"
import { equal, follow, tla, tlc } from "../../../../../entries/protocol.ts"
import type { Spec } from "../../../../../entries/protocol.ts"
import { conjunctLines } from "../../../../../check/tools/protocol/spec/index.ts"
import { numberOf } from "../../../../../check/tools/protocol/values/index.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { moduleWriter } from "./modules.ts"

const { write } = moduleWriter()
write("Part", "\nEXTENDS Naturals\nVARIABLE v\nLow == /\\ v >= 0\n       /\\ v < 3")
const body = String.raw`
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 4
Below(n) == /\ x >= 0
            /\ x < n \* the bound
Nested == /\ x \in Nat
          /\ \A k \in {2, 5}, s \in {"a"} : Below(k)
Plain == x < 3
Implied == x > 2 => x = 0
Guarded == x > 2 => LET small == x < 3 IN x > 0 /\ small
Either == x = 0 \/ Below(3)
P == INSTANCE Part WITH v <- x
Instance == P!Low
Fixed == 1 < 2 /\ 3 < 2
Mixed == x < 3 \/ x > 2 => IF x < 3 THEN TRUE ELSE Fixed
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN x < 3 ELSE Down(n - 1)
Deep == Down(20)
Constant == \A k \in 1..3 : k > 0 /\ k < 3`
const steps = "INIT Init NEXT Next INVARIANTS"
const nested = [
  "false conjunct at M.tla:7: x < n",
  "  in Below, with n = 2",
  `  in Nested at M.tla:9, with k = 2, s = "a"`
]

describe.skipIf(!hasJava)("with Java", () => {
  let opened: Spec | undefined
  const spec = (): Spec =>
    opened ??= tla(write("M", body, `${steps} Nested Plain Implied Guarded Either Instance Mixed Deep`))
  afterAll(() => opened?.close())
  const linesOf = (invariant: string, x: unknown) => conjunctLines(spec(), invariant, numberOf({ x }), new Watch())
  const twin = { init: [{ x: 0 }], actions: { Next: ({ x }: { x: number }) => ({ x: (x + 1) % 4 }) } }
  const log = [{ action: "Next" }, { action: "Next" }]

  test.for(
    [
      ["Nested", nested],
      ["Plain", ["false conjunct at M.tla:10: x < 3"]],
      ["Implied", ["false conjunct at M.tla:11: x > 2 => x = 0"]],
      ["Guarded", ["false conjunct at M.tla:12: x < 3", "  in small", "  in Guarded at M.tla:12"]],
      ["Either", ["false conjunct at M.tla:13: x = 0 \\/ Below(3)"]],
      ["Instance", ["false conjunct at Part.tla:5: v < 3", "  in P!Low", "  in Instance at M.tla:15"]],
      ["Mixed", ["false conjunct at M.tla:16: 3 < 2", "  in Fixed", "  in Mixed at M.tla:17"]]
    ] as const
  )("the false conjunct of %s is named with its place", async ([invariant, lines]) => {
    expect(await linesOf(invariant, 3)).toEqual(lines)
  })

  test("a recursion is shortened", async () => {
    expect((await linesOf("Deep", 3)).slice(-2)).toEqual(["  … 14 calls are not shown", "  in Deep at M.tla:20"])
  })

  test("a true invariant, another name and an error give no lines", async () => {
    expect([await linesOf("Plain", 0), await linesOf("Next", 3), await linesOf("Plain", "text")]).toEqual([[], [], []])
  })

  test("equal and follow name the false conjunct", async () => {
    const expected = { verdict: "violated", property: "Nested", detail: nested }
    expect(await equal(spec(), twin)).toMatchObject(expected)
    expect(await follow(spec(), log)).toMatchObject(expected)
  })

  test("a diagnosis that fails or is interrupted leaves the verdict", async () => {
    const failing: Spec = { ...spec(), falseConjunct: () => Promise.reject(new Error("no answer")) }
    const interruption = new AbortController()
    const endless: Spec = { ...spec(), falseConjunct: () => new Promise(() => interruption.abort()) }
    const findings = [await equal(failing, twin), await follow(endless, log, { signal: interruption.signal })]
    for (const { detail, verdict } of findings) expect([verdict, detail]).toEqual(["violated", undefined])
  })

  test.for(
    [
      ["Nested", nested],
      ["Constant", ["false conjunct at M.tla:21: k < 3", "  in Constant, with k = 3"]]
    ] as const
  )("tlc names the false conjunct in %s, with a reused JVM", async ([invariant, detail]) => {
    await spec().describe()
    const finding = await tlc(write("M", body, `${steps} ${invariant}`), { brief: true })
    expect(finding).toMatchObject({ verdict: "violated", property: invariant, detail })
  })
})
