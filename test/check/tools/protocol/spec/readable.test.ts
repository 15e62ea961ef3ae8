// The copy that TLC reads has all of a module's meaning, at the same lines and columns.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, test } from "vitest"
import { withoutProofs } from "../../../../../check/tools/protocol/spec/proofs.ts"
import { copyReadable, hasAssumption } from "../../../../../check/tools/protocol/spec/readable.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const root = temporaryDirectory()

const module = (name: string, body: string) => `---- MODULE ${name} ----\n${body}\n====\n`

function copy(files: Record<string, string>) {
  const [from, to] = [mkdtempSync(join(root, "from-")), mkdtempSync(join(root, "to-"))]
  mkdirSync(join(from, "library"))
  for (const [name, text] of Object.entries({ "M.cfg": "", ...files })) {
    mkdirSync(dirname(join(from, name)), { recursive: true })
    writeFileSync(join(from, name), text)
  }
  const readable = copyReadable(join(from, "M.tla"), join(from, "M.cfg"), to, [join(from, "library")])
  const copied = Object.fromEntries(readdirSync(to).map((name) => [name, readFileSync(join(to, name), "utf8")]))
  return { ...readable, copied }
}

describe("proofs", () => {
  // «…» marks what must become spaces.
  test.for([
    ["an indented assumption follows", "THEOREM A «BY DEF A»\n   ASSUME N > 0"],
    ["an indented definition follows", "LEMMA A «OBVIOUS»\n   F(a,\n     b) == 1"],
    ["a definition follows on the same line", "LEMMA A «BY B» f[n \\in S] == 1"],
    ["an infix definition follows", "«USE DEF F»\na ++ b == 3"],
    ["a declaration follows", "THEOREM A «PROOF OMITTED»\n VARIABLE y\n«HIDE A»\n LOCAL INSTANCE Naturals"],
    ["a step reaches the margin", "THEOREM A\n«<1> DEFINE a == 1\nb == 2\n<1> QED BY\nB DEF\nC»\nD == 1"],
    ["a step has assumptions", "THEOREM ASSUME NEW a PROVE a\n«<1>1. ASSUME B PROVE C\n<1>. QED»\nASSUME E"],
    ["a fact has a definition", "THEOREM A «BY LET a == 1 IN a = 1»\nB == 2"],
    ["a theorem has no proof", "THEOREM A\nB == <<1>>\nASSUME C\nTHEOREM D «<*> QED OBVIOUS»"],
    ["keywords are in comments and strings", 'THEOREM A (* BY (* <1> *) USE *) \\* BY\nB == "(* BY" \\o "USE"'],
    ["keywords are fields", "THEOREM A\nB == [USE |-> 1].USE"],
    ["lines end in CRLF", "THEOREM A\r\n«<1> QED\r\n  BY B»\r\nC == 1"]
  ])("only the proof is removed if %s", ([, marked]) => {
    const around = (body: string) => `USE this file\n${module("M", body)}THEOREM BY hand`
    const expected = marked.replace(/«([^»]*)»/g, (_, proof) => proof.replace(/[^\r\n]/g, " "))
    expect(withoutProofs(around(marked.replace(/[«»]/g, "")))).toBe(around(expected))
  })
})

describe("the copy of a module", () => {
  const proved = "THEOREM TRUE BY PTL"

  test("has the module, its imports and their Java classes unchanged, and no other file", () => {
    const files = {
      "M.tla": module("M", `EXTENDS Naturals, A \\* , Other\n(* é *) ${proved}`),
      "A.tla": module("A", "EXTENDS TLC\nINSTANCE B"),
      "A.class": "code",
      "M.cfg": "INIT Init \\* ALIAS Shown"
    }
    const B = module("B", "")
    const { copied, notes, unresolved } = copy({ ...files, "library/B.tla": B, "library/A.tla": "", "Other.tla": "" })
    expect(copied).toEqual({ ...files, "B.tla": B })
    expect(notes).toEqual([])
    expect(unresolved).toMatchObject([{ name: "Naturals", line: 2 }, { name: "TLC" }])
  })

  test("loses its proofs only if a proof library is missing, and says so", () => {
    const files = { "M.tla": module("M", `EXTENDS A\n${proved}`), "A.tla": module("A", "EXTENDS TLAPS") }
    expect(copy(files).copied["M.tla"]).not.toContain("PTL")
    expect(copy(files).notes).toEqual([expect.stringMatching(/without proofs.*TLAPS/)])
    expect(copy({ ...files, "library/TLAPS.tla": module("TLAPS", "PTL == TRUE") }))
      .toMatchObject({ notes: [], copied: files })
  })

  test("has a file for an imported module that follows in the same file, with the same line numbers", () => {
    const later = module("A", "EXTENDS Naturals")
    const { copied, notes } = copy({ "M.tla": module("M", "EXTENDS A") + module("Naturals", "") + later })
    expect(Object.keys(copied).sort()).toEqual(["A.tla", "M.cfg", "M.tla"])
    expect(copied["A.tla"]).toBe("\n".repeat(6) + later)
    expect(notes).toEqual([expect.stringContaining("files of their own: A")])
  })

  test("loses ALIAS, unless that is a model value or a definition", () => {
    const M = module("M", "")
    expect(copy({ "M.tla": M, "M.cfg": "ALIAS\n ALL\nINVARIANT Safe" }))
      .toMatchObject({ notes: [expect.stringContaining("ALIAS")], copied: { "M.cfg": "     \n    \nINVARIANT Safe" } })
    for (
      const files of [
        { "M.tla": M, "M.cfg": "CONSTANT Kind = ALIAS Other = 1" },
        { "M.tla": module("M", "ALIAS == TRUE"), "M.cfg": "INVARIANT Safe ALIAS Other" }
      ]
    ) expect(copy(files)).toMatchObject({ notes: [], copied: files })
  })

  test.for(
    [
      ["EXTENDS A", true],
      ["INSTANCE A", false],
      ["THEOREM ASSUME TRUE PROVE TRUE", false],
      ["AXIOM FALSE", false]
    ] as const
  )("%s gives TLC an assumption to check: %s", ([body, expected]) => {
    expect(hasAssumption(copy({ "M.tla": module("M", body), "A.tla": module("A", "ASSUME TRUE") }))).toBe(expected)
  })
})
