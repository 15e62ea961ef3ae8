import { expect, test } from "vitest"
import { lastOf } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { actionsOf, perform } from "../../../../../check/tools/driver/moves/actions.ts"
import { play } from "../../../../../check/tools/driver/moves/play.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const begin = (): Promise<Run> => Run.begin(exampleWith(), { servers: 3, seed: 1 })

test("moves involve only the servers that they name, and stop at their goal", async () => {
  const run = await begin()
  expect(await play(run, { move: "elect", server: 1, voters: [2] })).toBe(true)
  expect(await play(run, { move: "write", server: 1, count: 1 })).toBe(true)
  expect(await play(run, { move: "replicate", server: 1, peers: [2], until: "stored" })).toBe(true)
  expect([lastOf(run.state(2))[0], run.state(1).commit]).toEqual([1, 0])
  expect(await play(run, { move: "replicate", server: 1, peers: [2], until: "committed" })).toBe(true)
  expect([run.state(1).commit, run.state(3).term]).toEqual([1, 0])
  expect(await play(run, { move: "elect", server: 3, voters: [1, 2] })).toBe(false)
})

test("actions find their messages after a deletion has changed the ids", async () => {
  const run = await begin()
  await play(run, { move: "campaign", server: 3 })
  await play(run, { move: "elect", server: 1, voters: [2] })
  const shorter = await begin()
  await perform(shorter, actionsOf(run).filter((action) => !("server" in action) || action.server !== 3))
  expect([shorter.state(1).leader, shorter.state(3).term]).toEqual([true, 0])
  expect(shorter.steps.at(-1)).not.toEqual(run.steps.at(-1))
})
