// Goal: a pin never outlives a change to what the proof reads. Method: change one input at a time.
import { expect, test } from "vitest"
import { inputsDigest, loadPin } from "../../../../check/models/proof/pin.ts"
import { projectSources } from "../../../../check/models/proof/projectSources.ts"

const digestWith = (file: string, line: string) =>
  inputsDigest({ read: (path) => projectSources.read(path) + (path === file ? line : "") })

test.for([
  "spec/Commit.tla",
  "spec/proof/Link.tla",
  "spec/proof/Link.hints",
  "src/raft/Pages.ts",
  "src/kv/Sessions.ts",
  "check/models/proof/logic/Solver.ts"
])("the digest covers %s", (file) => expect(digestWith(file, "x\n")).not.toBe(inputsDigest()))

test("the digest covers Z3's version, and no comment of the specification", () => {
  expect(inputsDigest(projectSources, "0.0.0")).not.toBe(inputsDigest())
  expect(digestWith("spec/Commit.tla", "\\* a comment\n")).toBe(inputsDigest())
})

test("the digest omits the models that a user edits for TLC", () => {
  expect(digestWith("spec/MCRaft.tla", "x\n")).toBe(inputsDigest())
})

test("the committed pin was made for the current sources", () => {
  expect(loadPin()?.inputs, "the proof's pin is stale: run `lockstep prove --pin`").toBe(inputsDigest())
})
