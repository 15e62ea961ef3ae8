// Goal: no option, and no field of a twin or a driver, is silently ignored. Method: every tool, with a fake Spec.
import { describe, expect, test } from "vitest"
import {
  cover,
  equal,
  executions,
  explore,
  follow,
  ProtocolError,
  skeleton,
  tla,
  tlc
} from "../../../../../entries/protocol.ts"
import { fakeSpec } from "../equal/fakeSpec.ts"
import { moduleWriter } from "../spec/modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const spec = fakeSpec({
  init: [{ count: 0 }],
  next: ({ count }) => count < 2 ? [["Raise", { count: count + 1 }]] : [],
  actions: [{ name: "Raise", parameters: [], place: "Fake.tla:1", text: "Raise" }]
})
const twin = {
  init: [{ count: 0 }],
  actions: { Raise: ({ count }) => count < 2 && { count: count + 1 } },
  always: { Small: ({ count }) => count < 3 }
}
const driver = { start: () => ({ count: 0 }), actions: { Raise: (it) => it.count++ }, observe: (it) => it }

const tools = {
  explore: (options) => explore(twin, options),
  executions: (options) => executions(twin, options),
  tla: (options) => tla("Absent.tla", options),
  tlc: (options) => tlc("Absent.tla", options),
  equal: (options) => equal(spec, twin, options),
  cover: (options) => cover(spec, { ...driver, refuses: [] }, options),
  follow: (options) => follow(spec, [{ action: "Raise" }], options),
  skeleton: (options) => skeleton(spec, options)
}

const refusalOf = async (call: () => unknown): Promise<string> => {
  const error = await Promise.try(call).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(ProtocolError)
  return (error as Error).message
}

test.each([
  ["explore", { deadlocks: true }, `explore has no option "deadlocks"; did you mean deadlock?`],
  ["explore", Object.create({ dead_lock: true }), "did you mean deadlock?"],
  ["explore", { liveness: true }, `explore has no option "liveness"; it has deadlock, fingerprints`],
  ["explore", { deadlock: "false" }, `deadlock is "false": expected true or false`],
  ["explore", { timeoutMs: "5000" }, "expected a positive number"],
  ["explore", { signal: new AbortController() }, "expected an AbortSignal"],
  ["explore", true, "the options of explore are true: expected an object"],
  ["executions", { lenght: 5 }, "did you mean length?"],
  ["executions", { length: Number.NaN }, "length is NaN: expected a positive integer"],
  ["tla", { confg: "Other.cfg" }, "did you mean config?"],
  ["tla", "Other.cfg", "expected an object"],
  ["tla", { library: "lib" }, "expected an array of strings"],
  ["tlc", { worker: 2 }, "did you mean workers?"],
  ["tlc", { workers: 1.5 }, "expected a positive integer"],
  ["equal", { exactly: true }, "did you mean exact?"],
  ["equal", { properties: 0 }, "expected true or false"],
  ["equal", { hidden: ["cuont"] }, "did you mean count?"],
  ["equal", Promise.resolve({ exact: true }), "expected an object"],
  ["cover", { callTimeout: 5 }, "did you mean callTimeoutMs?"],
  ["cover", { refuses: ["Raise"] }, `cover has no option "refuses"`],
  ["follow", { unloged: ["Raise"] }, "did you mean unlogged?"],
  ["follow", { unlogged: ["Rasie"] }, "did you mean Raise?"],
  ["follow", { ignore: "statement" }, "expected an array of strings"],
  ["skeleton", { form: "./index.ts" }, "did you mean from?"]
])("%s refuses %o", async (tool, options, message) => {
  expect(await refusalOf(() => tools[tool](options))).toContain(message)
})

test.each(["explore", "equal", "cover", "follow"])("%s names the shared options that it ignores", async (tool) => {
  const shared = { timeoutMs: Infinity, signal: null, unused: undefined, workers: 2 }
  const { notes, verdict } = await tools[tool](shared)
  expect(verdict).toBe("holds")
  expect(notes).toContain(`options of other tools, which ${tool} ignores: workers`)
})

test.each([equal, cover, follow, skeleton])("a path in place of a Spec is refused: %o", async (tool) => {
  expect(await refusalOf(() => tool("Fake.tla", tool === skeleton ? {} : twin))).toContain("the result of tla(file)")
})

describe.skipIf(!hasJava)("with TLC (needs Java)", () => {
  const { write } = moduleWriter()

  test("a misspelt nil is refused", async () => {
    const body = "\nCONSTANT Nobody VARIABLE x\nInit == x = Nobody\nNext == x' = x"
    await using module = tla(write("Idle", body, "INIT Init NEXT Next CONSTANT Nobody = Nobody"), { nil: "Noboby" })
    expect(await refusalOf(() => module.describe())).toContain("did you mean Nobody?")
  })
})

describe("a twin", () => {
  class Invariants {
    Never(): boolean {
      return false
    }
  }

  test.each([
    [{ allways: {} }, "did you mean always?"],
    [{ everyStep: new Invariants() }, "its Never is inherited"],
    [{ sometimes: Promise.resolve({ Never: () => false }) }, "sometimes must be a plain object"],
    [{ next: () => {} }, `a protocol has no "next"`]
  ])("with %o is refused", async (fields, message) => {
    expect(await refusalOf(() => explore({ ...twin, ...fields }))).toContain(message)
    expect(await refusalOf(() => equal(spec, { ...twin, ...fields }))).toContain(message)
  })
})

describe("a driver", () => {
  test.each([
    [{ refuse: ["Raise"] }, "did you mean refuses?"],
    [{ Chooses: ["Raise"] }, "did you mean chooses?"],
    [{ refuses: ["Rase"] }, "did you mean Raise?"],
    [{ actions: { Rase: driver.actions.Raise } }, "is Rase misspelt?"]
  ])("with %o is refused", async (fields, message) => {
    expect(await refusalOf(() => cover(spec, { ...driver, ...fields }))).toContain(message)
  })

  test("may have fields of its own, which a note names", async () => {
    const { notes, verdict } = await cover(spec, { ...driver, refuses: [], step: () => {}, forbids: ["Raise"] })
    expect(verdict).toBe("holds")
    expect(notes).toContain("fields of the driver that cover does not read: step, forbids")
  })
})
