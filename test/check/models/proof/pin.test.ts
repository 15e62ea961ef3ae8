// Goal: a pin covers what its part of the proof reads, and no more. Method: change one file at a time.
import { expect, test } from "vitest"
import { parts } from "../../../../check/models/proof/obligations/index.ts"
import { inputsDigest, loadPin, staleParts } from "../../../../check/models/proof/pin.ts"
import { projectSources } from "../../../../check/models/proof/projectSources.ts"
import { long } from "../../../support/long.ts"

const current = Object.fromEntries(parts.map((part) => {
  const { files } = loadPin()![part]!
  return [part, { files, inputs: inputsDigest(part, files) }]
}))

const staleWith = (file: string, line: string) =>
  staleParts(current, { read: (path) => projectSources.read(path) + (path === file ? line : "") })

test.each<[string, ReadonlyArray<string>]>([
  ["spec/Commit.tla", ["raft"]],
  ["spec/proof/Link.tla", ["raft"]],
  ["spec/proof/Link.hints", ["raft"]],
  ["src/raft/Pages.ts", ["raft"]],
  ["src/kv/Sessions.ts", ["sessions", "shards"]],
  ["spec/Group.tla", ["shards"]],
  ["src/shards/Group.ts", ["shards"]],
  ["src/shards/Coordinator.ts", ["shards"]],
  ["check/models/proof/logic/Solver.ts", parts],
  ["spec/ShardController.tla", []],
  ["spec/MCRaft.tla", []],
  ["src/shards/Sizes.ts", []]
])("an edit of %s makes these pins stale: %j", long, (file, stale) => expect(staleWith(file, "x\n")).toEqual(stale))

test("the pins cover Z3's version, and no comment of the specification", long, () => {
  expect(staleParts(current, projectSources, "0.0.0")).toEqual(parts)
  expect(staleWith("spec/Commit.tla", "\\* a comment\n")).toEqual([])
})

test("a pin is stale if a file is gone", () => {
  expect(staleParts({ ...current, shards: { inputs: "", files: ["spec/Gone.tla"] } })).toEqual(["shards"])
})

test("the committed pins were made for the current sources", () => {
  expect(staleParts(loadPin()), "the proof's pin is stale: run `lockstep prove --pin`").toEqual([])
})
