// Goal: `equal` does not pass a twin that lacks steps in plain Node. Method: a fake Spec.
import { expect, test } from "vitest"
import { equal, explore, same } from "../../../../../entries/protocol.ts"
import { fakeSpec } from "./fakeSpec.ts"

const spec = fakeSpec({
  init: [{ sent: new Set(), done: false }],
  next: (s) =>
    s.sent.size === 0 ? [["Send", { ...s, sent: new Set([{ type: "ping" }]) }]] : [["Receive", { ...s, done: true }]]
})

const ping = (wrap = (message) => message) => ({
  init: [{ sent: new Set(), done: false }],
  actions: {
    Send: (s) => s.sent.size === 0 && { sent: new Set([wrap({ type: "ping" })]) },
    Receive: (s) => s.sent.has(wrap({ type: "ping" })) && { done: true }
  },
  always: { WasSent: (s) => !s.done || s.sent.size === 1 }
})

test.each([{}, { exact: true }])("a step that needs a lookup by value makes a pass undecided (%j)", async (options) => {
  expect(await equal(spec, ping(), options)).toMatchObject({
    verdict: "undecided",
    title: "in plain Node, the code lacks steps of Receive: pass the records through same()"
  })
})

test("the twin holds with same()", async () => {
  expect((await equal(spec, ping(same))).verdict).toBe("holds")
})

test("code that lacks steps still refines the specification", async () => {
  expect((await equal(spec, ping(), { refines: true })).verdict).toBe("holds")
})

test("a difference stays a violation", async () => {
  const { actions, ...others } = ping()
  const Forget = (s) => s.done && { done: false }
  expect((await equal(spec, { ...others, actions: { ...actions, Forget } })).verdict).toBe("violated")
})

test("explore passes an invariant that holds with the further steps, and so in Node", async () => {
  expect((await explore(ping())).verdict).toBe("holds")
})
