// Goal: commands take effect once through the kill of a real leader, and the check would notice if they did not.
import { expect, test } from "vitest"
import { runLeaderKills } from "../../../../check/runs/leaderKills/run.ts"
import { tickets, violationsOf } from "../../../../check/runs/leaderKills/tickets.ts"

test("600 commands are applied once through a leader kill", async ({ signal }) => {
  const { kills, violations } = await runLeaderKills({ commands: 600, kills: 1, signal })
  expect(violations).toEqual([])
  expect(kills.map(({ inFlight }) => inFlight > 0)).toEqual([true])
})

const context = { index: 1, time: 0, version: 1 }

test.each([
  ["each command once", [1, 0, 2], [1, 0, 2], []],
  ["a retry applied again", [0, 2, 3], [0, 1, 1, 2], [/command 1 has ticket 2, but ticket 1/, /applied 4 commands/]],
  ["the last command applied again", [0, 1, 2], [0, 1, 2, 2], [/s1 applied 4 commands, not 3/]],
  ["an acknowledged command lost", [0, 1, 1], [0, 2], [/command 2 has ticket 1/, /s1 applied 2 commands/]],
  ["one command in place of another", [0, 1, 2], [0, 1, 1], [/s1 applied other commands/]]
])("the check of tickets reports exactly the violations in: %s", (_, replies, applied, expected) => {
  const state = applied.reduce((before, command) => tickets.apply(before, command, context)[0], tickets.initial)
  expect(violationsOf(replies, new Map([["s1", state]]))).toEqual(expected.map((line) => expect.stringMatching(line)))
})
