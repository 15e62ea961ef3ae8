// TLC on a user's files: each kind of violation, each cause of a refusal, runs that check nothing, and limits.
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, test } from "vitest"
import { TlcEvaluationError, tlc } from "../../../../../check/tools/protocol/check/index.ts"
import type { TlcOptions } from "../../../../../check/tools/protocol/check/index.ts"
import { callText } from "../../../../../check/tools/protocol/finding/index.ts"
import { ProtocolError } from "../../../../../check/tools/protocol/values/index.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const root = temporaryDirectory("lockstep any module ")

/** `body` begins in line 6. */
const counter = (body = "", imports = "Naturals, TLC") =>
  `---- MODULE M ----\nEXTENDS ${imports}\nVARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 3\n${body}\n====\n`
const version = expect.stringMatching(/^TLC \d/)
const steps = "INIT Init\nNEXT Next\n"

function write(files: Record<string, string | Buffer>): string {
  const dir = mkdtempSync(join(root, "case "))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true })
    writeFileSync(join(dir, name), text)
  }
  return dir
}

const relative = (text: string) => text.replaceAll(/\/[^:]*?\/case \w+\//g, "")
const run = (files: Record<string, string | Buffer>, options: TlcOptions = {}) =>
  tlc(join(write(files), "M.tla"), { brief: true, ...options })
const check = async (module: string, config: string, options: TlcOptions = {}) => {
  const finding = await run({ "M.tla": module, "M.cfg": config }, options)
  return { ...finding, title: relative(finding.title), calls: finding.behaviour?.map(callText) }
}
const refusal = async (files: Record<string, string | Buffer>, options: TlcOptions = {}) => {
  const error = await run(files, options).catch((error) => error)
  expect(error).toBeInstanceOf(ProtocolError)
  return relative(error.message)
}

test.for(
  [
    [{}, "M.tla: no such file"],
    [{ "M.tla": counter() }, /^M.cfg: no such file: TLC needs a configuration/],
    [{ "M.tla": counter(), "Small.cfg": steps }, /^M.cfg: no such file: .*--config .*Small.cfg/],
    [{ "M.tla": "x = 1" }, /^M.tla:1: no module begins here/],
    [{ "M.tla": "\n---- MODULE N ----\n====" }, /^M.tla:2: the module's name is N, but its file is M.tla/],
    [{ "M.tla": "\r\r---- MODULE N ----\r====" }, /^M.tla:3: the module's name is N/],
    [{ "M.tla": Buffer.from(counter(), "utf16le") }, /^M.tla:1: the file is UTF-16/]
  ] as const
)("a wrong file is refused without Java: $1", async ([files, expected]) => {
  expect(await refusal(files)).toMatch(expected)
})

describe.skipIf(!hasJava)("with Java", () => {
  test("BOM, CRLF, spaces in paths, a library, proofs and ALIAS are accepted, and no file is added", async () => {
    const windows = (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`
    const dir = write({
      "M.tla": windows(counter("THEOREM Small(0)\n<1> QED BY PTL\n  Safe == Small(x)", "Bound, TLAPS")),
      "Other.cfg": windows(`${steps}INVARIANT Safe\nALIAS Safe\n`),
      "my library/Bound.tla": "---- MODULE Bound ----\nEXTENDS Naturals\nSmall(n) == n < 3\n===="
    })
    const options = { brief: true, config: join(dir, "Other.cfg"), library: [join(dir, "my library")], workers: 2 }
    expect(await tlc(join(dir, "M.tla"), options)).toMatchObject({
      verdict: "holds",
      title: "Safe, no deadlock",
      counts: { states: 3 },
      notes: [expect.stringContaining("without proofs"), expect.stringContaining("ALIAS"), version]
    })
    expect(readdirSync(dir).sort()).toEqual(["M.tla", "Other.cfg", "my library"])
  })

  test("an invariant's counterexample has arguments, also where their domain depends on the state", async () => {
    const module = counter(
      "CONSTANTS Nil, a\nStart == x = [todo |-> {a}, last |-> Nil]\nTake(j) == x' = [todo |-> {}, last |-> j]\n"
        + "Step == \\E j \\in x.todo : Take(j)\nIdle == x.last = Nil"
    )
    expect(await check(module, "CONSTANTS Nil = Nil a = a INIT Start NEXT Step INVARIANT Idle")).toMatchObject({
      verdict: "violated",
      title: "the invariant Idle at M.tla:10 is false",
      property: "Idle",
      notes: [version],
      calls: ["Init", 'Take("a")'],
      behaviour: [{ state: { x: { todo: new Set(["a"]), last: null } } }, { state: { x: { last: "a" } } }]
    })
  })

  test("a temporal property's counterexample has its loop and the step that closes it", async () => {
    const module = counter(
      "Go(n) == n # x /\\ x' = n\nSpec == Init /\\ [][\\E n \\in 1..2 : Go(n)]_x /\\ WF_x(Go(1)) /\\ WF_x(Go(2))\n"
        + "Settles == <>[](x = 1)"
    )
    const { behaviour, detail, loop, ...finding } = await check(module, "SPECIFICATION Spec PROPERTY Settles")
    expect(finding).toMatchObject({ title: "the temporal property Settles at M.tla:8 is false", property: "Settles" })
    expect(loop).toBe(1)
    expect(detail).toEqual([`the step back to state 1 is Go(${behaviour[1].state.x})`])
  })

  test("a loop that closes only in the VIEW is marked, and its steps keep their arguments", async () => {
    const module = counter(
      "Add(n) == x' = x + n\nStep == \\E n \\in {1} : Add(n)\nSpec == Init /\\ [][Step]_x /\\ WF_x(Step)\n"
        + "Parity == x % 2\nSettles == <>[](Parity = 1)"
    )
    const { calls, detail } = await check(module, "SPECIFICATION Spec VIEW Parity PROPERTY Settles")
    expect([calls[1], detail]).toEqual(["Add(1)", [expect.stringContaining("same VIEW")]])
  })

  test.for(
    [
      ["Step == x = 0 /\\ x' = 1", "INIT Init NEXT Step", /^deadlock/, 2],
      ["Up == x = 0 /\\ [][x' > x]_x", `${steps}PROPERTY Up`, "the step property Up at M.tla:6 is false", 4],
      ["One == x = 1", `${steps}PROPERTY One`, "the initial condition of the property One at M.tla:6 is false", 1],
      ['Step == Next /\\ Assert(x < 1, "big")', "INIT Init NEXT Step", 'Assert at M.tla:6 fails: "big"', 2],
      ["ASSUME 1 > 2", steps, "ASSUME at M.tla:6 is false", undefined],
      ["Never == FALSE", `${steps}INVARIANT Never`, "Never is always false", undefined]
    ] as const
  )("%s is a violation", async ([body, config, title, length]) => {
    const finding = await check(counter(body), config)
    expect([finding.verdict, finding.behaviour?.length]).toEqual(["violated", length])
    expect(finding.title).toMatch(title)
  })

  describe("a name that an instantiated module defines too", () => {
    const module = (name, ...lines) => [`---- MODULE ${name} ----`, ...lines, "====", ""].join("\n")
    const abstract = module(
      "Abstract",
      "EXTENDS Naturals VARIABLE x",
      "Init == x = 1",
      "TypeOK == x <= 1",
      "Spec == Init /\\ [][x' = (x + 2) % 3]_x",
      "Safe == []TypeOK",
      "Steps == x = 0 /\\ [][x' = (x + 2) % 3]_x"
    )
    const concrete = counter(
      "TypeOK == x <= 2\nA == INSTANCE Abstract\nRefines == A!Spec\nIsSafe == A!Safe\nFollows == A!Steps\n"
        + "One == x = 1\nOwn == One /\\ [][Next]_x"
    )
    const titleOf = async (files, config) =>
      relative((await run({ "Abstract.tla": abstract, "M.cfg": steps + config, ...files })).title)

    test.for([
      ["PROPERTY Refines", "the initial condition of the property Init at M.tla:4 or Abstract.tla:3 is false"],
      ["PROPERTY IsSafe", "the invariant TypeOK at M.tla:6 or Abstract.tla:4 is false"],
      ["INVARIANT TypeOK PROPERTY IsSafe", "the invariant TypeOK at M.tla:6 or Abstract.tla:4 is false"],
      ["PROPERTY Follows", /^the step property \w+ at Abstract\.tla:7 is false$/],
      ["PROPERTY Own", "the initial condition of the property One at M.tla:11 is false"]
    ])("with %s, the title has each definition that may be the false one", async ([config, title]) => {
      expect(await titleOf({ "M.tla": concrete }, config)).toMatch(title)
    })

    test("without a property, an invariant has one place, also in an extended module", async () => {
      const [own, instance] = ["TypeOK == x = 0", "A == INSTANCE Abstract"]
      expect(await titleOf({ "M.tla": counter(`${own}\n${instance}`) }, "INVARIANT TypeOK"))
        .toBe("the invariant TypeOK at M.tla:6 is false")
      const files = {
        "M.tla": module("M", "EXTENDS Middle", instance),
        "Middle.tla": module("Middle", "EXTENDS Base"),
        "Base.tla": counter(own).replace("MODULE M", "MODULE Base")
      }
      expect(await titleOf(files, "INVARIANT TypeOK")).toBe("the invariant TypeOK at Base.tla:6 is false")
    })
  })

  test.for(
    [
      ["", `${steps}CHECK_DEADLOCK FALSE`, /^nothing was checked: M.cfg has no INVARIANT/],
      ["None == x \\in {}", "INIT None NEXT Next", /^nothing was checked: .* no initial state/],
      ["Low == x < 0", `${steps}CONSTRAINT Low`, /^nothing was checked: .* outside the CONSTRAINT/],
      [
        "CONSTANT S\nAll == Permutations(S)\nSpec == x \\in S /\\ [][x' = x]_x\nLive == []<>(x \\in S)",
        "CONSTANT S = {a, b} SYMMETRY All SPECIFICATION Spec PROPERTY Live",
        /SYMMETRY All can hide/
      ],
      [
        "CONSTANT S\nAll == Permutations(S)\nSwap == x' \\in S \\ {x}\n"
        + "Spec == x \\in S /\\ [][Swap]_x /\\ WF_x(Swap)\nLive == \\A s \\in S : []<>(x = s)",
        "CONSTANT S = {a, b} SYMMETRY All SPECIFICATION Spec PROPERTY Live",
        /may not exist without SYMMETRY/
      ]
    ] as const
  )("a run is undecided: $2", async ([body, config, title]) => {
    expect(await check(counter(body), config))
      .toMatchObject({ verdict: "undecided", title: expect.stringMatching(title) })
  })

  test.for(
    [
      [counter("A == (1 +"), steps, /^M.tla:7: Encountered "===="/],
      [counter("A == y"), steps, /^M.tla:6: Unknown operator: `y'.$/],
      [counter("A == x ∈ {1}"), steps, /^M.tla:6: .*Unicode.*newer TLC/],
      [counter("A == IsLemma", "Naturals, TLAPS"), steps, /^M.tla:6: Unknown operator.*proof library TLAPS/],
      [counter("", "Naturals, Mine"), steps, /^M.tla:2: Mine.tla was not found/],
      [counter("", "Naturals,\nSequencesExt"), steps, /^M.tla:3: SequencesExt is a community module.*\n *curl /],
      [counter("CONSTANT K"), steps, /^M.tla:6: The constant parameter K is not assigned/],
      [counter(), `${steps}CONSTANT N = = 3`, /^M.cfg:3: It was expecting/],
      [counter("CONSTANT N"), `${steps}CONSTANT N = -1`, /^M.cfg:3: a value here is .* N <- Name$/],
      [counter(), `${steps}INVARIENT I`, /^M.cfg:3: INVARIENT is not a keyword/],
      [counter(), "INIT Init", /^M.cfg: there is no next-state action/],
      [counter("(* open"), steps, /^M.tla:5: a comment after this line is not closed/],
      [counter().replace("====", ""), steps, /^M.tla:5: the module does not end/],
      [counter("A ==\u00a01"), steps, /^M.tla:6: .*non-breaking space/],
      [counter("Sum == x + 1"), `${steps}INVARIANT Sum`, /^M.tla:6: TLC expected a boolean value/],
      [counter('ASSUME TLCGet("-Dtlc2.a")'), steps, /^M.tla:6: .*this argument needs a newer TLC/],
      [counter("A == Len(x)"), steps, /^M.tla:6: Unknown operator: `Len'. \(add Sequences to EXTENDS\)$/],
      [counter("", "TLC"), steps, /^M.tla:5: .*\(add Integers to EXTENDS\)$/],
      [counter("Up == x' > x"), `${steps}INVARIANT Up`, /^M.tla:6: The invariant Up .*\(list .* under PROPERTY\)$/],
      [counter("(* --algorithm a begin skip end algorithm *)"), "SPECIFICATION Spec", /^M.tla:6: .*PlusCal/],
      [counter(), `${steps}INVARIANT Nope`, /^M.cfg:3: The invariant Nope .* is not defined/],
      [counter("P == TRUE"), `${steps}POSTCONDITION P`, /^M.cfg:3: POSTCONDITION needs a newer TLC/],
      [counter("Step == x < 2"), "INIT Init NEXT Step", /^M.tla:6: Successor state is not completely specified/]
    ] as const
  )("a refusal names its cause: $2", async ([module, config, expected]) => {
    expect(await refusal({ "M.tla": module, "M.cfg": config })).toMatch(expected)
  })

  test("the sources of a community module give no verdict in place of its Java class", async () => {
    const library = [write({ "Statistics.tla": "---- MODULE Statistics ----\nChiSquare(a, b, c) == TRUE\n====" })]
    const files = { "M.tla": counter("ASSUME ChiSquare(1, 2, 3)", "Naturals, Statistics"), "M.cfg": steps }
    expect(await refusal(files, { library })).toMatch(/^M.tla:2: ChiSquare of the community module Statistics /)
  })

  test("a long path does not cut off the commands that install the community modules", async () => {
    const directory = `${"long".repeat(30)}/`.repeat(4)
    const files = { [`${directory}M.tla`]: counter("", "Naturals, Folds"), [`${directory}M.cfg`]: steps }
    await expect(tlc(join(write(files), directory, "M.tla"))).rejects.toThrow(/export TLA2TOOLS_JAR=\S+\.jar$/)
  })

  test("a counterexample that stutters says that fairness would exclude it", async () => {
    const module = counter("Spec == Init /\\ [][Next]_x\nEnds == <>(x = 2)")
    expect((await check(module, "SPECIFICATION Spec PROPERTY Ends")).notes)
      .toEqual(expect.arrayContaining([expect.stringContaining("WF_")]))
  })

  test("an evaluation error has its line and the behaviour that leads to it", async () => {
    const error = await check(counter("Step == x' = <<1>>[x + 1]"), "INIT Init NEXT Step").catch((error) => error)
    expect(error).toBeInstanceOf(TlcEvaluationError)
    expect(relative(error.message)).toMatch(/^M.tla:6: Attempted to apply tuple <<1>> to integer 2/)
    expect(error.finding).toMatchObject({ verdict: "undecided", behaviour: [{ state: { x: 0 } }, { state: { x: 1 } }] })
  })

  test("a user's module named Memo keeps its own definitions", async () => {
    const Memo = "---- MODULE Memo ----\nDifference(s, t) == s\nASSUME Difference({1}, {1}) = {1}\n===="
    expect(await run({ "M.tla": counter("", "Naturals, Memo"), "Memo.tla": Memo, "M.cfg": steps }))
      .toMatchObject({ verdict: "holds" })
  })

  test("an endless search reports progress, and ends undecided at a signal or a limit", async () => {
    const endless = [counter("Step == x' = x + 1"), "INIT Init NEXT Step"] as const
    const controller = new AbortController()
    const options = { signal: controller.signal, onProgress: () => controller.abort() }
    expect(await check(...endless, options)).toMatchObject({ verdict: "undecided", limit: "signal" })
    expect(await check(...endless, { timeoutMs: 1 })).toMatchObject({ verdict: "undecided", limit: "timeoutMs" })
    expect(await check(counter(), steps, { maxStates: 2 })).toMatchObject({ verdict: "undecided", limit: "maxStates" })
  })
})
