// Two-phase commit is atomic, equals its module, and blocks without a coordinator. The checks detect the buggy twin.
import { afterAll, describe, expect, test, vi } from "vitest"
import { equal, explore, holds, textOf, tla } from "lockstep/protocol"
import { hasJava } from "../hasJava.ts"
import buggy from "./buggy.ts"
import twin from "./twin.ts"

// These tests can take longer than the 5 seconds that vitest allows by default.
vi.setConfig({ testTimeout: 600_000 })

test("the protocol is atomic, and nobody stays prepared", () => holds(explore(twin)))

test("a prepared participant blocks if the coordinator may stop", async () => {
  const finding = await explore({ ...twin, fair: (action, p) => action === "Learn" && p })
  expect(finding).toMatchObject({ verdict: "violated", property: "NobodyStaysPrepared", loop: expect.any(Number) })
})

test("a prepared participant that aborts on its own breaks atomicity", async () => {
  expect(await explore(buggy)).toMatchObject({ verdict: "violated", property: "Atomicity" })
})

describe.skipIf(!hasJava)("against TwoPhaseCommit.tla (needs Java)", () => {
  const spec = tla(new URL("TwoPhaseCommit.tla", import.meta.url))
  afterAll(() => spec.close())

  test("the twin has the same state graph", () => holds(equal(spec, twin)))

  test("the buggy twin differs after one step, and the false condition is quoted", async () => {
    const finding = await equal(spec, buggy)
    expect(finding.behaviour?.map(({ action }) => action)).toEqual(["Init", "VoteYes"])
    expect(textOf(finding)).toContain(`phase[p] = "active"`)
  })
})
