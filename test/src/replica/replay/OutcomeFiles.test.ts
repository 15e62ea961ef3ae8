import { appendFileSync, readdirSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { OutcomeFiles } from "../../../../src/replica/replay/OutcomeFiles.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const outcome = (index) => [index, 7, 1, "=123456789"]
const indexesIn = (directory) => [...new OutcomeFiles(directory).read()].map(([index]) => index)

test("a line that a crash has cut short hides no other line", () => {
  const directory = temporaryDirectory()
  appendFileSync(join(directory, "outcomes-9"), `${JSON.stringify(outcome(1))}\n\0\0\n[2,7,1,"=1`)
  const files = new OutcomeFiles(directory)
  expect([...files.read()]).toEqual([outcome(1)])
  files.append(outcome(3))
  files.close()
  expect(indexesIn(directory)).toEqual([1, 3])
})

test("a snapshot frees the files that it covers, and no later outcome", long, async () => {
  const directory = temporaryDirectory()
  const files = new OutcomeFiles(directory)
  for (let index = 1; index <= 100_000; index++) {
    files.append(outcome(index))
    if (index % 1000 === 0) await Promise.resolve()
  }
  files.discardUpTo(60_000)
  files.close()
  expect(readdirSync(directory)).toEqual(["outcomes-2", "outcomes-3"])
  expect(indexesIn(directory).filter((index) => index > 60_000)).toHaveLength(40_000)
})

test("after a failed write of an outcome, the next entry is refused", async () => {
  const files = new OutcomeFiles(join(temporaryDirectory(), "missing"))
  files.append(outcome(1))
  await Promise.resolve()
  files.append([1, "format", [], "digest"])
  expect(() => files.append(outcome(2))).toThrow(/outcomes-1: cannot write/)
})
