import * as Effect from "effect/Effect"
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaGetter from "effect/SchemaGetter"
import * as fc from "fast-check"
import { produce } from "immer"
import { runInNewContext } from "node:vm"
import { describe, expect, it, vi } from "vitest"
import { defineMachine, simulate, SimulationError } from "../../../../entries/replica.ts"
import type { ApplyContext } from "../../../../entries/replica.ts"
import { long } from "../../../support/long.ts"

const seats = defineMachine({
  name: "seats",
  version: 1,
  state: Schema.Record(Schema.String, Schema.String),
  command: Schema.Struct({ seat: Schema.String, guest: Schema.String }),
  initial: {},
  apply: (state, { guest, seat }) => seat in state ? [state, false] : [{ ...state, [seat]: guest }, true]
})

const bookings = fc.record({ seat: fc.constantFrom("1A", "1B", "2A", "2B"), guest: fc.constantFrom("ada", "bo") })

const Total = Schema.Struct({ total: Schema.Number })
type Total = typeof Total.Type

type Apply = (state: Total, add: number, context: ApplyContext) => readonly [Total, unknown]

const adds: Apply = ({ total }, add) => [{ total: total + add }, total]

const counter = (apply: Apply, version = 1) =>
  defineMachine({
    name: "counter",
    version,
    oldestVersion: 1,
    state: Total,
    command: Schema.Number,
    initial: { total: 0 },
    apply
  })

const commands = fc.integer({ min: 1, max: 9 })
const options = { commands, seed: 1 }

const failure = async (simulation: Promise<unknown>): Promise<SimulationError> => {
  const error = await simulation.then(() => undefined, (thrown: unknown) => thrown)
  if (!(error instanceof SimulationError)) throw error ?? new Error("the simulation passed")
  return error
}

describe("a correct machine", () => {
  it("passes, and the result counts the events of the runs", long, async () => {
    const invariants = {
      atMostFull: (state: object) => Object.keys(state).length <= 4,
      onlyAsserts: (state: object) => {
        expect(state).not.toHaveProperty("3A")
        return true
      }
    }
    const result = await simulate(seats, { commands: bookings, invariants, seed: 1, runs: 8 })
    const { commandsInBothVersions, commandsInFreshProcess, throws, unanswered: _, ...met } = result
    expect(commandsInFreshProcess).toBe(0)
    expect({ commandsInBothVersions, throws }).toEqual({ commandsInBothVersions: 0, throws: 0 })
    expect(Object.entries(met).filter(([, count]) => !(count > 0))).toEqual([])
  })

  it("may use the index, log time, collections, a result Schema, and a clock that has no effect", async () => {
    const machine = defineMachine({
      name: "leases",
      version: 1,
      state: Schema.Struct({
        leases: Schema.HashMap(Schema.Number, Schema.Date),
        indexes: Schema.ReadonlySet(Schema.Number)
      }),
      command: Schema.Number,
      result: Schema.BigInt,
      initial: { leases: HashMap.empty(), indexes: new Set() },
      apply: ({ indexes, leases }, key, { index, time }) => {
        void Date.now()
        const next = { leases: HashMap.set(leases, key, new Date(time)), indexes: new Set(indexes).add(index) }
        return [next, BigInt(index)]
      }
    })
    expect((await simulate(machine, { ...options, runs: 4 })).changes).toBeGreaterThan(20)
  })

  it("may use Immer, in a test with fake timers", async () => {
    const machine = counter((state, add) => [produce(state, (draft) => void (draft.total += add)), undefined])
    vi.useFakeTimers()
    try {
      expect((await simulate(machine, { ...options, runs: 3 })).changes).toBeGreaterThan(0)
    } finally {
      vi.useRealTimers()
    }
  })

  it("may throw what mayThrow accepts", long, async () => {
    const machine = counter((state, add, context) => {
      if (add > 7) throw new RangeError("too much")
      return adds(state, add, context)
    })
    const mayThrow = (error: unknown, add: number) => error instanceof RangeError && add > 7
    expect((await simulate(machine, { ...options, runs: 4, mayThrow })).throws).toBeGreaterThan(0)
    const error = await failure(simulate(machine, { ...options, mayThrow: (_, add) => add === 8 }))
    expect(error).toMatchObject({ property: "NoThrow", commands: [9], cause: new RangeError("too much") })
  })
})

describe("a bug in apply", () => {
  let calls = 0
  const seen = new Set<number>()
  it.each<[string, string, string, Apply]>([
    ["a throw", "NoThrow", "apply throws Error: no", () => {
      throw new Error("no")
    }],
    ["Math.random", "Deterministic", "it calls Math.random()", (state) => [state, Math.random() < 1e-6]],
    ["Date.now", "Deterministic", "it calls Date.now() (use context.time)", () => [{ total: Date.now() }, 0]],
    ["new Date", "Deterministic", "it calls new Date()", (state) => [state, new Date().getUTCFullYear()]],
    ["performance.now", "Deterministic", "it calls performance.now()", (state) => [state, performance.now() > 1]],
    ["a UUID", "Deterministic", "besides its arguments", (state) => [state, crypto.randomUUID()]],
    ["an outer counter", "Deterministic", "a variable outside the state", () => [{ total: ++calls }, 0]],
    ["an outer set", "Deterministic", "outside the state", (state, add) => [state, seen.size < seen.add(add).size]],
    [
      "a change in place",
      "Immutable",
      "state.total was 0 and is 1",
      (state, total) => [Object.assign(state, { total }), 0]
    ],
    ["a write of the same value", "Immutable", "in place", (state) => [Object.assign(state, { ...state }), 0]],
    [
      "a silent change in place",
      "Immutable",
      "state.total was 0",
      (state, add) => [state, Reflect.set(state, "total", add)]
    ],
    ["a field that the Schema lacks", "StateFits", "extra", (state) => [{ ...state, extra: 1 }, 0]],
    ["a value of another type", "StateFits", "total", () => [{ total: "1" as never }, 0]],
    ["a result that is not JSON", "ResultFits", "give the machine a result Schema", (state) => [state, new Map()]],
    ["a function as a result", "ResultFits", "cannot be stored", (state) => [state, () => 1]],
    ["no pair", "ReturnsPair", "apply returns { total: 0 }", (state) => state as never],
    ["a promise", "ReturnsPair", "apply returns a promise", () => Promise.reject(new Error("late")) as never]
  ])("is found: %s", async (_, property, message, apply) => {
    const globals = () => [Math.random, Date, Date.now, performance.now]
    const before = globals()
    const error = await failure(simulate(counter(apply), options))
    expect(error).toMatchObject({ verdict: "violated", property, message: expect.stringContaining(message) })
    expect(globals()).toEqual(before)
  })

  it("is found if it changes its command", async () => {
    const machine = defineMachine({
      ...counter(adds),
      command: Schema.mutable(Schema.Array(Schema.Number)),
      apply: ({ total }, list) => [{ total: total + (list.pop() ?? 0) }, null]
    })
    const error = await failure(simulate(machine, { commands: fc.array(commands), seed: 1 }))
    expect(error.message).toContain("apply changes its command in place: command was [ 1 ] and is [] afterwards")
  })

  it("is found if it changes a value in a HashMap, whatever mayThrow accepts", async () => {
    const machine = defineMachine({
      ...counter(adds),
      state: Schema.HashMap(Schema.String, Schema.mutable(Schema.Array(Schema.Number))),
      initial: HashMap.make(["list", []]),
      apply: (lists, add) => [lists, HashMap.getUnsafe(lists, "list").push(add)]
    })
    expect((await failure(simulate(machine, { ...options, mayThrow: () => true }))).property).toBe("Immutable")
  })

  it("is found if it changes bytes, which cannot be frozen", async () => {
    const machine = defineMachine({
      ...counter(adds),
      state: Schema.Uint8Array,
      initial: new Uint8Array(1),
      apply: (bytes, add) => [bytes.fill(add), null]
    })
    expect((await failure(simulate(machine, options))).property).toBe("Immutable")
  })
})

describe("a Schema", () => {
  it("must accept each generated command", async () => {
    const error = await failure(
      simulate(defineMachine({ ...counter(adds), command: Schema.Literals([1, 2]) }), options)
    )
    expect(error).toMatchObject({ property: "CommandFits", message: expect.stringContaining("command 3 is invalid") })
  })

  it.each([
    ["forgets state.last, which is 1", ({ total }: Total) => ({ total })],
    ["alters state.total from 5 to 4", (state: Total) => ({ ...state, total: Math.min(state.total, 4) })]
  ])("is found if a snapshot %s", async (message, encode) => {
    const State = Schema.Struct({ total: Schema.Number, last: Schema.optionalKey(Schema.Number) })
    const machine = defineMachine({
      ...counter(adds),
      state: State.pipe(Schema.decodeTo(State, {
        decode: SchemaGetter.passthrough(),
        encode: SchemaGetter.transform(encode)
      })),
      apply: (_, last) => [{ total: last, last }, null]
    })
    expect((await failure(simulate(machine, options))).message).toContain(`a snapshot ${message}`)
  })

  it("is found if apply depends on what no snapshot keeps", async () => {
    const empty = { total: 0 }
    const machine = counter((state) => [empty, state === empty])
    expect((await failure(simulate(machine, options))).message).toContain("apply acts differently after a snapshot")
  })
})

describe("a violated invariant", () => {
  it("has a short report, which its seed replays", async () => {
    const invariants = { hasRoom: (state: object) => Object.keys(state).length < 2 }
    const error = await failure(simulate(seats, { commands: bookings, invariants }))
    expect(error).toMatchObject({ property: "Invariant", faults: [], commands: [{ guest: "ada" }, { guest: "ada" }] })
    expect(error.message).toMatch(
      /^seats: the invariant hasRoom is violated by \{.*\}\nCommands:\n.*\n.*\nFaults: none\n.*seed: \d+$/
    )
    const again = await failure(simulate(seats, { commands: bookings, invariants, seed: error.seed }))
    expect(again.message).toBe(error.message)
  })

  it.each([
    ["is violated in the initial state", () => false],
    ["expected 1 to be +0", ({ total }: Total) => expect(total).toBe(0) ?? true],
    ["is violated in the initial state: it returns undefined", ({ total }: Total) => void (total < 3)],
    ["by { total: 1 }: it returns undefined", ({ total }: Total) => [total].find((n) => n === 0)?.toFixed()],
    ["is violated by { total: 1 }", ({ total }: Total) => total === 0 ? true : null],
    ["is violated by { total: 1 }", ({ total }: Total) => Number(total === 0)],
    ["returns a promise", ({ total }: Total) => total === 0 || runInNewContext("Promise.resolve(false)")],
    ["is violated by { total: 1 }", ({ total }: Total) => Option.liftPredicate(total, (n) => n === 0)],
    ["is violated by { total: 1 }", ({ total }: Total) => total === 0 ? Result.succeed(undefined) : Result.fail(total)],
    ["returns an Effect", () => Effect.succeed(false)],
    ["returns a promise", (async () => false) as never]
  ])("is reported: %s", long, async (message, holds) => {
    expect((await failure(simulate(counter(adds), { ...options, invariants: { holds } }))).message).toContain(message)
  })

  it("is found if it takes an hour of log time", long, async () => {
    const machine = counter((_, __, { time }) => [{ total: time }, null])
    const error = await failure(simulate(machine, { ...options, invariants: { early: ({ total }) => total < 3600e3 } }))
    expect(error.commands).toHaveLength(1)
  })

  it("is shrunk on the cluster if it needs entries between the commands", long, async () => {
    const machine = defineMachine({
      ...counter(adds),
      state: Schema.Struct({ total: Schema.Number, gap: Schema.Number }),
      initial: { total: 0, gap: 1 },
      apply: ({ total }, _, { index }) => [{ total: index, gap: total === 0 ? 1 : index - total }, null]
    })
    const error = await failure(simulate(machine, { ...options, invariants: { dense: ({ gap }) => gap === 1 } }))
    expect(error).toMatchObject({ property: "Invariant", commands: [1, 1] })
  })
})

describe("a rolling upgrade", () => {
  const previous = { machine: counter(adds), commands }
  const doubles: Apply = (state, add, context) => adds(state, 2 * add, context)

  it("passes with a new command, a new field, and new behaviour from the new version on", long, async () => {
    const machine = defineMachine({
      name: "counter",
      version: 2,
      oldestVersion: 1,
      state: Schema.Struct({ total: Schema.Number, resets: Schema.optionalKey(Schema.Number) }),
      command: Schema.Union([Schema.Number, Schema.Literal("reset")]),
      initial: { total: 100 },
      apply: (state, command, { version }) =>
        command === "reset"
          ? [{ total: 0, resets: (state.resets ?? 0) + 1 }, 0]
          : [{ ...state, total: state.total + version * command }, state.total]
    })
    const mixed = fc.oneof(commands, fc.constant("reset" as const))
    const result = await simulate(machine, { commands: mixed, previous, seed: 1, runs: 5 })
    expect(result.commandsInBothVersions).toBeGreaterThan(0)
    expect(result.commands).toBeGreaterThan(result.commandsInBothVersions)
  })

  it("passes with a new field that has a default, which the previous version drops from snapshots", async () => {
    const machine = defineMachine({
      ...counter(adds, 2),
      state: Schema.Struct({
        ...Total.fields,
        fee: Schema.Number.pipe(Schema.withDecodingDefaultKey(Effect.succeed(0)))
      }),
      initial: { total: 0, fee: 0 },
      apply: (state, add) => [{ ...state, total: state.total + add }, state.total]
    })
    expect((await simulate(machine, { ...options, previous, runs: 3 })).commandsInBothVersions).toBeGreaterThan(0)
  })

  it.each([
    ["state.total is 1 by the previous version, and 2 by the new one. Keep", counter(doubles, 2)],
    ["Raise the version", counter(doubles)],
    ["the result is 0 by the previous version", counter((...given) => [adds(...given)[0], "done"], 2)],
    [
      "cannot decode the old command 9",
      defineMachine({
        ...counter(adds, 2),
        command: Schema.Number.check(Schema.isLessThan(9))
      })
    ],
    [
      "the new version cannot read a snapshot of the previous version",
      defineMachine({
        ...counter(adds, 2),
        state: Schema.Struct({ total: Schema.Number, count: Schema.Number }),
        initial: { total: 0, count: 0 },
        apply: (state) => [state, 0]
      })
    ],
    [
      "the previous version cannot read a snapshot of the new version",
      defineMachine({
        ...counter(adds, 2),
        state: Schema.Struct({
          total: Schema.Union([Schema.Number, Schema.String]).pipe(Schema.decodeTo(Schema.Number, {
            decode: SchemaGetter.transform(Number),
            encode: SchemaGetter.transform(String)
          }))
        })
      })
    ],
    [
      "state.total: the Schema has no such field",
      defineMachine({
        ...counter(adds, 2),
        state: Schema.Struct({ sum: Schema.optionalKey(Schema.Number) }),
        initial: {},
        apply: (state) => [state, 0]
      })
    ]
  ])("fails: %s", async (message, machine) => {
    const error = await failure(simulate(machine as never, { commands: fc.constant(1), previous, seed: 1 }))
    expect(error).toMatchObject({ property: "Upgrade", message: expect.stringContaining(message) })
  })
})

describe("a simulation with too little coverage", () => {
  it.each([
    ["no command changed the state", counter((state) => [state, null]), { runs: 1 }],
    ["stopped after 0 of 20 runs", counter(adds), { signal: AbortSignal.abort() }]
  ])("is undecided: %s", async (message, machine, more) => {
    const error = await failure(simulate(machine, { ...options, ...more }))
    expect(error).toMatchObject({ verdict: "undecided", message: expect.stringContaining(message) })
  })
})

it.each([
  [{ commands: [1] }, "commands: expected a fast-check arbitrary, got [ 1 ]"],
  [{ runs: 0 }, "runs: expected a positive integer"],
  [{ seed: 0.5 }, "seed: expected an integer"],
  [{ invariant: {} }, "got 'invariant'"],
  [{ invariants: () => true }, "invariants: expected an object of functions"],
  [{ previous: { machine: seats, commands } }, "previous.machine.name: expected 'counter'"],
  [{ previous: { machine: counter(adds, 2), commands } }, "previous.machine.version: expected at most 1"]
])("bad options are refused: %#", async (bad, message) => {
  await expect(simulate(counter(adds), { ...options, ...bad } as never)).rejects.toThrow(message)
})
