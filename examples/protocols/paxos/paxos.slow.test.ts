// Paxos chooses at most one value and equals its module. The checks detect an acceptor that breaks its promise.
import { afterAll, describe, expect, test, vi } from "vitest"
import { equal, explore, holds, textOf, tla } from "lockstep/protocol"
import { hasJava } from "../hasJava.ts"
import buggy from "./buggy.ts"
import twin from "./twin.ts"

// These tests can take longer than the 5 seconds that vitest allows by default.
vi.setConfig({ testTimeout: 600_000 })

test("at most one value is chosen", () => holds(explore(twin)))

test("acceptors that break their promises choose two values", async () => {
  expect(await explore(buggy)).toMatchObject({ verdict: "violated", property: "Agreement" })
})

describe.skipIf(!hasJava)("against SingleDecree.tla (needs Java)", () => {
  const spec = tla(new URL("SingleDecree.tla", import.meta.url))
  afterAll(() => spec.close())

  test("the twin has the same state graph", () => holds(equal(spec, twin)))

  test("the buggy twin differs at the first broken promise, and the false condition is quoted", async () => {
    const text = textOf(await equal(spec, buggy))
    expect(text).toMatch(/^violated: .*Accept/)
    expect(text).toContain("b >= promised[a]")
  })
})
