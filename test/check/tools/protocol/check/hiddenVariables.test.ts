// Distributed TLC passes a VIEW with a CONSTRAINT only if no variable of the constraint is hidden.
import { expect, test } from "vitest"
import { hiddenVariables } from "../../../../../check/tools/protocol/check/hiddenVariables.ts"
import { modelOf } from "../../../../../check/tools/protocol/spec/Model.ts"
import { moduleWriter } from "../spec/modules.ts"

const { directory, write } = moduleWriter()

test.each([
  ["<<x, y>>", "", []],
  ["pair", "", []],
  ["<<<<x>>, F(z, 1), y>>", "", []],
  ["x", "", ["y"]],
  ["<<x, y % 2>>", "", ["y"]],
  ["<<x, F(1, y, 2), {1, y, 2}>>", "", ["y"]],
  ["<<x, y>>[1]", "", ["x", "y"]],
  ["<<x, y, 1>> = <<1, 2, 3>>", "", ["x", "y"]],
  ["<<x, y>>\nINSTANCE N WITH y <- y % 2", "", ["y"]],
  ["pair", "CONSTANT pair <- Other", ["x", "y"]],
  ["pair", "CONSTANT Low <- Other", ["z"]],
  ["pair", "CONSTANT Low <- [M] Other", ["z"]],
  ["pair", "CONSTANT Send <- Other", []]
])("the view %j with %j hides %j", (view, constants, hidden) => {
  const body =
    `\nVARIABLES x, y, z\npair == <<x, y>>\nLow == y < 2\nOther == z < 2\nSmall == x < 2 /\\ Low\nView == ${view}`
  const file = write("M", body, `VIEW View CONSTRAINT Small ${constants}`)
  const readable = { notes: [], files: new Map([["M", file]]), unresolved: [] }
  const model = modelOf(readable, directory, file.replace(/tla$/, "cfg"), "Nil")
  expect(hiddenVariables(model, ["x", "y", "z"])).toEqual(hidden)
})
