// Goal: the advice for an undecided key fits that key, and is the same in an assertion and in `lockstep verify`.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { assertLinearizable, sequential, verifyFiles } from "../../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const program = {
  push: (jobs, job) => [[...jobs, job], null],
  pop: (jobs) => [jobs.slice(1), jobs[0] ?? null],
  all: (jobs) => [jobs, jobs]
}
const jobs = sequential([], program)

/** Rounds of concurrent pushes, and then a pop of a job that nobody pushed. */
const rounds = (count, clients, { key = "k", lost = 0, reads = false } = {}) => {
  const history = []
  const pushed = []
  const add = (op, value, call, returned, output = null) =>
    history.push({ client: history.length, op, key, value, call, return: returned, output })
  for (let n = 1; n <= lost; n++) add("push", -n, 0, null)
  for (let round = 0; round < count; round++) {
    for (let n = 0; n < clients; n++) add("push", pushed[pushed.length] = pushed.length, 4 * round, 4 * round + 1)
    if (reads) add("all", null, 4 * round + 2, 4 * round + 3, [...pushed])
  }
  add("pop", null, 4 * count, 4 * count + 1, 0.5)
  return history
}

const messageOf = (history, options = { timeoutMs: -1 }) => {
  try {
    assertLinearizable(history, jobs, options)
  } catch (error) {
    return error.message
  }
}

test.each([
  ["few calls overlap", rounds(30, 4), /^at most 4 calls overlap, .* long queue: read the whole state/],
  ["few outcomes are unknown", rounds(30, 4, { lost: 3 }), /^at most 4 calls overlap/],
  ["many calls overlap", rounds(3, 12), /^up to 12 calls overlap, .*: let at most 6 overlap/],
  ["many outcomes are unknown", rounds(30, 4, { lost: 25 }), /^25 calls have an unknown outcome/],
  ["only a lost call overlaps", rounds(30, 1, { lost: 1 }), /^1 call has an unknown outcome/],
  ["no calls overlap", rounds(30, 1), /the limit is too low/],
  ["two keys are undecided", [...rounds(1, 12), ...rounds(30, 3, { key: "b" })], /^on key "b", at most 3 calls/]
])("there is one advice if %s", (_, history, advice) => {
  expect(messageOf(history).split("\n\nNote: ").slice(1)).toEqual([expect.stringMatching(advice)])
})

test("a long queue is decided once the test follows the advice", () => {
  const limits = { memoryBytes: 2 ** 22, timeoutMs: 100_000 }
  expect(messageOf(rounds(30, 4), limits)).toMatch(/out of memory[^]*read the whole state after each round/)
  expect(messageOf(rounds(30, 4, { reads: true }), limits)).toMatch(/^"k" is not linearizable/)
})

test("verify gives the advice of the assertion", async () => {
  const directory = temporaryDirectory()
  const [file, model] = [join(directory, "history.jsonl"), join(directory, "model.mjs")]
  const library = new URL("../../../../../entries/linearizability.ts", import.meta.url)
  const functions = Object.entries(program).map(([name, code]) => `${name}: ${code}`)
  writeFileSync(model, `import { sequential } from "${library}"\nexport default sequential([], { ${functions} })`)
  writeFileSync(file, rounds(30, 4).map((x) => `${JSON.stringify(x)}\n`).join(""))
  const { histories: [{ notes }] } = await verifyFiles([file], { model, timeoutMs: -1 })
  expect(notes).toEqual([messageOf(rounds(30, 4)).split("Note: ")[1]])
})
