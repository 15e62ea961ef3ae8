// Goal: the three versions of each model agree, and the benchmark fails if the checkers do not.
import { beforeEach, describe, expect, test } from "vitest"
import { choices, recordings, simulated } from "../../../bench/ownModel/cases.ts"
import { measure, sidesOf, sidesWithChoices } from "../../../bench/ownModel/measure.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import { download } from "../../support/compile.ts"

const hasGo = findProgram(["go"]) !== undefined
const load = { calls: 150, clients: 3, keys: 3, seed: 1, timeouts: 0.03 }
const replying = (
  reply
) => [process.execPath, "-e", `process.stdin.on("data", () => console.log('${JSON.stringify(reply)}'))`]

describe.skipIf(!hasGo)(`the benchmark of a user's models${hasGo ? "" : " (not run: no Go on the PATH)"}`, () => {
  beforeEach(({ skip }) => void download("go", `${import.meta.dirname}/../../../bench/porcupine`, skip))

  test.each(
    [["register", "read"], ["appends", "get"], ["bank", "balance"], ["set", "size"], ["queue", "dequeue"]] as const
  )("finds the same illegal key on all sides: %s", async (model, wrong) => {
    const [{ ours, theirs }] = await measure([simulated("test", model, load, wrong)], sidesOf(), 100_000)
    expect([theirs, ...ours].map(({ warm }) => warm.verdict)).toEqual(["illegal", "illegal", "illegal"])
  })

  // The fault of redis-pool-bad shows at once.
  test.each([...recordings, ...choices].filter(({ name }) => name !== "redis-pool-bad"))(
    "all sides accept the start of $name, and reject it with a wrong output",
    async (recording) => {
      const [whole] = await recording.histories("")
      const end = 100
      const start = whole.filter((x) => x.call < end).map((x) =>
        x.return < end ? x : { ...x, return: null, output: null }
      )
      const first = start.find((x) => x.output !== null && (typeof x.output !== "boolean" || x.op === "has"))
      const byType = { number: -1, string: "none", boolean: !first.output, object: { id: -1, stock: -1 } }
      const impossible = Array.isArray(first.output) ? [-1] : byType[typeof first.output]
      const wrong = start.map((x) => ({ ...x, key: "wrong", output: x === first ? impossible : x.output }))
      const both = { ...recording, name: "test", verdict: "illegal", histories: async () => [start, wrong] }
      const expected = { name: "expected", command: replying({ verdict: "illegal", bad: ["1/wrong"] }) }
      const sides = [...choices.includes(recording) ? sidesWithChoices : sidesOf(), expected]
      const [{ ours, theirs }] = await measure([both], sides, 100_000)
      expect([theirs, ...ours].map(({ warm }) => warm.verdict)).toEqual(Array(sides.length + 1).fill("illegal"))
    }
  )

  test.each([
    [{ verdict: "ok" }, /fake: expected illegal, and found ok/],
    [{ verdict: "illegal", bad: ["other"] }, /fake: expected the illegal keys 0\/k\d, and found other/]
  ])("fails if a side replies %j", async (reply, message) => {
    const command = replying(reply)
    await expect(measure([simulated("test", "set", load, "size")], [{ name: "fake", command }], 100_000)).rejects
      .toThrow(message)
  })
})
