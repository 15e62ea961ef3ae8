// Goal: a branch counts as compared only if a step takes it, in a model whose steps use the operator. Method: a small
// rule and a small specification, whose branches can be counted by hand.
import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import { exceptions, judgeBranches } from "../../../../check/runs/coverage/BranchCoverage.ts"
import { recorderFor, recorderName } from "../../../../check/runs/coverage/branches.ts"
import { operatorsOfSteps, readModule } from "../../../../check/runs/coverage/operators.ts"
import { twinsOf } from "../../../../check/runs/coverage/twins.ts"
import { files, withBranchCounts } from "../../../docs/branches.ts"

const module = (name, body) => `---- MODULE ${name} ----\n${body}\n====\n`

/** The texts of the branches that the calls leave out, and the results of the calls. */
const untaken = (source, ...calls) => {
  const modules = new Map([["Toy", module("Toy", "(* Twin of src/kv/Toy.ts. *)\nEXTENDS Naturals\nRule(x) == x")]])
  const { branches, instrumented } = twinsOf(modules, () => source)
  const taken = new Uint8Array(branches.length)
  const rule = new Function(recorderName, `${instrumented.get("src/kv/Toy.ts")}\nreturn Rule`)(recorderFor(taken))
  const results = calls.map((args) => rule(...args))
  return { results, texts: branches.filter((_, n) => taken[n] === 0).map(({ text }) => text) }
}

describe("a branch", () => {
  test.for([
    ["an if without an else", "{ if (x > 1) return 1\n return 0 }", [2], 1, ["x > 1 is false"]],
    ["each operand of a condition", "x < 0 || !(x < 9) ? 1 : 0", [-1], 1, [
      "x < 0 is false",
      "x < 9 is true",
      "x < 9 is false"
    ]],
    ["the left side of a value", "x > 0 && x < 9", [0], false, ["x > 0 is true"]],
    ["a fallback", "x ?? 7", [0], 0, ["x is null"]],
    ["an optional chain", "x?.a.b", [undefined], undefined, ["x is set"]],
    ["a case", "{ switch (x) { case 1: case 2: return 1\n default: return 0 } }", [1], 1, [
      "default: return 0 is reached"
    ]],
    ["a loop's body", "{ for (const n of x) return n\n return 0 }", [[]], 0, ["return n is reached"]],
    ["a callback", "x.map((n) => ({ n }))", [[]], [], ["{ n } is reached"]],
    ["a default value", "{ const { a = 3 } = x\n return a }", [{ a: 1 }], 1, ["3 is reached"]]
  ])("is %s", ([, body, args, result, texts]) => {
    expect(untaken(`const Rule = (x: any) => ${body}`, args)).toEqual({ results: [result], texts })
  })

  test("is no assertion", () => {
    const source = "const Rule = (x) => { if (x < 0) throw new Error()\n if (x < 9) return x\n throw new Error() }"
    expect(untaken(source, [1]).texts).toEqual([])
  })

  test("stays counted if it moves into a helper, and is not counted in a function that no twin uses", () => {
    const source = "const Rule = (x) => helper(x)\nconst helper = (x) => x ? 1 : 0\nconst other = (y) => y ? 1 : 0"
    expect(untaken(source, [true]).texts).toEqual(["x is false"])
  })
})

test("a twin that a named file imports is counted with its helpers, and without the rest of its file", () => {
  const toy = module("Toy", "(* Twin of src/kv/Toy.ts. *)\nEXTENDS Naturals\nPart(x) == x\nRule(x) == Part(x)")
  const sources = {
    "src/kv/Toy.ts": `import { other, Part } from "./Parts.ts"\nconst Rule = (x) => other(Part(x))`,
    "src/kv/Parts.ts": "export const Part = (x) => helper(x)\nconst helper = (x) => x\nexport const other = (x) => x"
  }
  const { branches } = twinsOf(new Map([["Toy", toy]]), (file) => sources[file])
  expect(branches.map((branch) => [branch.function, ...branch.operators]))
    .toEqual([["Part", "Toy!Part"], ["helper", "Toy!Part"], ["Rule", "Toy!Rule"]])
})

test("the steps use the operators that the specification reaches, also through an instance, and no others", () => {
  const texts = {
    Rules: module("Rules", "Used(x) == x\nField(x) == x\nChecked(x) == x\nCommented(x) == x\nBound == 3"),
    Other: module("Other", "Used(x) == x\nUnused(x) == x"),
    World: module(
      "World",
      [
        "EXTENDS Rules",
        "Inner == INSTANCE Other",
        "Next == \\E n \\in 1..Bound : Used(n).Field = [Field |-> Inner!Used(n)] \\* Commented(n)",
        "Invariant == Checked(1)"
      ].join("\n")
    )
  }
  const modules = new Map(Object.entries(texts).map(([name, text]) => [name, readModule(name, text)]))
  const model = {
    name: "MC",
    tla: module("MC", "EXTENDS World\nSpec == Next"),
    cfg: "SPECIFICATION Spec\nINVARIANT Invariant"
  }
  expect([...operatorsOfSteps(modules, model)].sort())
    .toEqual(["MC!Spec", "Other!Used", "Rules!Bound", "Rules!Used", "World!Inner", "World!Next"])
})

describe("the verdict", () => {
  const branch = { file: "f.ts", line: 3, function: "F", text: "x is true", operators: [], isCompared: false }
  const exception = { file: "f.ts", function: "F", branches: ["x is true"], reason: "", test: [] }
  const gap = "f.ts:3: no compared model takes this branch of F: x is true"

  test("names a gap, and counts an exception as uncompared", () => {
    expect(judgeBranches([branch], [])).toEqual({ branches: 1, compared: 0, faults: [gap] })
    expect(judgeBranches([branch], [exception])).toEqual({ branches: 1, compared: 0, faults: [] })
  })

  test("lets one exception excuse one branch", () => {
    expect(judgeBranches([branch, branch], [exception]).faults).toEqual([gap])
  })

  test("names a stale exception", () => {
    expect(judgeBranches([{ ...branch, isCompared: true }], [exception]).faults)
      .toEqual(["f.ts: F no longer needs its exception: x is true"])
  })

  test("fails if nothing was measured", () => {
    expect(judgeBranches([], []).faults).toEqual(["no twin was found"])
  })
})

const read = (file) => readFileSync(new URL(`../../../../${file}`, import.meta.url), "utf8")

test("each exception names a test that exists", () => {
  expect(exceptions.filter(({ test: [file, title] }) => !read(file).includes(`("${title}"`))).toEqual([])
})

test.for(files)("%s states the number of branches, which `just renew` writes", (file) => {
  const page = read(file)
  const stale = page.replace(/[\d,]+( of the (?:rules' )?)[\d,]+ branches/, (_, words) => `7${words}9 branches`)
  expect(stale).not.toBe(page)
  expect(withBranchCounts(stale)).toBe(page)
})
