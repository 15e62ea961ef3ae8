// Goal: a misspelt export of a twin's file is refused, and a helper is not. Method: objects in place of files.
import { expect, test } from "vitest"
import { checkExports } from "../../../cli/protocols/checkExports.ts"

const twin = { init: [], actions: {}, sometimes: {} }
const notesOn = (exports: object, command = "equal"): ReadonlyArray<string> =>
  checkExports("twin.ts", command, { default: twin, ...exports })

test.each([
  [{ exactly: true }, `twin.ts: the export "exactly" is not read; did you mean exact?`],
  [{ EXACT: true }, "did you mean exact?"],
  [{ hiden: ["x"] }, "did you mean hidden?"],
  [{ to_spec: () => ({}) }, "did you mean toSpec?"],
  [{ exact: "true" }, `twin.ts: the export exact is "true": expected true or false`]
])("%o is refused", (exports, message) => {
  expect(() => notesOn(exports)).toThrow(message)
})

test("helpers are accepted without a note", () => {
  expect(notesOn({ Nil: "Nil", toSet: () => {}, extract: () => {}, init: [], sometimes: {} })).toEqual([])
  expect(notesOn({ hidden: ["x"], toSpec: () => ({}) }, "explore")).toEqual([])
})

test("a note names the exports that look like settings, and have no effect", () => {
  expect(notesOn({ always: {}, deadlock: true, options: {}, refined: twin }, "explore"))
    .toEqual(["exports that explore does not read: always, deadlock, options, refined"])
  expect(notesOn({ refuses: [] }, "cover")).toEqual(["exports that cover does not read: refuses"])
})
