// Goal: the three versions of each model agree, and the benchmark fails if the checkers do not.
import { beforeEach, describe, expect, test } from "vitest"
import { simulated } from "../../../bench/ownModel/cases.ts"
import { measure, sidesOf } from "../../../bench/ownModel/measure.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import { download } from "../../support/compile.ts"

const hasGo = findProgram(["go"]) !== undefined
const load = { calls: 150, clients: 3, keys: 3, seed: 1, timeouts: 0.03 }

describe.skipIf(!hasGo)(`the benchmark of a user's models${hasGo ? "" : " (not run: no Go on the PATH)"}`, () => {
  beforeEach(({ skip }) => void download("go", `${import.meta.dirname}/../../../bench/porcupine`, skip))

  test.each(
    [["register", "read"], ["appends", "get"], ["bank", "balance"], ["set", "size"], ["queue", "dequeue"]] as const
  )("finds the same illegal key on all sides: %s", async (model, wrong) => {
    const [{ ours, theirs }] = await measure([simulated("test", model, load, wrong)], sidesOf(), 100_000)
    expect([theirs, ...ours].map(({ warm }) => warm.verdict)).toEqual(["illegal", "illegal", "illegal"])
  })

  test.each([
    [{ verdict: "ok" }, /fake: expected illegal, and found ok/],
    [{ verdict: "illegal", bad: ["other"] }, /fake: expected the illegal keys 0\/k\d, and found other/]
  ])("fails if a side replies %j", async (reply, message) => {
    const command = [process.execPath, "-e", `process.stdin.on("data", () => console.log('${JSON.stringify(reply)}'))`]
    await expect(measure([simulated("test", "set", load, "size")], [{ name: "fake", command }], 100_000)).rejects
      .toThrow(message)
  })
})
