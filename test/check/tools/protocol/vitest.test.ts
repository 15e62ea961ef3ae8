// Goal: neither the matcher nor `holds` lets an undecided finding pass.
import { expect, it } from "vitest"
import { holds } from "../../../../check/tools/protocol/finding/index.ts"
import "../../../../check/tools/protocol/vitest.ts"

const finding = (verdict) => ({ verdict, title: "the title", counts: {} })

it("toHold passes for holds, and .not.toHold for violated", async () => {
  expect(finding("holds")).toHold()
  expect(finding("violated")).not.toHold()
  await expect(Promise.resolve(finding("holds"))).resolves.toHold()
})

it.for(["violated", "undecided"])("toHold and holds fail for %s, with the finding's text", async (verdict) => {
  expect(() => expect(finding(verdict)).toHold()).toThrow(`${verdict}: the title`)
  await expect(holds(Promise.resolve(finding(verdict)))).rejects.toThrow(`${verdict}: the title`)
})

it.for(["holds", "undecided"])(".not.toHold fails for %s", (verdict) => {
  expect(() => expect(finding(verdict)).not.toHold()).toThrow(`${verdict}: the title`)
})

it("toHold refuses a value that is not a finding, also under .not", () => {
  expect(() => expect(Promise.resolve(finding("holds"))).not.toHold()).toThrow("await the check")
  expect(() => expect(undefined).not.toHold()).toThrow("needs the finding")
})
