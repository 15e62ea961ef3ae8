// Goal: each model of the benchmark has the states of its TLA+ module, in every way in which it is written.
import { expect, test } from "vitest"
import { protocols } from "../../bench/page/sections/protocols.ts"
import { hasJava } from "../support/hasJava.ts"

test.skipIf(!hasJava)("structuredClone and Immer are measured beside TLC and spreads (needs Java)", async () => {
  // The section throws if two numbers of states differ.
  const { head, rows } = await protocols.measure(true)
  const withSpreads = rows.filter((row) => row[head.indexOf("with spreads")] !== "").map(([model]) => model)
  expect(withSpreads).toEqual(["Mutex with structuredClone", "Broadcast with Immer"])
})
