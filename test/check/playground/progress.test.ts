import { describe, expect, it } from "vitest"
import { noProgress, parseProgress } from "../../../check/playground/page/progress/Progress.ts"

describe("stored progress", () => {
  it("is read as it was written", () => {
    const progress = { place: { part: "06a-figure-8", paragraph: 3 }, finished: ["01a-election"] }
    expect(parseProgress(JSON.stringify(progress))).toEqual(progress)
  })

  it.each([
    null,
    "",
    "{",
    "null",
    "7",
    `"text"`,
    "[]",
    `{"place":null,"finished":"01a-election"}`,
    `{"place":{"part":6,"paragraph":1},"finished":[null,{}]}`,
    `{"place":{"part":"06a-figure-8","paragraph":-1}}`,
    `{"place":{"part":"06a-figure-8","paragraph":"length"}}`
  ])("is empty if the storage holds %s", (text) => {
    expect(parseProgress(text)).toEqual(noProgress)
  })
})
