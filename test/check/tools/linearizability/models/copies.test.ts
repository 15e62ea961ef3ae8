// Goal: a program gets copies of its arguments, and each report of a violation says so.
import fc from "fast-check"
import { expect, test } from "vitest"
import {
  assertLinearizable,
  OnlineChecker,
  Recorder,
  sequential
} from "../../../../../check/tools/linearizability/index.ts"
import { argumentsOf } from "../../../../../check/tools/linearizability/models/arguments.ts"

const club = sequential([], { join: (all, user) => all.includes(user) ? [all, false] : [[...all, user], true] })

test.each([[[{ id: 1 }], true], [["a", [1]], true], [[new Date(0)], true], [["a"], false], [["a", Infinity], false]])(
  "a violation with the arguments %j has the note on copies: %s",
  async (args, hasNote) => {
    const notes = []
    const online = { checker: new OnlineChecker(club), onViolation: ({ note = "" }) => notes.push(note) }
    const recorder = new Recorder({ online })
    await recorder.client(club, { join: async () => false }).join(...args)
    try {
      assertLinearizable(recorder.history(), club)
    } catch (error) {
      notes.push(error.message)
    }
    expect(notes.map((note) => note.includes("the model gets copies"))).toEqual([hasNote, hasNote])
  }
)

test.each([Symbol("mode"), { mode: Symbol("mode") }])("a symbol in a later argument is refused: %o", async (mode) => {
  const join = (recorder) => recorder.client(club, { join: async () => true }).join("a", mode)
  const recorder = new Recorder()
  await join(recorder)
  expect(() => recorder.history()).toThrow("must be JSON")
  await expect(join(new Recorder({ online: { checker: new OnlineChecker(club) } }))).rejects.toThrow("must be JSON")
})

test("the copy of an argument equals its trip through JSON", () => {
  const key = fc.constantFrom("a", "b", "1", "__proto__")
  fc.assert(fc.property(fc.anything({ key, withDate: true }), (value) => {
    expect(argumentsOf({ length: 2 }, [value])).toStrictEqual([JSON.parse(JSON.stringify([value]))])
  }))
})
