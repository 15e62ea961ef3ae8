// Goal: a report never shows two different values as the same. Method: documents that differ only in the middle.
import * as fc from "fast-check"
import { expect, test, vi } from "vitest"
import { isolated, printable, printableText } from "../../../../check/tools/pages/text.ts"
import { keyText, ValueLabels } from "../../../../check/tools/pages/ValueLabels.ts"
import { historyPicture } from "../../../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { linearizabilityReport } from "../../../../check/tools/linearizability/weaker/promises.ts"
import { anomalyLines } from "../../../../check/tools/transactions/explain/anomalyText.ts"
import { verifyTransactions } from "../../../../check/tools/transactions/verifyTransactions.ts"
import { checkLinearizable, explanationText, History, kv, sequential } from "../../../../entries/linearizability.ts"

const documentOf = (count) => `${"head ".repeat(30)}count=${count}${" tail".repeat(30)}`
const inTurn = (...calls) =>
  History.of(
    calls.map(([op, value, output], n) => ({ client: n, op, key: "k", value, output, call: 2 * n, return: 2 * n + 1 }))
  )

const reportOn = (history, model, options) => {
  const [key] = checkLinearizable(history, model).keys
  return { reason: key.explanation.reason, text: explanationText(history, model, key, options) }
}

const step = (state, x) => x.op === "put" ? x.value : x.return === null || x.output === state ? state : undefined

test.for([
  ["a built-in model", kv],
  ["a program", sequential("", { put: (_, text) => [text, null], get: (text) => [text, text] })],
  ["a step", { name: "mine", init: "", step }]
])("%s shows where two long values differ", ([, model]) => {
  const history = inTurn(["put", documentOf(1), null], ["put", documentOf(2), null], ["get", null, documentOf(1)])
  const { reason, text } = reportOn(history, model)
  expect(reason).toMatch(/character 15\d: #\d has ….*count=1.*, and #\d has ….*count=2/)
  const [old, fresh] = reason.match(/#\d(?= has)/g)
  expect(old).not.toBe(fresh)
  expect(text).toMatch(new RegExp(`= \\d put\\(${fresh} .*\\n.*= \\d get\\(\\) -> ${old} `))
})

test("a value that no other resembles keeps its ends, and is compared with none", () => {
  const { reason } = reportOn(inTurn(["put", "a", null], ["get", null, documentOf(1)]), kv)
  expect(reason).toMatch(/ #1 "head head head head… tail tail tail tail tail", which nobody wrote$/)
})

test("no line ends between two spaces of a value", () => {
  const history = inTurn(["put", "a b", null], ["put", "a  b", null], ["get", null, "a b"])
  for (let width = 40; width < 100; width++) {
    const [headline] = reportOn(history, kv, { width }).text.split("\n\n")
    expect(headline).toContain(`put("a  b")`)
  }
})

const filler = (name) => ` ${name} filler`.repeat(9)
const documents = fc.uniqueArray(
  fc.tuple(fc.nat(2), fc.nat(2), fc.nat(2)).map(([a, b, c]) =>
    JSON.stringify({ p: filler("p"), a, q: filler("q"), b, r: filler("r"), c, s: filler("s") })
  ),
  { minLength: 2, maxLength: 27, size: "max" }
)

test("documents that differ in several fields each have one label, in the reason, the timeline and the page", async () => {
  await fc.assert(
    fc.property(documents, (all) => {
      const history = inTurn(...all.map((text) => ["put", text, null]), ["get", null, all.at(-2)])
      const result = checkLinearizable(history, kv)
      const timeline = explanationText(history, kv, result.keys[0], { width: 2000 })
      const { operations, texts } = historyPicture(history, kv, result, { title: "" })
      const labels = all.map((_, n) => texts[operations.labels[n]].slice("put(".length, -1))
      expect(new Set(labels).size).toBe(all.length)
      expect(Math.max(...labels.map(({ length }) => length))).toBeLessThanOrEqual(64)
      expect(operations.values.slice(0, -1).map((n) => JSON.parse(texts[n]))).toEqual(all)
      expect(texts[operations.labels.at(-1)]).toBe(`get() -> ${labels.at(-2)}`)
      expect(timeline).toContain(
        `old value ${labels.at(-2)}, although client ${all.length - 1}'s put(${labels.at(-1)})`
      )
      expect(timeline).toContain(`get() -> ${labels.at(-2)} by`)
      const [, at, first, second] = /character (\d+): #1 has …(.*)…, and #2 has …(.*)…\)/.exec(timeline)
      const [old, fresh] = all.slice(-2).map((text) => JSON.stringify(text))
      expect(old.slice(0, at - 1)).toBe(fresh.slice(0, at - 1))
      expect([old.includes(first), fresh.includes(second), first === second, old[at - 1] === fresh[at - 1]])
        .toEqual([true, true, false, false])
    }),
    { numRuns: 50 }
  )
})

test("a report on transactions is short, and shows where its documents differ", () => {
  const cart = (count) => `${"item ".repeat(200)}qty=${count}${" item".repeat(200)}`
  const { anomalies } = verifyTransactions([
    { client: 0, call: 0, return: 1, operations: [["w", "cart ", cart(1)]] },
    ...[2, 3].map((n) => ({
      client: n,
      call: 2,
      return: 3,
      operations: [["r", "cart ", cart(1)], ["w", "cart ", cart(n)]]
    }))
  ])
  const text = anomalyLines(anomalies[0]).join("\n")
  expect(text.length).toBeLessThan(1500)
  expect(text).toMatch(/read "cart " as #1 .*qty=1.*qty=[23]/)
  expect(anomalies[0].transactions[0].operations[0]).toContain(cart(1))
})

test("a key that is a number differs from its string", () => {
  const skew = [[1, "1"], ["1", 1]].map(([read, written], client) => ({
    client,
    call: 0,
    return: 1,
    operations: [["r", read, null], ["w", written, 5]]
  }))
  expect(anomalyLines(verifyTransactions(skew).anomalies[0]).join()).toContain('r 1 nil, w "1" 5')
})

test("two long lists that differ only in their gaps have different labels", () => {
  const list = Array.from({ length: 40 }, (_, n) => n)
  const { anomalies } = verifyTransactions([
    { client: 0, call: 0, return: 1, operations: list.map((n) => ["append", "k", n]) },
    { client: 1, call: 2, return: 3, operations: [["r", "k", list], ["r", "k", list.with(20, 21).with(21, 20)]] }
  ])
  const reads = anomalies.flatMap(({ transactions }) => transactions).find(({ process }) => process === 1)
  for (const n of [0, 1, 2]) expect(reads.labels[0][n]).not.toBe(reads.labels[1][n])
})

test("different texts have different, well-formed labels at any length", async () => {
  const part = fc.constantFrom("0".repeat(30), "0", '"', "\\", " ", "😀", "\u200b", "e\u0301", "é")
  const text = fc.array(part, { maxLength: 12 }).map((parts) => JSON.stringify(parts.join("")))
  await fc.assert(fc.property(fc.uniqueArray(text), fc.nat(70), (texts, length) => {
    const labels = new ValueLabels()
    const shown = texts.map((each) => labels.of(each, length))
    expect(new Set(shown.map((label) => label.normalize())).size).toBe(texts.length)
    expect(shown.filter((label) => !label.isWellFormed() || label === "…")).toEqual([])
    // A cut splits no escape, so what remains of a string is a string.
    for (const label of shown) if (label.includes("…")) JSON.parse(label.replace(/^#\d+ /, ""))
  }))
})

test.for([
  ["ad\u200bmin", String.raw`ad\u200bmin`],
  ["a\u00a0b\u3000c d", String.raw`a\u00a0b\u3000c d`],
  ["cafe\u0301 café", String.raw`cafe\u0301 café`],
  ["\u212b \u1112\u1161", "\\u212b \u1112\\u1161"],
  ["❤\ufe0f \u{e0041} \u00ad", String.raw`❤\ufe0f \udb40\udc41 \u00ad`],
  ["हिन्दी ไทยน้ำ 😀 한", "हिन्दी ไทยน้ำ 😀 한"]
])("the text %j is shown as %s", ([text, shown]) => {
  expect(printable(text)).toBe(shown)
  expect(JSON.parse(printableText(JSON.stringify([text], null, 2)))).toEqual([text])
})

test("a key is quoted if it could look like another", () => {
  expect(["user:81", "k ", " k", "a b", "k\u200b", '"k"', "#1", ""].map(keyText))
    .toEqual(["user:81", '"k "', '" k"', '"a b"', String.raw`"k\u200b"`, String.raw`"\"k\""`, '"#1"', '""'])
})

test.for([
  'put("<מחיפה 10:00 לאילת>") by client 1',
  'cas("<ירוק 1>", "<2 כחול!>") -> "a b"',
  String.raw`get() -> "<הוא אמר \"שלום\" לי>"`,
  String.raw`put("[\"<ירוק>\",\"<כחול>\",5]")`,
  'r <מפתח> [1 3 2], w "a " <תל-אביב, צפון>'
])("a right-to-left value is isolated as a whole: %s", (marked) => {
  const expected = marked.replaceAll("<", "\u2068").replaceAll(/(?<!-)>/g, "\u2069")
  expect(isolated(marked.replaceAll(/<|(?<!-)>/g, ""))).toBe(expected)
})

test("an explanation that the time limit cuts short advises a larger one", () => {
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now)
  // Only an explanation describes a state, so the verdict comes in time.
  const model = { name: "mine", init: "", step, describeState: () => String(now += 60_000) }
  const history = inTurn(...Array.from({ length: 40 }, (_, n) => ["put", n, null]), ["get", null, -1])
  const result = checkLinearizable(history, model)
  clock.mockRestore()
  expect(result.keys[0].explanation).toMatchObject({ isMinimal: false, isOutOfTime: true })
  expect(linearizabilityReport(result).notes).toEqual([expect.stringContaining("raise --timeout")])
  expect(explanationText(history, model, result.keys[0])).toContain("reached the time limit")
})
