// Goal: a page shows users' text as it is, and its reader finds the fault at once. Method: the pages that the commands
// write for small files, in Chromium, at the width of a laptop and of a phone.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { historyPicture } from "../../../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { page as pictureAsPage } from "../../../../check/tools/pages/Page.ts"
import { checkLinearizable, counter, History, kv } from "../../../../entries/linearizability.ts"
import { pageOf } from "../../../../entries/protocol.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { findChromium, goToDrawn, openChromium } from "../../../support/Chromium.ts"
import { main } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { drawn, remember } from "./drawnTexts.ts"

const chromium = findChromium()
const cwd = temporaryDirectory()

const lockstep = (...args) => spawnSync(process.execPath, [main(), ...args], { cwd, encoding: "utf8" })

/** Calls that follow each other, each by another client. */
const inTurn = (calls) =>
  calls.map((call, n) => ({
    client: n % 5,
    key: "k",
    value: null,
    output: null,
    call: 10 * n,
    return: 10 * n + 5,
    ...call
  }))

const staleRead = (old, fresh, key = "k") => [
  { op: "put", key, value: old },
  { op: "put", key, value: fresh },
  { op: "get", key, output: old }
]

/** Transactions that all run at the same time. */
const together = (transactions) =>
  ["invoke", "ok"].flatMap((type) =>
    transactions.map((steps, process) => ({
      type,
      process,
      f: "txn",
      value: steps.map(([f, key, value]) => [f, key, type === "invoke" && f === "r" ? null : value])
    }))
  )

const padded = (middle) => `${"x".repeat(300)}${middle}${"y".repeat(300)}`

const podKey = (n) => `/registry/pods/production/checkout-${n}/containers/app/status`

const histories = {
  pods: inTurn(Array.from({ length: 12 }, (_, n) => staleRead("a", "b", podKey(n))).flat()),
  order: inTurn(
    staleRead(...["pending", "paid"].map((status) => JSON.stringify({ name: `A "${status}" one`, status })))
  ),
  hebrew: inTurn([
    { op: "put", value: "ירוק" },
    { op: "cas", value: ["ירוק", "כחול"], output: true },
    { op: "get", output: "ירוק" }
  ]),
  words: inTurn(staleRead("תל-אביב, צפון", "מחיפה 10:00 לאילת")),
  users: inTurn([...staleRead("a", "b", "user:813"), ...staleRead("a", "b", "user:81")]),
  controls: inTurn(staleRead("a\u202eb", "c\u0085d", "k\u001b\n")),
  keyless: inTurn(staleRead("", "a", "")),
  spaces: inTurn(staleRead("x y", "x   y")),
  keys: inTurn(["1", "2"].flatMap((n) => staleRead("a", "b", padded(n)))),
  names: staleRead(1, 2).flatMap(({ op, output, value }, n) =>
    ["invoke", "ok"].map((type) => ({
      type,
      process: `availability-zone-west-${n}-application-server`,
      f: op === "put" ? "write" : "read",
      value: value ?? (type === "ok" ? output : null)
    }))
  ),
  similar: together([[["r", padded(1), null], ["w", padded(2), 1]], [["r", padded(2), null], ["w", padded(1), 1]]]),
  documents: inTurn(staleRead(padded(1), padded(2))),
  counter: inTurn([...Array.from({ length: 300 }, () => ({ op: "add", value: 1 })), { op: "read", output: 301 }]),
  ring: together(Array.from({ length: 9 }, (_, n) => [["r", `k${n}`, null], ["append", `k${(n + 1) % 9}`, 1]])),
  // Both orders of two writes lead to a cycle, so the explanation has many notes.
  notes: together([
    [["r", "b", 1], ["r", "a", 2]],
    [["r", "c", 2], ["r", "b", 3]],
    [["r", "b", 2], ["w", "c", 2]],
    [["r", "a", 1], ["w", "b", 3]],
    [["w", "b", 2]],
    [["w", "a", 2]],
    [["w", "a", 1], ["w", "b", 1], ["w", "c", 1]]
  ]),
  two: inTurn([...staleRead("a", "b"), { op: "put", key: "other", value: "needle" }])
}

const urlOf = (name) => pathToFileURL(join(cwd, `${name}.html`)).href

/** Runs in the page: whether the first occurrences of some characters in an element stand from left to right. */
const areInOrder = (element, characters) => {
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT)
  const boxes = new Map()
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    for (let at = 0; at < node.length; at++) {
      const range = new Range()
      range.setStart(node, at)
      range.setEnd(node, at + 1)
      if (!boxes.has(node.data[at])) boxes.set(node.data[at], range.getBoundingClientRect())
    }
  }
  const lefts = characters.map((character) => boxes.get(character).left)
  return lefts.every((left, n) => n === 0 || left > lefts[n - 1])
}

describe.skipIf(chromium === undefined)(
  `A page${chromium === undefined ? " (not run: no Chromium on the PATH)" : ""}`,
  () => {
    let browser
    let page

    beforeAll(async () => {
      for (const [name, lines] of Object.entries(histories)) {
        writeFileSync(join(cwd, `${name}.jsonl`), lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
        expect(lockstep("verify", `${name}.jsonl`, "--html", `${name}.html`), name).toMatchObject({ status: 1 })
      }
      const history = History.of(histories.counter)
      const [key] = checkLinearizable(history, counter).keys
      const explanation = { ...key.explanation, core: [...histories.counter.keys()], isMinimal: false }
      const picture = historyPicture(history, counter, { keys: [{ ...key, explanation }] }, { title: "cut" })
      writeFileSync(join(cwd, "cut.html"), pictureAsPage(picture, ""))
      const pairs = History.of(inTurn(staleRead("a", "b", ["user", 1])))
      const ofPairs = historyPicture(pairs, kv, checkLinearizable(pairs, kv), { title: "pairs" })
      writeFileSync(join(cwd, "pairs.html"), pictureAsPage(ofPairs, ""))
      const adapter = join(import.meta.dirname, "../../../../examples/adapters/typescript/main.ts")
      const command = ["--scenario", "stale-tail", "--", process.execPath, adapter, "--bug", "stale-tail"]
      expect(lockstep("drive", "--html", "drive.html", ...command)).toMatchObject({ status: 1 })
      const behaviour = [["Init", []], ["Send", ["z".repeat(400)]], ["Swap", ["ירוק", "כחול"]]]
        .map(([action, args], n) => ({ action, args, state: { n, text: "t".repeat(40 * n) } }))
      writeFileSync(
        join(cwd, "explore.html"),
        pageOf({ verdict: "violated", title: "Safe is false", counts: {}, behaviour })
      )
      const wide = [0, 1].map((n) => ({
        action: n === 0 ? "Init" : "Grant",
        args: [],
        state: { acknowledged: false, coordinator: "undecided", participants: 3, timeouts: 0, writers: n }
      }))
      writeFileSync(
        join(cwd, "variables.html"),
        pageOf({ verdict: "violated", title: "NoWriter is false", counts: {}, behaviour: wide })
      )
      browser = await openChromium(chromium)
      await browser.context.addInitScript({ content: remember })
      page = await browser.context.newPage()
      page.setDefaultTimeout(10_000)
    })
    afterAll(() => browser?.close())

    describe.each([1280, 390])("of %i pixels", (width) => {
      beforeAll(() => page.setViewportSize({ width, height: 800 }))

      const open = (name) => goToDrawn(page, urlOf(name))
      const inView = async () => {
        const { height, y: top } = await page.locator("#view").boundingBox()
        return (await drawn(page)).filter(({ y }) => y > top && y < top + height)
      }
      const texts = async () => (await inView()).map(({ text }) => text)
      const isInWindow = (locator) =>
        locator.evaluate((element) =>
          new Promise((done) =>
            new IntersectionObserver(([seen]) => done(seen.intersectionRect.height > 10)).observe(element)
          )
        )

      test("keeps Hebrew arguments in their order, in the lists and in the drawing", async () => {
        await open("hebrew")
        expect(await page.locator("#details .text", { hasText: "cas(" }).first().evaluate(areInOrder, ["י", "כ"])).toBe(
          true
        )
        const label = (await texts()).find((text) => text.includes("cas("))
        await page.locator("h1").evaluate((element, text) => element.textContent = text, label)
        expect(await page.locator("h1").evaluate(areInOrder, ["י", "כ"])).toBe(true)
      })

      test.for([["keyless", '""'], ["pairs", '"a"']])("names the stale value of %s", async ([name, value]) => {
        await open(name)
        expect(await page.locator("#reason").textContent()).toContain(`old value ${value}`)
      })

      test("escapes control characters as the terminal does", async () => {
        await open("controls")
        const terminal = lockstep("verify", "controls.jsonl").stdout
        for (const shown of [terminal, await page.textContent("#details"), (await texts()).join("")]) {
          expect(shown).toContain(String.raw`"a\u202eb"`)
          expect(shown).toContain(String.raw`"c\u0085d"`)
        }
        expect(await page.textContent("#reason")).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u)
      })

      test("keeps white space", async () => {
        await open("spaces")
        for (const id of ["#reason", "#details"]) expect(await page.innerText(id)).toContain(`"x   y"`)
      })

      test("has the cause in view beside a long key, and tells long keys apart", async () => {
        await open("keys")
        expect(await page.locator("#reason").evaluate((element) => element.scrollHeight - element.clientHeight)).toBe(0)
        expect(await page.locator("#sheets b").allInnerTexts())
          .toEqual([expect.stringMatching(/^#1 x+…y+$/), expect.stringMatching(/^#2 x+…y+$/)])
      })

      test("shows the open key whole", async () => {
        await open("pods")
        for (const n of [0, 1]) {
          await page.locator("#sheets button").nth(n).click()
          expect(await page.innerText("main")).toContain(podKey(n))
        }
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width)
        await open("users")
        expect(await page.isVisible("#key")).toBe(false)
      })

      test("shows at least four entries of the list of keys", async () => {
        await open("pods")
        const list = await page.locator("#sheets").boundingBox()
        const fourth = await page.locator("#sheets li").nth(3).boundingBox()
        expect(fourth.y + fourth.height).toBeLessThanOrEqual(list.y + list.height)
      })

      test("says that a filter matches nothing", async () => {
        await open("pods")
        await page.fill("#filter", "checkout-99")
        expect(await page.innerText("#sheets")).toBe("Nothing matches the filter.")
        await page.fill("#filter", "checkout-9")
        expect(await page.locator("#sheets li").count()).toBe(1)
        expect(await page.locator("#sheets button").count()).toBe(1)
      })

      test.for(['"status":"paid"', String.raw`\"status\":\"paid\"`, 'A "paid" one'])(
        "finds %s in a stored document",
        async (text) => {
          await open("order")
          await page.fill("#search", text)
          expect(await page.textContent("#found")).toBe("1 found")
        }
      )

      test.for([
        ["the core", "two", '[aria-label="Core"] button'],
        ["an order", "two", '[aria-label^="Longest order"] button'],
        ["a cycle", "ring", '[aria-label^="Each must"] button'],
        ["the list of keys", "two", "#sheets button"]
      ])("keeps the focus on an entry of %s after Enter", async ([, name, entries]) => {
        await open(name)
        const entry = page.locator(entries).nth(1)
        await entry.press("Enter")
        expect(await entry.evaluate((element) => element.matches("[aria-current]:focus"))).toBe(true)
        await page.keyboard.press("Escape")
        expect(await entry.evaluate((element) => element.matches(":focus"))).toBe(true)
      })

      test("tells long names of clients apart", async () => {
        await open("names")
        const { x: left } = await page.locator("#view").boundingBox()
        const names = (await drawn(page)).filter(({ x }) => x === left + 8).map(({ text }) => text).join("")
        expect(names).toMatch(/-0-.*-1-.*-2-/)
      })

      test("tells long values apart that differ in the middle", async () => {
        await open("documents")
        expect((await texts()).join("").match(/#\d/g)).toEqual(["#1", "#2", "#1"])
        expect(await page.innerText("#reason")).toMatch(/#1 has …x+1y+…, and #2 has …x+2y+…/)
      })

      test.for(["documents", "similar"])("finds the hidden middle of a value, and shows it whole: %s", async (name) => {
        await open(name)
        await page.fill("#search", "x2y")
        await page.keyboard.press("Enter")
        const box = page.locator("#details dd.long", { hasText: padded(2) })
        expect(await box.evaluate((element) => getComputedStyle(element).overflowY)).toBe("auto")
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width)
      })

      test("tells the long steps of transactions apart", async () => {
        await open("similar")
        const steps = (await drawn(page)).map(({ text }) => /^[rw] #\d/.exec(text)?.[0]).filter(Boolean)
        expect(steps.toSorted()).toEqual(["r #1", "r #2", "w #1", "w #2"])
      })

      test("keeps the words of a Hebrew value in their order", async () => {
        await open("words")
        const entry = page.locator("#details .text", { hasText: "10:00" }).first()
        expect(await entry.evaluate(areInOrder, ["(", "ל", ":", "מ", ")"])).toBe(true)
      })

      test("frames only the blocked call of a large core that is not minimal", async () => {
        await open("cut")
        expect((await texts()).filter((text) => /^[◆■]/.test(text))).toEqual(["■ read() -> 301"])
      })

      test("counts the illegal keys in its headline, and opens the rest of the report by keyboard", async () => {
        await open("users")
        expect(await page.innerText("#report p")).toContain("2 keys (2 illegal)")
        await page.press("#report summary", "Enter")
        expect(await page.isVisible("#report pre")).toBe(true)
      })

      test("finds the exact key first", async () => {
        await open("users")
        await page.fill("#search", "user:81")
        await page.keyboard.press("Enter")
        expect(await page.innerText("#sheets [aria-current] b")).toBe("user:81")
      })

      test("opens on the last calls of a large core, and zooms around the fault or the selection", async () => {
        await open("counter")
        const marked = async () => (await texts()).filter((text) => text.startsWith("◆"))
        expect((await marked()).length).toBeLessThan(30)
        expect(await marked()).toContain("◆ read() -> 301")
        for (let n = 0; n < 6; n++) await page.click("#in")
        expect(await marked()).toContain("◆ read() -> 301")
        await open("two")
        await page.locator("#details button", { hasText: `put("a")` }).first().click()
        for (let n = 0; n < 6; n++) await page.keyboard.press("+")
        expect((await texts()).join("")).toContain(`put("a")`)
      })

      test("has a scrollbar that reaches the last lane", async () => {
        await open("ring")
        const lanes = async () => (await texts()).filter((text) => /^T\d+$/.test(text))
        const last = (await page.locator("#details .sign").last().innerText()).split(" ")[0]
        expect(await lanes()).not.toContain(last)
        const { height } = await page.locator("#scrollbar").boundingBox()
        await page.click("#scrollbar", { position: { x: 5, y: height - 2 } })
        expect(await lanes()).toContain(last)
      })

      test("gives many notes one wide column", async () => {
        await open("notes")
        expect((await page.innerText("#details")).match(/Note: /g).length).toBeGreaterThan(2)
        const widths = await page.locator("#details section").evaluateAll((all) =>
          all.map(({ clientWidth }) => clientWidth)
        )
        expect(Math.min(...widths)).toBeGreaterThan(350)
      })

      test("finds an operation of another key", async () => {
        await open("two")
        await page.fill("#search", "needle")
        expect(await page.textContent("#found")).toBe("1 found")
        await page.keyboard.press("Enter")
        expect(await page.innerText("#sheets [aria-current] b")).toBe("other")
        expect(await page.locator("#details h2").first().innerText()).toContain("needle")
      })

      test("explains the red cross and the dotted line", async () => {
        await open("two")
        expect(await page.innerText("#legend")).toMatch(/✕\s+cannot come next\s+from the order's end/)
      })

      test("of drive links to the violating step, and keeps the servers' names in view", async () => {
        await page.goto(urlOf("drive"))
        await page.getByRole("link", { name: "violating step" }).first().click()
        expect(await isInWindow(page.locator("li.violating").first())).toBe(true)
        expect(await isInWindow(page.locator("svg.names:visible").first())).toBe(true)
      })

      test("of drive shows every lane at full size, with the violating state beside its step", async () => {
        await page.goto(urlOf("drive"))
        await page.getByRole("link", { name: "violating step" }).first().click()
        const run = page.locator(".run").first()
        for (const name of await run.locator(".name:visible").all()) {
          const { height, width: own, x } = await name.boundingBox()
          expect(x + own).toBeLessThan(width)
          expect(height).toBeGreaterThanOrEqual(14)
        }
        const state = await run.locator(".state.violating:visible").boundingBox()
        const step = await run.locator("li.violating").boundingBox()
        expect(state.x + state.width).toBeLessThan(width)
        expect(state.y).toBeGreaterThanOrEqual(step.y)
        expect(state.y + state.height).toBeLessThanOrEqual(Math.min(800, step.y + step.height))
      })

      test("of tlc or explore shows the last variable and its name without scrolling", async () => {
        await page.goto(urlOf("variables"))
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width)
        expect(await isInWindow(page.locator("#step-1 mark"))).toBe(true)
        expect(await isInWindow(page.getByText("writers").filter({ visible: true }).last())).toBe(true)
        expect(await page.locator("thead").isVisible()).toBe(width === 1280)
      })

      test("of explore stays within the window, and keeps Hebrew arguments in their order", async () => {
        await page.goto(urlOf("explore"))
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width)
        const action = page.locator("th", { hasText: "Swap" })
        await action.evaluate((element) => element.style.whiteSpace = "pre")
        expect(await action.evaluate(areInOrder, ["י", "כ"])).toBe(true)
      })
    })
  }
)
