import { expect, test } from "vitest"
import { checkLinearizable, explanationText, History, register } from "lockstep/linearizability"

test("explanationText describes a read of a value that nobody wrote", () => {
  const history = History.of([
    { client: 1, op: "write", key: "x", value: 1, call: 0, return: 10, output: null },
    { client: 2, op: "read", key: "x", value: null, call: 20, return: 30, output: 2 }
  ])
  const [x] = checkLinearizable(history, register).keys
  if (x?.verdict !== "illegal" || x.explanation === undefined) throw new Error("expected an explanation")
  const text = explanationText(history, register, { ...x, explanation: x.explanation })
  expect(text).toContain('"x" is not linearizable: client 2\'s read() returned 2, which nobody wrote.')
  expect(text).toContain("= 1 read() -> 2 by client 2 @ 20..30")
})
