// Goal: the pages state what a run has measured and on which machine, and nothing else.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { pageWith, readmeWith } from "../../../bench/page/markdown.ts"
import { plan } from "../../../bench/page/Run.ts"
import type { Measured, Outcome, Run } from "../../../bench/page/Run.ts"
import { compareRates, compareTimes, figure, tableOf } from "../../../bench/page/sections/cells.ts"
import type { Case } from "../../../bench/page/sections/Section.ts"
import { sections } from "../../../bench/page/allSections.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { long } from "../../support/long.ts"

const root = join(import.meta.dirname, "../../..")
const read = (page: string): string => readFileSync(join(root, page), "utf8")

const measured: Measured = {
  table: tableOf(
    ["load", "peer", "Lockstep", "ratio"],
    [
      compareRates("many", { theirs: [1000, 2000, 1000], ours: [3000, 3000, 4000] }),
      compareTimes("one", { theirs: [0.5], ours: [2] })
    ]
  ),
  date: "2030-01-02",
  versions: ["Node 24", "etcd 3"]
}
const here = { machine: "2 cores", fsyncMs: 0.25 }
const run: Run = { ...here, isWhole: true, outcomes: { a: measured, b: { missing: ["etcd"] }, c: { missing: [] } } }
const names = ["a", "b", "c", "d"]
const four = names.map((name) => ({ name, headline: { what: name, peer: "etcd", by: "time" } }))
const marked = (...blocks: ReadonlyArray<string>): string =>
  blocks.map((name) => `Prose\n<!-- bench: ${name} -->\nan old figure\n<!-- end -->\n`).join("")

describe("the writer", () => {
  test("replaces every old figure with a table, or with the reason why there is none", () => {
    const page = pageWith(marked("machine", ...names), four, run)
    expect(page.split("\n").filter((line) => !/^(Prose|<!--.*|)$/.test(line))).toEqual([
      "- **Machine:** 2 cores. An fsync takes 0.25 ms.",
      "- **Date:** 2030-01-02.",
      "- **Versions:** Node 24, etcd 3.",
      "| load | peer | Lockstep | ratio |",
      "|---|---|---|---|",
      "| many | 1,000 | 3,000 | 3.00× (1.50 to 4.00) |",
      "| one | 500 ms | 2.00 s | 0.25× |",
      "Not measured: the machine lacks etcd.",
      "Not measured: the section failed.",
      "Not measured yet."
    ])
    expect(page.match(/^Prose$/gm)).toHaveLength(5)
    expect(pageWith(page, four, run)).toBe(page)
  })

  test("puts the worst and the best ratio of a section into the README", () => {
    const readme = readmeWith(marked("headlines"), four, run)
    expect(readme).toContain(
      "| a | etcd | time | 0.25× | 3.00× |\n| b | etcd | time | not measured | not measured |"
    )
  })

  test.each(["writes", "slow-disk", "watches", "transactions"])("the headline of writes includes %s", (name) => {
    const rowWith = (outcome: Outcome): string | undefined => {
      const outcomes = { ...Object.fromEntries(sections.map((one) => [one.name, measured])), [name]: outcome }
      return readmeWith(marked("headlines"), sections, { ...run, outcomes }).match(/^\| Writing.*/gm)?.join()
    }
    const slow = { ...measured, table: tableOf([], [compareRates("slow", { theirs: [10], ours: [1] })]) }
    const subject = "| Writing durably to a cluster | etcd | writes a second |"
    expect(rowWith(slow)).toBe(`${subject} 0.10× | 3.00× |`)
    expect(rowWith({ missing: [] })).toBe(`${subject} not measured | not measured |`)
  })

  test("keeps the other sections' figures after a partial run, and names that run's machine", () => {
    const partial = { ...run, isWhole: false }
    const page = pageWith(marked("machine", ...names), four, partial)
    expect(page.match(/an old figure/g)).toHaveLength(4)
    expect(page).toContain("0.25× |\n\nThis table is from a separate run on 2030-01-02: 2 cores; Node 24, etcd 3.")
    const before = readmeWith(marked("headlines"), four, { ...run, outcomes: { b: measured } })
    expect(readmeWith(before, four, partial)).toBe(
      readmeWith(before, four, { ...run, outcomes: { a: measured, b: measured } })
    )
  })

  test("refuses a page that lacks a marker", () => {
    expect(() => pageWith(marked("machine", "a"), four, run)).toThrow("and found machine, a")
  })

  test("finds the markers of all sections in the real pages, and the page names each section", () => {
    const whole: Run = { ...run, outcomes: Object.fromEntries(sections.map(({ name }) => [name, measured])) }
    const page = pageWith(read("docs/reference/benchmarks.md"), sections, whole)
    expect(page.match(/^\| many \|/gm)).toHaveLength(sections.length)
    expect(sections.filter(({ name }) => !page.includes(`Section \`${name}\``))).toEqual([])
    expect(readmeWith(read("README.md"), sections, whole)).toContain("| 0.25× | 3.00× |")
  })
})

/** The ratios of a table of the page. The README omits the columns of cold checks and of other settings. */
const publishedCases = (section: string): ReadonlyArray<Case> => {
  const block = read("docs/reference/benchmarks.md").split(`<!-- bench: ${section} -->`)[1]!.split("<!--")[0]!
  const [head, , ...rows] = block.match(/^\|.*/gm)!.map((row) => row.split("|").slice(1).map((cell) => cell.trim()))
  return rows.filter(([name]) => !["geometric mean", "worst case"].includes(name!)).flatMap((cells) =>
    cells.filter((_, n) => /^ratio$|, warm$/.test(head![n]!)).flatMap((cell) => {
      const [, bound, ratio] = /^(over |under )?([\d.,]+)×/.exec(cell) ?? []
      return ratio === undefined ? [] : {
        name: cells[0]!,
        ratio: Number(ratio.replaceAll(",", "")),
        isLowerBound: bound === "over ",
        isUpperBound: bound === "under "
      }
    })
  )
}

test("the README has the worst and the best ratios of the benchmarks page, and stays under 900 words", () => {
  const outcomes = Object.fromEntries(
    sections.filter(({ headline }) => headline !== undefined)
      .map(({ name }) => [name, { ...measured, table: { ...measured.table, cases: publishedCases(name) } }])
  )
  const readme = read("README.md")
  expect(readmeWith(readme, sections, { ...run, outcomes })).toBe(readme)
  expect(readme.match(/\S+/g)!.length).toBeLessThan(900)
})

test("a figure that is no measurement fails its section", () => {
  for (const value of [0, NaN, Infinity, -1]) expect(() => figure(value)).toThrow("nothing was measured")
  expect(() => compareRates("no rounds", { theirs: [], ours: [] })).toThrow("nothing was measured")
})

describe("a saved run", () => {
  const fresh = { ...here, outcomes: {} }

  test("is continued by --resume, which measures what is missing or has failed", () => {
    expect(plan(names, { only: [], resume: true }, here, run)).toEqual({ run, todo: ["b", "c", "d"] })
  })

  test("is updated by --only, and discarded without a flag", () => {
    expect(plan(names, { only: ["a"], resume: false }, here, run)).toEqual({ run, todo: ["a"] })
    expect(plan(names, { only: [], resume: false }, here, run)).toEqual({
      run: { ...fresh, isWhole: true },
      todo: names
    })
  })

  test("of another machine is discarded, and --only then leaves the pages alone", () => {
    const other = { ...run, machine: "64 cores" }
    expect(plan(names, { only: [], resume: true }, here, other).todo).toEqual(names)
    expect(plan(names, { only: ["a"], resume: false }, here, other).run).toEqual({ ...fresh, isWhole: false })
  })
})

test("the command reports a missing tool with exit code 4", long, () => {
  const { status, stderr } = spawnSync(process.execPath, ["bench/page/main.ts", "--quick", "--only", "slow-disk"], {
    cwd: root,
    env: { ...process.env, PATH: "" },
    encoding: "utf8"
  })
  expect(stderr).toMatch(/strace is not installed.*The pages are unchanged\nNot measured: slow-disk\n$/s)
  expect(status).toBe(4)
})
