import * as HashMap from "effect/HashMap"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineMachine, simulate } from "../../../../entries/replica.ts"
import { long } from "../../../support/long.ts"

const v1 = defineMachine({
  name: "counter",
  version: 1,
  state: Schema.Struct({ total: Schema.Int }),
  command: Schema.Int,
  initial: { total: 0 },
  apply: ({ total }, add) => {
    if (add === 9) throw new Error("a bug that version 2 fixes")
    return [{ total: total + add }, total]
  }
})

const v2 = defineMachine({
  name: "counter",
  version: 2,
  previous: v1,
  migrate: ({ total }) => ({ cents: 100 * total }),
  state: Schema.Struct({ cents: Schema.Int }),
  command: Schema.Union([Schema.Int, Schema.Literal("reset")]),
  initial: { cents: 0 },
  apply: ({ cents }, add) => [{ cents: add === "reset" ? 0 : cents + 200 * add }, cents]
})

/** This version shares no command with the earlier ones. */
const v3 = defineMachine({
  name: "counter",
  version: 3,
  previous: v2,
  migrate: ({ cents }) => HashMap.make(["old", cents]),
  state: Schema.HashMap(Schema.String, Schema.Int),
  command: Schema.Struct({ key: Schema.String }),
  initial: HashMap.empty(),
  apply: (all, { key }, { index }) => [HashMap.set(all, key, index), index]
})

const numbers = fc.integer({ min: 1, max: 9 })
const keys = fc.record({ key: fc.constantFrom("a", "b") })
const options = { commands: fc.oneof(numbers, fc.constant("reset" as const)), seed: 1, runs: 4 }

const finding = (property: string, message: string) => ({ property, message: expect.stringContaining(message) })

describe("a correct migration", () => {
  it("is simulated by default, and invariants see only migrated states", long, async () => {
    const result = await simulate(v2, { ...options, invariants: { whole: ({ cents }) => cents % 100 === 0 } })
    expect(result.commandsInBothVersions).toBeGreaterThan(0)
    expect(result.commands).toBeGreaterThan(result.commandsInBothVersions)
    expect(result.throws).toBeGreaterThan(0)
  })

  it.each([
    ["replace all commands", {}],
    ["follow another one in the same upgrade", { machine: v1 }]
  ])("may %s", long, async (_, from) => {
    const result = await simulate(v3, { ...options, commands: keys, previous: { ...from, commands: numbers } })
    expect(result.commandsInBothVersions).toBeGreaterThan(0)
  })
})

describe("a bug in a migration", () => {
  let calls = 0
  it.each<[string, string, (old: { total: number }) => unknown]>([
    ["NoThrow", "migrate throws RangeError", ({ total }) => ({ cents: "x".repeat(5 - total).length })],
    ["Deterministic", "migrate is not deterministic: it calls Date.now()", () => ({ cents: Date.now() })],
    ["Deterministic", "migrate is not deterministic: it depends on", () => ({ cents: calls++ })],
    ["Immutable", "migrate changes its state in place: state.total", (old) => ({ cents: ++old.total })],
    ["StateFits", "the state that migrate returns", ({ total }) => ({ cents: total / 2 })],
    ["StateFits", "state.total", (old) => ({ ...old, cents: 0 })],
    ["Invariant", "by the migrated state { cents: -1 }", ({ total }) => ({ cents: -total })]
  ])("violates %s: %s", async (property, message, migrate) => {
    const machine = { ...v2, migrate } as typeof v2
    await expect(simulate(machine, { ...options, invariants: { covered: ({ cents }) => cents >= 0 } }))
      .rejects.toMatchObject(finding(property, message))
  })

  it("is found if migrate is missing", async () => {
    const { migrate: _, ...machine } = v2
    await expect(simulate(machine, options)).rejects.toMatchObject(finding("StateFits", "without a migrate"))
  })

  it("is found if the new result Schema refuses an old result", async () => {
    const machine = defineMachine({ ...v2, result: Schema.String, apply: (state) => [state, "done"] })
    await expect(simulate(machine, options)).rejects.toMatchObject(finding("Upgrade", "the old result 0"))
  })

  it("is found if previous differs from the machine in production", async () => {
    const edited = { ...v2, previous: defineMachine({ ...v1, apply: (state) => [state, 0] }) }
    await expect(simulate(edited, { ...options, previous: { machine: v1, commands: numbers } }))
      .rejects.toMatchObject(finding("Upgrade", "treats an old entry differently"))
  })
})

it.each([
  ["previous.commands: version 2 accepts none", () => simulate(v3, { commands: keys })],
  ["previous.machine: expected", () => simulate(v1, { commands: numbers, previous: { commands: numbers } })],
  [
    "previous.machine.version: expected a version that the machine names in previous",
    () => simulate({ ...v3, previous: v1 }, { commands: keys, previous: { machine: v2, commands: numbers } })
  ]
])("an upgrade that cannot be simulated is refused: %s", async (message, simulation) => {
  await expect(simulation()).rejects.toThrow(message)
})
