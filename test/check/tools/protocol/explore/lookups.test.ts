// Goal: `explore` passes no property that needs a step which plain Node lacks. Method: a ping that only a lookup by
// value receives.
import { expect, test } from "vitest"
import { explore, same } from "../../../../../entries/protocol.ts"

const ping = (wrap) => ({
  init: [{ sent: new Set(), done: false }],
  actions: {
    Send: (s) => s.sent.size === 0 && { sent: new Set([wrap({ type: "ping" })]) },
    Receive: (s) => s.sent.has(wrap({ type: "ping" })) && { done: !s.done }
  }
})
const plain = (message) => message

test.for([
  ["sometimes", { sometimes: { Done: (s) => s.done } }, {}],
  ["leadsTo", { leadsTo: { Ends: [(s) => !s.done, (s) => s.done] }, fair: () => true }, {}],
  ["deadlock", {}, { deadlock: true }]
])("a pass of %s is undecided without same()", async ([, properties, options]) => {
  expect(await explore({ ...ping(plain), ...properties }, options)).toMatchObject({
    verdict: "undecided",
    title: "in plain Node, the code lacks steps of Receive: pass the records through same()"
  })
  expect((await explore({ ...ping(same), ...properties }, options)).verdict).toBe("holds")
})

test("a state that is unreachable even with those steps stays a violation", async () => {
  expect((await explore({ ...ping(plain), sometimes: { Two: (s) => s.sent.size === 2 } })).verdict).toBe("violated")
})
