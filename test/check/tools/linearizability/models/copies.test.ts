// Goal: a program gets copies of its arguments, which must be JSON.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { OnlineChecker, Recorder, sequential } from "../../../../../entries/linearizability.ts"
import { argumentsOf } from "../../../../../check/tools/linearizability/models/arguments.ts"

const club = sequential([], { join: (all, user) => all.includes(user) ? [all, false] : [[...all, user], true] })

test.each([Symbol("mode"), { mode: Symbol("mode") }])("a symbol in a later argument is refused: %o", async (mode) => {
  const join = (recorder) => recorder.client(club, { join: async () => true }).join("a", mode)
  const recorder = new Recorder()
  await join(recorder)
  expect(() => recorder.history()).toThrow("must be JSON")
  await expect(join(new Recorder({ online: { checker: new OnlineChecker(club) } }))).rejects.toThrow("must be JSON")
})

test("the copy of an argument equals its trip through JSON, except for Infinity and NaN", async () => {
  const key = fc.constantFrom("a", "b", "1", "__proto__")
  await fc.assert(fc.property(fc.anything({ key, withDate: true }), (value) => {
    const text = JSON.stringify([value], (_, part) => typeof part === "number" ? { number: String(part) } : part)
    const copy = JSON.parse(text, (_, part) => part?.number === undefined ? part : Number(part.number))
    expect(argumentsOf({ length: 2 }, [value])).toStrictEqual([copy])
  }))
})
