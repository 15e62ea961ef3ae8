// Goal: Memo.java computes what spec/Memo.tla defines. Method: assumptions that compare both, value by value.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { findJar } from "../../../../check/tools/tlc/Jar.ts"
import { runTlc } from "../../../../check/tools/tlc/Tlc.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const root = join(import.meta.dirname, "../../../..")
const dir = temporaryDirectory()

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

/** TLC on a module with these definitions, whose variable x takes the values 0, 1 and 2. */
const tlc = (definitions: string, checked = "") => {
  writeFileSync(
    join(dir, "Check.tla"),
    `---- MODULE Check ----
EXTENDS Memo, Naturals
VARIABLE x
Init == x = 0
Next == x < 2 /\\ x' = x + 1
Spec == Init /\\ [][Next]_x
${definitions}
====
`
  )
  writeFileSync(join(dir, "Check.cfg"), `SPECIFICATION Spec\nCHECK_DEADLOCK FALSE\n${checked}\n`)
  return run(Effect.gen(function*() {
    return yield* runTlc({
      jar: yield* findJar(),
      dir,
      module: "Check",
      library: join(root, "spec"),
      workers: 1,
      brief: true
    })
  }))
}

describe.skipIf(!hasJava)("With Java", () => {
  test("each operator returns the value of its definition, also on a repeated call", async () => {
    const found = await tlc(
      `
f == [a |-> 1, b |-> 2, c |-> 3]
g == [a |-> 2, b |-> 2, c |-> 1]
S == {[name |-> "x", n |-> 1], [name |-> "x", n |-> 2], [name |-> "y", n |-> 1]}
functions == {f, g, [a |-> 2, b |-> 2, c |-> 2]}
numbered == [n \\in 2 .. 4 |-> 5 - n]
Double(n) == 2 * n
Same ==
  /\\ \\A n \\in 0 .. 9, again \\in 1 .. 2 : Memo1(Double, n + x) = 2 * (n + x)
  /\\ \\A m, n \\in 0 .. 9 : Memo2(LAMBDA a, b : <<a, b>>, m, n) = <<m, n>>
  /\\ \\A h \\in functions :
       /\\ Each(LAMBDA n : n > 1, h) = \\A i \\in DOMAIN h : h[i] > 1
       /\\ \\A least \\in 0 .. 4 : EachWith(LAMBDA n, l : n > l, h, least) = \\A i \\in DOMAIN h : h[i] > least
       /\\ Pairwise(LAMBDA m, n : m = n, h) = \\A i, j \\in DOMAIN h : h[i] = h[j]
       /\\ Pointwise(LAMBDA m, n : m <= n, h, h)
  /\\ Each(LAMBDA n : n > 0, numbered) /\\ ~ Each(LAMBDA n : n > 1, numbered)
  /\\ Pointwise(LAMBDA m, n : m <= n, f, g) = FALSE
  /\\ Pointwise(LAMBDA m, n : m + n > 2, f, g)
  /\\ \\A least \\in 0 .. 4 : Filter(LAMBDA n, l : n > l, 1 .. 5, least) = {n \\in 1 .. 5 : n > least}
  /\\ Matching(S, [name |-> "x"]) = {[name |-> "x", n |-> 1], [name |-> "x", n |-> 2]}
  /\\ Matching(S, [name |-> "y", n |-> 2]) = {}
  /\\ Difference(1 .. 4, 3 .. 9) = {1, 2}
  /\\ Difference(1 .. 4, {2}) = {1, 3, 4}`,
      "INVARIANT Same"
    )
    expect(found.message).toBeUndefined()
    expect(found).toMatchObject({ outcome: "ok", distinct: 3 })
  })

  test("an operator of a module with several instances is evaluated with the constants of each", async () => {
    writeFileSync(
      join(dir, "Limit.tla"),
      `---- MODULE Limit ----
EXTENDS Memo, Naturals
CONSTANT Most
Fits(n) == n <= Most
Holds(n) == Memo1(Fits, n)
AllHold(f) == Each(LAMBDA n : Fits(n), f)
====
`
    )
    const found = await tlc(
      `
Wide == INSTANCE Limit WITH Most <- 9
Narrow == INSTANCE Limit WITH Most <- 1
Moving == INSTANCE Limit WITH Most <- x
UpTo(most) == INSTANCE Limit WITH Most <- most
Same ==
  /\\ Wide!Holds(2) /\\ ~ Narrow!Holds(2)
  /\\ Wide!AllHold(<<1, 2>>) /\\ ~ Narrow!AllHold(<<1, 2>>)
  /\\ Moving!Holds(1) = (1 <= x)
  /\\ \\A most \\in 0 .. 3 : UpTo(most)!Holds(2) = (2 <= most)`,
      "INVARIANT Same"
    )
    expect(found).toMatchObject({ outcome: "ok", distinct: 3 })
  })

  test("Pointwise pairs values by their arguments", async () => {
    const found = await tlc(
      `
Equal(m, n) == m = n
Same ==
  /\\ Pointwise(Equal, [b |-> x], [a |-> 7, b |-> x])
  /\\ Pointwise(Equal, [n \\in 2 .. 3 |-> n], <<1, 2, 3>>)
  /\\ ~ Pointwise(Equal, [n \\in 2 .. 3 |-> n], <<2, 3, 4>>)
  /\\ Pointwise(Equal, [a |-> 1, b |-> 2], [name \\in {"b", "a"} |-> IF name = "a" THEN 1 ELSE 2])`,
      "INVARIANT Same"
    )
    expect(found).toMatchObject({ outcome: "ok", distinct: 3 })
  })

  test.each([
    "[a |-> x], [b |-> x]",
    "<<x>>, [n \\in {2} |-> x]"
  ])("Pointwise fails on %s, as its definition does", async (functions) => {
    const found = await tlc(`Wrong == Pointwise(LAMBDA m, n : m = n, ${functions})`, "INVARIANT Wrong")
    expect(found.outcome).toBe("error")
  })

  test("an operator that reads a state variable is refused", async () => {
    const found = await tlc("Wrong == Memo1(LAMBDA n : n + x, 1) > 0", "INVARIANT Wrong")
    expect(found.outcome).toBe("error")
    expect(found.message).toContain("depends on more than its arguments")
  })

  test("an operator that captures a bound variable is refused", async () => {
    const found = await tlc("Wrong == \\A m \\in 1 .. 2 : Memo1(LAMBDA n : n + m, 1) = 1 + m", "INVARIANT Wrong")
    expect(found.outcome).toBe("error")
  })
})
