// Goal: a report never shows two different values as the same. Method: documents that differ only in the middle.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { withDistinctTexts } from "../../../../../check/tools/linearizability/history/abridge.ts"
import { abridged } from "../../../../../check/tools/linearizability/history/describe.ts"
import { checkLinearizable, explanationText, History, kv, sequential } from "../../../../../entries/linearizability.ts"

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
  expect(reason).toMatch(/count=1.*count=2/)
  expect(text).toMatch(/= \d put\(.*count=2.*\n.*= \d get\(\) -> .*count=1/)
})

test("a value that no other resembles keeps its ends", () => {
  const { reason } = reportOn(inTurn(["put", "a", null], ["get", null, documentOf(1)]), kv)
  expect(reason).toContain(`"head head head head hea …  tail tail tail tail tail tail tail"`)
})

test("no line ends between two spaces of a value", () => {
  const history = inTurn(["put", "a b", null], ["put", "a  b", null], ["get", null, "a b"])
  for (let width = 40; width < 100; width++) {
    const [headline] = reportOn(history, kv, { width }).text.split("\n\n")
    expect(headline).toContain(`put("a  b")`)
  }
})

test("versions with changes at any places stay distinct and short", async () => {
  const base = Array.from({ length: 80 }, (_, n) => `w${n}`).join(" ")
  const edit = fc.tuple(fc.nat(base.length), fc.constantFrom("", "X", "YY"))
  await fc.assert(fc.property(fc.array(edit, { minLength: 2, maxLength: 6 }), (edits) => {
    const texts = [...new Set(edits.map(([at, by]) => base.slice(0, at) + by + base.slice(at + 1)))]
    const shown = withDistinctTexts(() => texts.map(abridged))
    expect(new Set(shown).size).toBe(texts.length)
    expect(Math.max(...shown.map(({ length }) => length))).toBeLessThan(80)
  }))
})
