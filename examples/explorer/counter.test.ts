import { expect, test } from "vitest"
import { explore } from "lockstep/explorer"
import { counter } from "./counter.ts"

test("an update is lost if both clients read before either writes", async () => {
  const { result } = await explore(counter)
  const trace = ["Init", "read", "read", "value", "write", "value", "write"].map((label) => ({ label }))
  expect(result.violations).toMatchObject([{ kind: "property", name: "NoUpdateIsLost", trace }])
})
