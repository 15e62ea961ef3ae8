// Goal: a page of --html lacks nothing that the terminal says, and says nothing against it. Method: each command runs
// as a user runs it, and Chromium reads the page.
import { globSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { assertLinearizable } from "../../entries/linearizability.ts"
import { models } from "../../check/tools/linearizability/models/index.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { findChromium, openChromium } from "../support/Chromium.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = join(import.meta.dirname, "../..")
const cwd = temporaryDirectory()

const call = (client, op, value, output, at, returned, more) => ({
  client,
  op,
  key: "k",
  value,
  output,
  call: at,
  return: returned,
  ...more
})
const transaction = (
  process,
  type,
  ...value
) => [
  { type: "invoke", process, f: "txn", value: value.map(([f, key, v]) => [f, key, f === "r" ? null : v]) },
  { type, process, f: "txn", value }
]
const stale = (
  more
) => [call(1, "put", "a", null, 0, 1), call(1, "put", "b", null, 2, 3), call(2, "get", null, "a", 50, 51, more)]
const histories = {
  fine: [call(1, "put", "a", null, 0, 1), call(2, "get", null, "a", 2, 3)],
  stale: stale(),
  marked: stale({ stale: true }),
  keyless: stale().map((operation) => ({ ...operation, key: undefined })),
  unanswered: [call(1, "put", "a", null, 0, null), call(2, "get", null, null, 2, null)],
  tied: [call(1, "put", "a", null, 0, 1), call(1, "put", "b", null, 2, 3), call(1, "get", null, "a", 3, 4)],
  failedDequeue: [["enqueue", "ok", 1], ["enqueue", "ok", 2], ["dequeue", "ok", 1], ["dequeue", "fail", null]].flatMap((
    [f, type, value]
  ) => [{ type: "invoke", process: 0, f, value: f === "enqueue" ? value : null }, { type, process: 0, f, value }]),
  initial: [call(1, "read", null, 0, 0, 1), call(1, "write", 1, null, 2, 3), call(2, "read", null, 1, 4, 5)],
  unread: [...transaction(0, "ok", ["append", "x", 1]), ...transaction(1, "ok", ["r", "y", []])],
  aborted: [1, 2, 3].flatMap((
    key
  ) => [...transaction(0, "fail", ["append", key, 1]), ...transaction(1, "ok", ["r", key, [1]])]),
  hebrew: [
    ...transaction(0, "ok", ...[1, 2, 3].map((n) => ["append", "שלום", n])),
    ...transaction(1, "ok", ["r", "שלום", [1, 3, 2]])
  ]
}
for (const [name, lines] of Object.entries(histories))
  writeFileSync(join(cwd, `${name}.jsonl`), lines.map((line) => JSON.stringify(line)).join("\n"))
writeFileSync(join(cwd, "malformed.jsonl"), "{\n")
writeFileSync(
  join(cwd, "count.mjs"),
  "export default { init: [{ n: 0 }], actions: { Add: ({ n }) => ({ n: n + 1 }) }, always: { Small: ({ n }) => n < 5 } }"
)

// A bundle has several histories, and so no page.
const samples = globSync([
  "examples/{transactions,workloads}/*.{edn,json,jsonl}",
  "check/runs/histories/{etcd,locks}/*.jsonl"
], { cwd: root })

const chromium = findChromium()

describe.skipIf(chromium === undefined)(
  `A page${chromium === undefined ? " (not run: no Chromium on the PATH)" : ""}`,
  () => {
    let browser
    beforeAll(async () => {
      browser = await openChromium(chromium)
    })
    afterAll(() => browser?.close())

    const open = async (file) => {
      const page = await browser.context.newPage()
      onTestFinished(() => page.close())
      await page.goto(pathToFileURL(file).href)
      if (await page.locator("#report").count() > 0)
        await page.waitForSelector("html[data-ready]", {
          state: "attached"
        })
      return page
    }
    let count = 0
    const run = async (line) => {
      const file = join(cwd, `${count++}.html`)
      const [command, ...words] = line.split(" ").map((word) =>
        word.replace(/^(?=examples\/|check\/)/, `${root}/`).replace(/^node$/, process.execPath)
      )
      const { status, stdout } = spawnSync(process.execPath, [main(), command, "--html", file, ...words], {
        cwd,
        encoding: "utf8"
      })
      return { page: await open(file), status, stdout }
    }
    const squeezed = (text) => text.replaceAll(/[\s\p{Bidi_Control}]/gu, "")
    const missingIn = async (page, text) => {
      const shown = squeezed(await page.textContent("body"))
      return text.split("\n").filter((line) => !shown.includes(squeezed(line)))
    }

    test.for([
      ...samples.map((file) => `verify ${file}`),
      ...Object.keys(histories).map((name) => `verify ${name}.jsonl`),
      "verify marked.jsonl --stale-bound 5",
      "verify stale.jsonl --consistency sequential",
      "verify stale.jsonl --verdict-only",
      "verify stale.jsonl --level serializable",
      "conform examples/conformance/raft.ndjson",
      "conform examples/conformance/figure-8.ndjson --history aborted.jsonl",
      "conform examples/conformance/raft.ndjson --history stale.jsonl",
      "conform examples/conformance/raft.ndjson --history examples/workloads/kafka.edn",
      "conform examples/conformance/raft.ndjson --history check/runs/histories/etcd",
      "nemesis --seconds 5 --clients 4 --faults kill-leader"
    ])("has every line that the terminal has: %s", async (line) => {
      const { page, status, stdout } = await run(line)
      expect([0, 1, 3]).toContain(status)
      expect(stdout).not.toBe("")
      expect(await missingIn(page, stdout)).toEqual([])
      if (status !== 0) expect(await page.textContent("#reason")).not.toMatch(/^(key \S+ is linearizable|accepted)/)
    })

    // These pages show a run as a table or a diagram, and punctuate their headings differently.
    test.for([
      "explore count.mjs",
      "explore count.mjs --max-states 1",
      "drive --runs 2 -- node examples/adapters/typescript/main.ts",
      "drive -- node examples/adapters/typescript/main.ts --bug unsaved-vote"
    ])("has every line of the terminal's report before the steps: %s", async (line) => {
      const { page, stdout } = await run(line)
      const words = (text) => text.replaceAll(/\W/g, "")
      const shown = words(await page.textContent("body"))
      const [report] = stdout.split(/^ +(?:\d|Entries are written)/m)
      expect(report).toMatch(/^(violated|undecided|passed)/i)
      expect(report.split("\n").filter((one) => !shown.toLowerCase().includes(words(one).toLowerCase()))).toEqual([])
    })

    test.for(["unanswered", "tied", "failedDequeue"])(
      "has the reason for an undecided history as its headline: %s",
      async (name) => {
        const { page, stdout } = await run(`verify ${name}.jsonl`)
        expect(await page.innerText("#reason")).toBe(`the history is undecided: ${stdout.split("\n")[1].trim()}.`)
      }
    )

    test("has the text of the report with --json too", async () => {
      const { page } = await run("verify initial.jsonl --json")
      expect(await page.innerText("#report")).toContain("--init 0")
    })

    test.for([
      ["stale.jsonl", /^illegal +stale.jsonl[^]*\naccepted/],
      ["malformed.jsonl", /^not checked: malformed.jsonl[^]*\naccepted/]
    ])("of conform begins with the history that fails: %s", async ([file, expected]) => {
      const { page } = await run(`conform examples/conformance/raft.ndjson --history ${file}`)
      expect(await page.innerText("#report")).toMatch(expected)
    })

    test("names an anomaly, its count and the aborted transaction", async () => {
      const { page } = await run("verify aborted.jsonl")
      expect(await page.innerText("#report")).toContain("G1a (3 reads)")
      expect(await page.innerText("#reason")).toMatch(/^G1a \(aborted read\): /)
      expect(await page.textContent("#sheets")).toContain("an example of G1a (3 reads)")
      expect(await page.innerText("#legend")).toContain("failed, without effect")
      expect(await page.innerText("#details")).toContain("T2 aborted")
    })

    test("keeps the order of a list that follows a Hebrew key", async () => {
      const { page } = await run("verify hebrew.jsonl")
      const places = await page.locator("#details .text").first().evaluate((text) =>
        Array.from("132", (digit) => {
          const range = document.createRange()
          range.setStart(text.lastChild, text.lastChild.data.indexOf(digit))
          range.setEnd(text.lastChild, range.startOffset + 1)
          return range.getBoundingClientRect().x
        })
      )
      expect(places).toEqual(places.toSorted((a, b) => a - b))
    })

    test("of a model without a counterexample has the report in its scenario", async () => {
      const { page, stdout } = await run("explore one-server")
      const { scenario } = JSON.parse(await page.textContent("#opened"))
      expect(stdout).toContain("properties hold")
      expect(stdout.split("\n").filter((line) => !scenario.includes(line.trim()))).toEqual([])
    })

    test("has a subject in the headline of a history without keys", async () => {
      const { page } = await run("verify keyless.jsonl")
      expect(await page.innerText("#reason")).toMatch(/^the object without a key is not linearizable: /)
    })

    test.for(["unanswered", "tied", "initial"])("of a failed assertion has its message: %s", async (name) => {
      const html = join(cwd, `${name}.html`)
      const model = name === "initial" ? models.register : models.kv
      const message = await (async () => assertLinearizable(histories[name], model, { html }))().catch((error) =>
        error.message
      )
      const page = await open(html)
      expect(await missingIn(page, message)).toEqual([`The history as a page: ${html}`])
      expect(await page.innerText("#reason")).toMatch(
        name === "initial" ? /is not linearizable/ : /^the history is undecided: /
      )
    })
  }
)
