// Goal: the traces of correct third-party Rafts are accepted, and those with injected bugs are rejected.
// Method: recorded runs with known verdicts.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { expect, it } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { temporaryRuns } from "./testRuns.ts"

const { fileOf } = temporaryRuns()
const folder = join(import.meta.dirname, "./traces")
const recorded = readFileSync(join(folder, "verdicts.tsv"), "utf8").trimEnd().split("\n").map((row) =>
  row.split("\t") as [string, string, string?, string?]
)

it("the recordings have accepted runs of four implementations, and at least 17 runs that are not accepted", () => {
  const accepted = recorded.filter(([, status]) => status === "accepted").map(([files]) => files)
  expect(new Set(accepted.map((files) => files.split("-")[0]))).toEqual(new Set(["etcd", "hashicorp", "lab", "raft"]))
  expect(recorded.length - accepted.length).toBeGreaterThanOrEqual(17)
})

it.for(recorded)("%s has the verdict %s", async ([files, status, line, rule]) => {
  const found = await judge(files.split(" ").map((file) => join(folder, file)))
  expect([found.status, found.broken?.look.line, found.broken?.rule]).toEqual([
    status,
    line === undefined ? undefined : Number(line),
    rule
  ])
})

const singleFiles = recorded.filter(([files, status]) => status === "accepted" && !files.includes(" "))

it.for(singleFiles)("%s raises no alarm if each server's lines begin at a random place", async ([file]) => {
  const lines = gunzipSync(readFileSync(join(folder, file))).toString().split("\n")
    .filter((text) => text.endsWith("}")).map((text) => JSON.parse(text) as Fields)
  for (let seed = 0; seed < 4; seed++) {
    const random = new Random(seed)
    const byServer = [...Map.groupBy(lines, ({ node }) => node).values()]
      .map((own) => own.slice(random.of([0, random.below(own.length)])))
    const kept = new Set(byServer.flat())
    const files = seed % 2 === 0 ? byServer : [lines.filter((line) => kept.has(line))]
    expect((await judge(files.map(fileOf))).broken).toBeUndefined()
  }
})
