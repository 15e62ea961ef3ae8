// Goal: apply gets what was submitted, and the submitter gets what apply returned or threw.
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { describe, expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { decodeCommand, encodeCommand, misreads } from "../../../../src/replica/machine/commands.ts"
import { describe as described, programOf } from "../../../../src/replica/machine/descriptions.ts"
import { agreedPart, decodeResponse, succeeded } from "../../../../src/replica/machine/responses.ts"
import type { AnyMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { makeGate } from "../../../../src/replica/versions/Gate.ts"
import { adder, onVirtualNodes } from "../node/virtualNodes.ts"

class Guest extends Schema.Class<Guest>("Guest")({ name: Schema.String }) {}
class Host extends Schema.Class<Host>("Host")({ name: Schema.String }) {}

const patch = Schema.Struct({ note: Schema.optional(Schema.NullOr(Schema.String)) })
const id = Schema.Union([Schema.BigInt, Schema.String])
const echo = (command: any, more = {}): AnyMachine =>
  defineMachine({ ...adder, command, apply: (sum, value) => [sum, value], ...more } as AnyMachine)
const textOf = (machine: AnyMachine, command: unknown): string => Result.merge(encodeCommand(machine, command))
const gateOf = (machine: AnyMachine) => makeGate(machine, "s1", programOf(machine))

test.for<readonly [string, Schema.Codec<any, any>, unknown]>([
  ["undefined", patch, { note: undefined }],
  ["null", patch, { note: null }],
  ["digits", id, "123"],
  ["a bigint", id, 123n],
  ["-0", Schema.Finite, -0],
  ["a class", Schema.Union([Guest, Host]), new Host({ name: "a" })],
  ["a Map", Schema.ReadonlyMap(id, Schema.Option(id)), new Map([["1", Option.some("2")]])]
])("%s arrives as a command and as a result", ([, schema, value]) => {
  const machine = echo(schema, { result: schema })
  expect(Result.merge(decodeCommand(machine, textOf(machine, value)))).toStrictEqual(value)
  expect(Result.merge(decodeResponse(machine, succeeded(machine, 1, value)))).toStrictEqual(value)
})

test("a value that JSON preserves is encoded as JSON", () => {
  const { Date: When, Int, Struct } = Schema
  const machine = echo(Struct({ a: When, b: Schema.Uint8Array, c: Schema.HashMap(Int, Guest), d: Schema.Duration }))
  const c = HashMap.make([1, new Guest({ name: "a" })])
  expect(textOf(machine, { d: Duration.seconds(1), c, b: Buffer.of(1), a: new Date(0) })).toMatch(/^\{"/)
  expect(succeeded({}, 1, { a: [1] })).toBe('1={"a":[1]}')
})

test("release 0.2.0 finds its JSON in a response, and its entries keep their meaning", () => {
  const response = succeeded({}, 1, { a: undefined, b: -0 })
  expect(Result.merge(decodeResponse({}, response))).toStrictEqual({ a: undefined, b: -0 })
  expect(response.slice(response.search(/[=!]/))).toBe('={"b":0}')
  expect(agreedPart(response, 1)).toBe(agreedPart('1={"b":0}', 1))
  expect(Result.merge(decodeCommand(echo(id), '"123"'))).toBe(123n)
})

test("a command that its Schema alters is refused", () => {
  expect(textOf(echo(Schema.fromJsonString(Schema.Array(Schema.Finite))), [-0])).toBe(
    "the Schema would alter command[0]"
  )
})

test("a command that needs the exact encoding waits until the group has left release 0.2.0", () => {
  const [machine, released] = [echo(id), { version: 1, commands: described(id) }]
  const { admits } = gateOf(machine)
  const [exact, json] = [textOf(machine, "123"), textOf(machine, "abc")]
  expect([admits(released, json), admits(released, exact), admits(programOf(machine), exact)]).toEqual([
    true,
    false,
    true
  ])
})

test("a previous machine misreads only a text that it decodes to another value", () => {
  expect(misreads(echo(Schema.String), textOf(echo(id), 123n), 123n)).toBe(true)
  expect(misreads(echo(Guest), '{"name":"a"}', new Host({ name: "a" }))).toBe(false)
})

test("a command that previous would misread waits for the migration", () => {
  const previous = echo(Schema.String, { apply: (sum: number, value: unknown) => [sum, typeof value] })
  const next = defineMachine({ ...previous, version: 2, command: id, previous })
  onVirtualNodes(previous, function*(group) {
    yield* group.members.get("s1")!.node.submit("a")
    group.machine = next
    const upgrade = (server: string) => Effect.andThen(group.members.get(server)!.close, group.start(server))
    const { node } = yield* upgrade("s1")
    expect(yield* node.submit("a")).toBe("string")
    expect(yield* Effect.flip(node.submit(1n))).toMatchObject({ _tag: "Unavailable" })
    yield* Effect.forEach(["s2", "s3"], upgrade)
    expect([yield* node.submit(1n), yield* node.submit("1")]).toEqual(["bigint", "string"])
  })
})

test("a throw in apply is the cause of CommandFailed at every server", () =>
  onVirtualNodes(adder, function*(group) {
    // Each server has its own copy of the machine, as in its own process.
    for (const member of yield* group.elected) {
      group.machine = { ...adder }
      yield* Effect.andThen(member.close, group.start(member.id))
    }
    for (const { node } of yield* group.elected) {
      const { cause } = yield* Effect.flip(node.submit(-1))
      expect(cause).toBeInstanceOf(RangeError)
      expect((cause as Error).stack).toContain("virtualNodes.ts")
    }
  }))

const standard = (validate: (value: any) => unknown, more = {}) => ({
  "~standard": { version: 1, vendor: "test", validate, ...more }
})
const typed = (...type: Array<string>) => standard((value) => ({ value }), { jsonSchema: { output: () => ({ type }) } })

describe("a Standard Schema", () => {
  const anything = standard((value) => ({ value }))

  test.for([{ a: [1, "2", null] }, { at: new Date(1), n: 1n, u: undefined, s: new Set([NaN]) }, { a: "NaN" }])(
    "carries %o",
    (value) => {
      expect(Result.merge(decodeCommand(echo(anything), textOf(echo(anything), value)))).toStrictEqual(value)
    }
  )

  test.for<readonly [string, (value: any) => unknown]>([
    [
      'the command does not fit its Schema: too small at ["a"]',
      () => ({ issues: [{ message: "too small", path: [{ key: "a" }] }] })
    ],
    ["must be synchronous", () => Promise.reject(new Error("late"))],
    ['drops or alters command["a"]', () => ({ value: {} })],
    ['drops or alters command["a"]', ({ a }) => ({ value: { a: a + 1 } })],
    ['would alter command["b"]', (value) => ({ value: { b: 0, ...value } })]
  ])("refuses with: %s", ([reason, validate]) => expect(textOf(echo(standard(validate)), { a: 1 })).toContain(reason))

  test("keeps its description as the field of a Struct, in which simulate wraps it", () => {
    const wrapped = (command: unknown, version: number) =>
      echo(Schema.Struct({ c: echo(command).command }), { version, oldestVersion: 1 })
    const [{ admits }, old] = [gateOf(wrapped(typed("number", "string"), 2)), programOf(wrapped(typed("number"), 1))]
    expect([admits(old, '{"c":1}'), admits(old, '{"c":"a"}')]).toEqual([true, false])
  })

  test("encodes a JSON command as plain JSON", () => {
    const value = { a: ["2", "NaN", "1970-01-01T00:00:00.000Z", "AQ==", null, 1.5, [[1, 2]], [], {}] }
    expect(textOf(echo(anything), value)).toBe(JSON.stringify(value))
  })

  test("is gated by its JSON Schema or by previous, and otherwise waits for the upgrade", () => {
    const { admits } = gateOf(echo(typed("number", "string"), { version: 2, oldestVersion: 1 }))
    expect(["1", '"a"'].map((text) => admits(programOf(echo(typed("number"))), text))).toEqual([true, false])
    const previous = echo(anything)
    expect(gateOf(echo(anything, { version: 2, oldestVersion: 1 })).admits(programOf(previous), "1")).toBe(false)
    expect(gateOf(echo(anything, { version: 2, previous })).admits(programOf(previous), "1")).toBe(true)
  })
})
