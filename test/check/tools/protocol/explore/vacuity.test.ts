// Goal: `explore` does not pass a protocol whose actions never change the state.
import { expect, test } from "vitest"
import { each, explore } from "../../../../../entries/protocol.ts"

/** With "Idle", the guard is misspelt. */
const door = (idle, more = {}) => ({
  init: [{ a: "idle", b: "idle" }],
  actions: { Enter: each(["a", "b"], (s, p) => s[p] === idle && { [p]: "inside" }), ...more },
  always: { OneInside: (s) => s.a !== "inside" || s.b !== "inside" }
})

test.each([
  ["no action is enabled", door("Idle"), {}],
  ["the only enabled action changes nothing", door("Idle", { Wait: () => ({}) }), {}],
  ["such an action avoids a deadlock", door("Idle", { Wait: () => ({}) }), { deadlock: true }],
  ["the search keeps fingerprints", door("Idle"), { fingerprints: true }]
])("the verdict is undecided if %s", async (_, protocol, options) => {
  expect(await explore(protocol, options)).toMatchObject({
    verdict: "undecided",
    title: "no action changes the state, so only the initial states were checked",
    notes: expect.arrayContaining(["never enabled: Enter"])
  })
})

test.each([
  ["the guard is spelt correctly", "violated", door("idle"), {}],
  ["one action of two is never enabled", "holds", door("Idle", { Leave: () => ({ a: "gone" }) }), {}],
  ["the protocol is a table of inputs, without actions", "holds", { ...door("Idle"), actions: {} }, {}],
  ["the initial state is a deadlock", "violated", door("Idle"), { deadlock: true }]
])("if %s, the verdict is %s", async (_, verdict, protocol, options) => {
  expect(await explore(protocol, options)).toMatchObject({ verdict })
})
