// A module with a PlusCal algorithm means what its algorithm means, whatever translation its file has.
import { readdirSync, readFileSync, rmSync } from "node:fs"
import { crc32 } from "node:zlib"
import { describe, expect, onTestFinished, test } from "vitest"
import { tlc } from "../../../../../check/tools/protocol/check/index.ts"
import { tla } from "../../../../../check/tools/protocol/spec/index.ts"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { quickly } from "../../../../../check/tools/tlc/javaOptions.ts"
import { pinnedJar } from "./jars.ts"
import { moduleWriter } from "./modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { directory, write } = moduleWriter()
const config = "SPECIFICATION Spec INVARIANT Small CHECK_DEADLOCK FALSE"
const check = (body: string, text = config) => tlc(write("M", `\nEXTENDS Naturals\n${body}`, text), { brief: true })
const note = (pattern: RegExp) => expect.arrayContaining([expect.stringMatching(pattern)])

/** Lines 3 to 5 of a module. */
const algorithm = (value: string) => `(* --algorithm Fill { variable level = 0; {\n  Pour: level := ${value}\n} } *)\n`
const translation = (value: number) => [
  "VARIABLES level, pc",
  'Init == level = 0 /\\ pc = "Pour"',
  `Pour == pc = "Pour" /\\ level' = ${value} /\\ pc' = "Done"`,
  "Spec == Init /\\ [][Pour]_<<level, pc>>"
]
const block = (value: number, sums = "") =>
  `\\* BEGIN TRANSLATION ${sums}\n${translation(value).join("\n")}\n\\* END TRANSLATION\n`
const sums = (algorithm: string, value: number) =>
  `(chksum(pcal) = "${algorithm}" /\\ chksum(tla) = "${crc32(translation(value).join("")).toString(16)}")`
const small = "Small == level < 2"

/** The body of a module after the translator has run on its file. */
async function translatedBody(body: string, ...flags: Array<string>): Promise<string> {
  const file = write("M", `\n${body}`)
  execFileSync("java", [...quickly, "-cp", await pinnedJar(), "pcal.trans", "-nocfg", ...flags, file])
  rmSync(file.replace(/tla$/, "old"))
  return readFileSync(file, "utf8").split("\n").slice(1, -2).join("\n")
}

describe.skipIf(!hasJava)("PlusCal", () => {
  test("an up-to-date translation gets no note, even from another translator and with -label", async () => {
    const unlabelled = "(* --algorithm Fill { variables level = 0, spare; process (P = 1) { level := 1 } } *)\n"
    // A current translator has another checksum of the algorithm, and declares pc first.
    const body = (await translatedBody(unlabelled + small, "-label"))
      .replace(/(?<=pcal\) = ")\w+/, "0").replaceAll("level, spare, pc", "pc, level, spare")
    expect(body).toContain("VARIABLES pc,")
    expect(await check(body, `${config} CONSTANT defaultInitValue = None`))
      .toMatchObject({ verdict: "holds", notes: [expect.stringMatching(/^TLC 2/)] })
  })

  test("fairness that only the translation has does not count, and a note says how to keep it", async () => {
    const body = await translatedBody("(* --algorithm Fill { process (P = 1) { Pour: skip } } *)", "-wf")
    await using spec = tla(write("M", `\n${body}`, "SPECIFICATION Spec"), { jar: await pinnedJar(), resident: true })
    expect((await spec.describe()).notes).toEqual(note(/other fairness .*PlusCal options \(-wf\)/))
  })

  describe("a translation without checksums", () => {
    const plain = "--algorithm Fill { variable level = 0; { Pour: level := 1 } }"
    const fair = plain.replace("--", "--fair ")
    const processes = (first: string, second: string) =>
      `--algorithm Fill { variable level = 0; ${first} process (P = 1) { Pour: level := 1 }`
      + ` ${second} process (Q = 2) { Wait: skip } }`
    const ends = "SPECIFICATION Spec PROPERTY Termination"
    const old = async (text: string, ...flags: Array<string>) =>
      (await translatedBody(`(* ${text} *)\n${small}\nEmpty == level = 0`, ...flags)).replace(/\(chksum.*/, "")

    test.for([
      ["-wf", plain, ends, "undecided"],
      ["-wf", processes("fair", ""), ends, "undecided"],
      ["-wf", plain, "SPECIFICATION Unfair PROPERTY Termination", "violated"],
      ["-wf", plain, "SPECIFICATION Spec INVARIANT Small", "holds"],
      ["-wf", plain, "SPECIFICATION Spec INVARIANT Empty", "violated"],
      ["-wf", plain, "SPECIFICATION Unfair PROPERTY Spec", "undecided"],
      ["-nof", plain, "SPECIFICATION Unfair PROPERTY Spec", "holds"],
      ["-nof", plain, ends, "violated"]
    ])("made with %s from %s, under %s: %s", async ([flag, text, config, verdict]) => {
      const more = "\nUnfair == Init /\\ [][Next]_vars"
      const finding = await check(await old(text, flag) + more, config)
      expect(finding.verdict).toBe(verdict)
      if (verdict === "undecided") expect(finding.title).toMatch(/translation at .*M.tla:4: .*PlusCal options/)
    })

    test("leaves a refinement undecided only if the refined module has lost fairness", async () => {
      onTestFinished(() => ["A.tla", "A.cfg"].forEach((name) => rmSync(`${directory}/${name}`)))
      const refines = "\nAbstract == INSTANCE A\nRefines == Abstract!Spec"
      const verdictWith = async (abstract: string, own: string) => {
        const body = await old(plain, own) + refines
        write("A", `\nEXTENDS Naturals\n${await old(plain, abstract)}`)
        return (await check(body, "SPECIFICATION Spec PROPERTY Refines")).verdict
      }
      expect([await verdictWith("-wf", "-nof"), await verdictWith("-nof", "-wf")]).toEqual(["undecided", "holds"])
    })

    test("gets the fairness that was added to its algorithm later", async () => {
      expect(await check((await old(plain)).replace(plain, fair), ends)).toMatchObject({ verdict: "holds" })
    })

    test("made with -sf leaves a loop undecided if its algorithm got only weak fairness later", async () => {
      const body = (await old(processes("", ""), "-sf")).replace(processes("", ""), processes("fair", "fair"))
      expect(await check(`${body}\nOverflows == <>(level = 2)`, "SPECIFICATION Spec PROPERTY Overflows"))
        .toMatchObject({ verdict: "undecided", title: expect.stringContaining("PlusCal options") })
    })

    test("keeps the fairness of options in a comment", async () => {
      expect(await check(`(* PlusCal options (-wf) *)\n${await old(plain, "-wf")}`, ends))
        .toMatchObject({ verdict: "holds" })
    })
  })

  test("a stale translation is replaced in the copy, and lines keep their numbers", async () => {
    const body = algorithm("2") + block(1, sums("0", 1)) + small
    const finding = await check(body)
    expect(finding).toMatchObject({
      verdict: "violated",
      title: expect.stringMatching(/Small at .*M.tla:12 /),
      notes: note(/^M.tla:3: .*new translation/),
      behaviour: [{}, { action: "Pour", state: { level: 2 } }]
    })
    expect(readFileSync(`${directory}/M.tla`, "utf8")).toContain(body)
    expect([readFileSync(`${directory}/M.cfg`, "utf8"), readdirSync(directory)]).toEqual([config, ["M.cfg", "M.tla"]])
  })

  test("an imported module without checksums is translated for the other tools too", async () => {
    write("Tank", `\nEXTENDS Naturals\n${algorithm("2")}${block(1)}${small}`)
    await using spec = tla(write("M", "\nVARIABLES level, pc\nINSTANCE Tank", config))
    const [{ to }] = await spec.init()
    expect(await spec.next([to], { properties: true })).toMatchObject([[{ violates: "Small" }]])
    const { actions, notes } = await spec.describe()
    expect(actions.find(({ name }) => name === "Pour")).toMatchObject({ place: "Tank.tla:4", text: /level' = 2/ })
    expect(notes).toEqual(note(/^Tank.tla:3: /))
  })

  test("an algorithm without a translation gets one, with its options and its default value", async () => {
    const body = "\\* an --algorithm with options\n(* PlusCal options (-wf) *)\n"
      + "(* --algorithm Set variable level; begin Pour: level := 1 end algorithm *)"
    expect(await check(body, "SPECIFICATION Spec PROPERTY Termination"))
      .toMatchObject({ verdict: "holds", notes: note(/has no translation/) })
  })

  test("a translation that was edited by hand holds only if its algorithm does too", async () => {
    expect(await check(algorithm("1") + block(2, sums("0", 1)) + small)).toMatchObject({
      verdict: "undecided",
      title: expect.stringMatching(/edited translation at .*M.tla:6 /),
      notes: note(/edited by hand: TLC read a new translation/)
    })
  })

  test("an algorithm with a misspelt beginning does not leave its old translation in force", async () => {
    await expect(check(algorithm("2").replace("{ variable", "varible") + block(1) + small))
      .rejects.toThrow(/M.tla:3: the PlusCal algorithm cannot be translated/)
  })

  test.for(
    [
      ["1; goto Nowhere", /M.tla:4: the PlusCal algorithm cannot be translated: .*Nowhere/],
      ["unknown", /M.tla:4: Unknown operator: `unknown'/]
    ] as const
  )("the error in level := %s has its line in the algorithm", async ([value, message]) => {
    await expect(check(algorithm(value) + small)).rejects.toThrow(message)
  })
})
