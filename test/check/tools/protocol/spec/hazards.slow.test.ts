// The tools that ask TLC's evaluator show its warnings, and doubt a pass for the same reasons as `tlc`.
import { describe, expect, test } from "vitest"
import { cover, equal, follow, tla } from "../../../../../entries/protocol.ts"
import { pinnedJar } from "./jars.ts"
import { moduleWriter } from "./modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { write } = moduleWriter()
const dial = "\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nTurn == x' = 1 - x /\\ y' = y\nNext == Turn\n"
const open = async (body: string, config: string, imports = "") =>
  tla(write("M", `\nEXTENDS Naturals, TLC${imports}${dial}${body}`, config), { jar: await pinnedJar(), resident: true })
const note = (pattern: RegExp) => expect.arrayContaining([expect.stringMatching(pattern)])

type Dial = { x: number; y: number }
const twin = { init: [{ x: 0, y: 0 }], actions: { Turn: ({ x }: Dial) => ({ x: 1 - x }) } }
const driver = {
  start: (): Dial => ({ x: 0, y: 0 }),
  actions: { Turn: (state: Dial) => void (state.x = 1 - state.x) },
  observe: (state: Dial) => ({ ...state })
}
const log = [{ action: "Turn" }]

describe.skipIf(!hasJava)("equal, cover and follow", () => {
  test("if the subscript of Next lacks a variable, only follow and a refinement check can pass", async () => {
    await using spec = await open("Spec == Init /\\ [][Turn]_x", "SPECIFICATION Spec")
    const undecided = { verdict: "undecided", title: expect.stringContaining("lacks y"), notes: note(/^TLC warns: /) }
    expect(await equal(spec, twin)).toMatchObject(undecided)
    expect(await cover(spec, driver)).toMatchObject(undecided)
    expect(await follow(spec, log)).toMatchObject({ verdict: "holds", notes: note(/lacks y/) })
    expect(await equal(spec, twin, { refines: true })).toMatchObject({ verdict: "holds", notes: note(/lacks y/) })
  })

  test("an ordinary module has no warning, not even one of the module before it", async () => {
    await using spec = await open(
      "Low == CASE x = 0 -> TRUE [] OTHER -> FALSE\nSpec == Init /\\ Low /\\ [][Turn]_<<x, y>> /\\ []<>Low",
      "SPECIFICATION Spec"
    )
    expect(await equal(spec, twin)).toMatchObject({ verdict: "holds", notes: [expect.stringMatching(/^TLC 2/)] })
  })

  test("a random operator is undecided", async () => {
    await using spec = await open("Some == RandomElement({2}) > x", "INIT Init NEXT Next INVARIANT Some")
    expect(await equal(spec, twin)).toMatchObject({ verdict: "undecided", title: expect.stringContaining("Random") })
  })

  test("a name that an invariant uses and two modules define is undecided", async () => {
    write("A", "\nTop == 2")
    write("B", "\nTop == 1")
    await using spec = await open("Below == x < Top", "INIT Init NEXT Next INVARIANT Below", ", A, B")
    expect(await follow(spec, log)).toMatchObject({
      verdict: "undecided",
      title: expect.stringContaining("two modules define Top"),
      notes: note(/^SANY warns: .*Top/)
    })
  })

  test("a conjunct []P and a warning during the search get notes", async () => {
    await using spec = await open(
      "Spec == Init /\\ [][Turn]_<<x, y>> /\\ [](x = 0)\nKept == [<<x>> EXCEPT ![2] = 5][1] = x",
      "SPECIFICATION Spec INVARIANT Kept"
    )
    const { notes, verdict } = await equal(spec, twin)
    expect([verdict, notes, notes]).toEqual(["holds", note(/conjunct \[]P in Spec/), note(/^TLC warns: .*EXCEPT/)])
  })
})
