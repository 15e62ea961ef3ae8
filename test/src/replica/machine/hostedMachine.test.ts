import * as HashMap from "effect/HashMap"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { describe, expect, it } from "vitest"
import { restoredEntry } from "../../../../src/kv/Epochs.ts"
import type { Reply } from "../../../../src/kv/Sessions.ts"
import { completed } from "../../../../src/raft/Machine.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { decodeCommand, encodeCommand } from "../../../../src/replica/machine/commands.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import { decodeEntry, encodeEntry } from "../../../../src/replica/machine/entries.ts"
import type { Hosted, HostedRequest } from "../../../../src/replica/machine/Hosted.ts"
import { coverageOf } from "../../../../src/shell/digests/Outline.ts"
import { hostedDigest } from "../../../../src/replica/machine/digests.ts"
import type { AnyMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { hostedMachine } from "../../../../src/replica/machine/hostedMachine.ts"
import type { HostedMachine } from "../../../../src/replica/machine/hostedMachine.ts"
import { maxCommandLength, maxResultLength } from "../../../../src/replica/machine/limits.ts"
import { CannotApply } from "../../../../src/replica/machine/reasons.ts"
import { decodeResponse } from "../../../../src/replica/machine/responses.ts"
import type { StateMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { maxDepth } from "../../../../src/replica/state/nesting.ts"
import { stateCodec } from "../../../../src/replica/state/stateCodec.ts"

type Numbers = ReadonlyArray<number>

const list = defineMachine({
  name: "list",
  version: 1,
  state: Schema.Array(Schema.Int),
  command: Schema.Int,
  initial: [],
  apply: (state, n): [Numbers, unknown] => [[...state, n], state.length]
})

/** One server's state machine, after the entries that begin the group and open session 2. */
class Server<State, Command, A> {
  readonly hosted: HostedMachine<State>
  readonly values: Array<string> = []
  state: Hosted<State>
  readonly #machine: StateMachine<State, Command, A>

  constructor(machine: StateMachine<State, Command, A>) {
    this.#machine = machine
    this.hosted = hostedMachine(machine)
    this.state = this.hosted.init
    const initial = [...stateCodec(machine.state).parts(machine.initial)]
    this.request({ type: "begin", program: programOf(machine), initial })
    this.request({ type: "open", timeout: 1000 })
  }

  append(value: string): Reply | undefined {
    const { reply, state } = this.hosted.apply(this.state, this.values.push(value), { term: 1, type: "command", value })
    this.state = state
    return reply
  }

  /** Ten milliseconds pass before each request. */
  request(request: HostedRequest): Reply | undefined {
    return this.append(this.hosted.encode(request, 10, this.state))
  }

  submit(command: Command, seq = this.values.length): unknown {
    const operation = Result.getOrThrow(encodeCommand(this.#machine, command))
    const reply = this.request({ type: "command", session: 2, seq, first: 1, operation })
    return reply?.status === "OK" ? Result.merge(decodeResponse(this.#machine, reply.response)) : reply?.status
  }

  get snapshot(): ReadonlyArray<string> {
    return [...this.hosted.piecesOf(this.state, 7)]
  }

  get digest(): string {
    return completed(this.hosted.digest!.of(this.state))
  }
}

const applying = (apply: (state: Numbers, n: number) => unknown) =>
  new Server({ ...list, apply: apply as typeof list.apply })

const nested = (depth: number): unknown => JSON.parse("[".repeat(depth) + "]".repeat(depth))

const throwing = (thrown: unknown) => (): never => {
  throw thrown
}

describe("a command", () => {
  it("takes effect once, and a retry gets the same result", () => {
    const server = new Server(list)
    expect([server.submit(5, 1), server.submit(6, 2), server.submit(5, 1)]).toEqual([0, 1, 0])
    expect(server.state.data).toEqual([5, 6])
    const retry = { type: "command", session: 2, seq: 2, first: 1, operation: "6" } as const
    expect(server.hosted.once!.replyIn(server.state, retry)).toMatchObject({ status: "OK", seq: 2 })
  })

  it("sees its index, log time and the group's version", () => {
    const server = new Server({ ...list, version: 3, apply: (state, _, context) => [state, context] })
    expect(server.submit(1)).toEqual({ index: 3, time: 30, version: 3 })
    expect(server.hosted.timeOf!(server.state)).toBe(30)
  })

  it("and its result go through their Schemas", () => {
    const server = new Server(defineMachine({
      ...list,
      command: Schema.Date,
      result: Schema.BigInt,
      apply: (state, date) => [state, BigInt(date.getTime())]
    }))
    expect(server.submit(new Date(42))).toBe(42n)
  })

  it("is not encoded if it does not fit, has an unknown field, or is too long", () => {
    const machine = { command: Schema.Struct({ seat: Schema.String }) }
    const reasonFor = (command: unknown) => Result.merge(encodeCommand(machine, command as never))
    expect(reasonFor({ seat: 1 })).toBe('the command does not fit its Schema: Expected string at ["seat"]')
    expect(reasonFor({ seat: "1A", meal: true })).toContain('at ["meal"]')
    expect(reasonFor({ seat: "A".repeat(maxCommandLength) })).toContain(`more than ${maxCommandLength} characters`)
  })

  it("is not encoded if no server could decode it", () => {
    expect(Result.merge(encodeCommand({ command: Schema.fromJsonString(Schema.Number) }, NaN)))
      .toContain("the command does not fit its Schema")
  })

  // A warm leader decodes about twice the depth that a restarted server can, which would stop at that entry.
  it("has a limit on its depth, which does not depend on the stack", () => {
    const machine = { command: Schema.Unknown }
    expect(decodeCommand(machine, Result.getOrThrow(encodeCommand(machine, nested(maxDepth)))))
      .toEqual(Result.succeed(nested(maxDepth)))
    const tooDeep = nested(maxDepth + 1)
    for (const refusal of [encodeCommand(machine, tooDeep), decodeCommand(machine, JSON.stringify(tooDeep))])
      expect(refusal).toEqual(Result.fail(expect.stringContaining("nested more than 100 levels")))
  })
})

describe("a failure of apply", () => {
  const cyclic: Array<unknown> = []
  cyclic.push(cyclic)

  it.each<[string, (state: Numbers, n: number) => unknown]>([
    ["sold out", throwing(new Error("sold out"))],
    ["a text", throwing("a text")],
    ["undefined", throwing(undefined)],
    ['{"code":7}', throwing({ code: 7 })],
    ["cannot be printed", throwing(cyclic)],
    ["changed its state in place", (state, n) => [state, (state as Array<number>).push(n)]],
    ["must return a pair", (state, n) => [...state, n]],
    ["must return a pair", () => undefined],
    ["returned a promise", () => Promise.reject(new Error("late"))],
    ['not JSON (Date at "at"): give the machine a result Schema', (_, n) => [[n], { at: new Date(0) }]],
    ["not JSON (Map)", (_, n) => [[n], new Map()]],
    ["not JSON (NaN)", (_, n) => [[n], NaN]],
    ["not JSON (bigint)", (_, n) => [[n], 1n]],
    ['not JSON (undefined at "0")', (_, n) => [[n], [undefined]]],
    ["returned a promise", () => [Promise.resolve([]), 0]],
    ["returned a promise", (state) => [state, Promise.reject(new Error("late"))]],
    ["nested more than 100 levels", (_, n) => [[n], nested(maxDepth + 1)]],
    ["circular", (_, n) => [[n], cyclic]],
    ["get large data with read", (_, n) => [[n], "x".repeat(maxResultLength)]]
  ])("becomes the command's error, and leaves the state unchanged: %s", (message, apply) => {
    const server = applying(apply)
    expect(server.submit(1)).toEqual({ message: expect.stringContaining(message) })
    expect(server.state.data).toEqual([])
  })

  it("includes a result that does not fit its Schema", () => {
    const server = new Server({ ...list, result: Schema.String })
    expect(server.submit(1)).toEqual({ message: "the result does not fit its Schema: Expected string" })
    expect(server.state.data).toEqual([])
  })

  it("does not include an undefined result, or one that only the submitter cannot decode", () => {
    expect(applying((state) => [state, undefined]).submit(1)).toBeUndefined()
    const decoded = (response: string) =>
      Result.merge(decodeResponse({ result: Schema.Struct({ a: Schema.Int }) }, response))
    expect(decoded('2={"a":1,"b":2}')).toEqual({ a: 1 })
    expect(decoded("2=true")).toMatchObject({ tookEffect: true })
  })
})

describe("a typed array that apply changes in place", () => {
  const files = defineMachine({
    ...list,
    state: Schema.HashMap(Schema.Int, Schema.Uint8Array),
    initial: HashMap.make([0, Uint8Array.of(0)]),
    apply: (state, n) => {
      HashMap.getUnsafe(state, 0)[0] = n
      if (n === 1) throw new Error("no")
      return [state, null]
    }
  })

  it.each([[1, "no"], [2, "changed its state in place"]])("is restored, and command %i fails", (n, message) => {
    const server = new Server(files)
    expect(server.submit(n)).toEqual({ message: expect.stringContaining(message) })
    expect(HashMap.getUnsafe(server.state.data, 0)[0]).toBe(0)
  })

  it("stays changed in the entries of release 0.2.0, as it did in that release", () => {
    const server = new Server(files)
    server.request({ type: "upgrade", program: { version: 1, commands: "{}" } })
    expect([server.submit(2), HashMap.getUnsafe(server.state.data, 0)[0]]).toEqual([null, 2])
  })
})

describe("a server", () => {
  it.each([
    ['m1 0 do 2 1 1 3:"1" ', "the command does not fit its Schema: Expected number; start this server with"],
    ["m1 0 upgrade 2 2:{} ", "the group has moved to version 2"],
    ["m1 0 undo 2 ", "its kind is unknown"],
    ["m1 0 open 5 5 ", "it has more fields than expected"],
    ["m2 0 open 5 ", "its format is not m1"],
    ["0 put 2 1 1 1:a 1:b ", "its format is not m1"]
  ])("throws instead of skipping the entry %s", (value, reason) => {
    expect(() => new Server(list).append(value)).toThrow(CannotApply)
    expect(() => new Server(list).append(value)).toThrow(`version 1 of list cannot apply entry 3: ${reason}`)
  })

  it("refuses a snapshot of another machine, or one that its Schema does not accept", () => {
    const { snapshot } = new Server(list)
    expect(() => hostedMachine({ ...list, name: "queue" }).fromPieces(snapshot)).toThrow("belongs to the machine list")
    const changed = defineMachine({ ...list, state: Schema.String, initial: "", apply: (state) => [state, 0] })
    expect(() => hostedMachine(changed).fromPieces(snapshot)).toThrow("return the new state from migrate")
  })

  it("ignores a second begin entry", () => {
    const server = new Server(list)
    server.submit(5)
    server.request({ type: "begin", program: { version: 2, commands: "{}" }, initial: [] })
    expect(server.state).toMatchObject({ data: [5], program: programOf(list) })
  })
})

describe("the stored formats", () => {
  const entries = [
    'm1 10 begin 1 2:{} 1 16:[["array"],4,[]] ',
    "m1 20 open 1000 ",
    "m1 30 do 2 1 1 1:5 ",
    "m1 40 upgrade 2 2:{} ",
    restoredEntry(900)
  ]
  const snapshot = 'm1 4:list 2 2:{} restored 900 895 40 0 1 2 1000 30 1 1 1 3:1=1 18:[["array"],4,5,[]] '

  it("are those of this sample", () => {
    const hosted = hostedMachine({ ...list, version: 2, oldestVersion: 1 })
    const after = (state: Hosted<Numbers>, value: string, at: number) =>
      hosted.apply(state, at + 1, { term: 1, type: "command", value })
    const state = entries.reduce((before, value, at) => after(before, value, at).state, hosted.init)
    expect([...hosted.piecesOf(state, 1000)]).toEqual([snapshot])
    expect(hosted.fromPieces([snapshot])).toEqual(state)
    for (const value of entries.slice(0, -1)) {
      const { request, time } = decodeEntry(value)
      expect(encodeEntry(time, request)).toBe(value)
    }
    expect(hosted.gauges.bytes.read(state)).toBe(snapshot.length)
    expect(after(state, "m1 50 open 5 ", 5).reply).toEqual({ status: "OPENED", session: 901 })
  })

  it("include these responses", () => {
    const responses = [applying((state) => [state, undefined]), applying(throwing("no"))]
      .map((server) => server.request({ type: "command", session: 2, seq: 1, first: 1, operation: "5" }))
    expect(responses).toMatchObject([{ response: "1=" }, { response: "1!no" }])
  })

  it("split sessions into small chunks, also before the group has its initial state", () => {
    const server = new Server(list)
    server.submit(5, 1)
    server.state = server.hosted.fromPieces(server.snapshot)
    expect([server.submit(5, 1), server.state.data]).toEqual([0, [5]])
    const { fromPieces, init, piecesOf } = server.hosted
    expect(fromPieces([...piecesOf(init, 3)])).toEqual(init)
  })
})

describe("the digest", () => {
  const digestAfter = (apply: (state: Numbers, n: number) => unknown): string => {
    const server = applying(apply)
    server.submit(1)
    return server.digest
  }

  it("differs for different states, results, throws and log times", () => {
    const later = applying((_, n) => [[n], 0])
    later.submit(1)
    later.state = { ...later.state, time: 31 }
    const digests = [
      digestAfter((_, n) => [[n], 0]),
      digestAfter(() => [[], 0]),
      digestAfter(() => [[], 1]),
      digestAfter(throwing("1")),
      later.digest
    ]
    expect(new Set(digests).size).toBe(digests.length)
  })

  it("ignores an error's text, a snapshot's round trip, and the initial state of a group that has not begun", () => {
    expect(digestAfter(throwing(new Error("one")))).toBe(digestAfter(throwing(new Error("other"))))
    const server = new Server(list)
    server.submit(1)
    expect(completed(server.hosted.digest!.of(server.hosted.fromPieces(server.snapshot)))).toBe(server.digest)
    const [one, other] = [[1], [2]].map((initial) => hostedMachine({ ...list, initial }))
    expect(completed(one!.digest!.of(one!.init))).toBe(completed(other!.digest!.of(other!.init)))
  })

  // A default or a transformation orders a struct's fields differently after a snapshot.
  it("ignores the order of the fields of a result", () => {
    const digestOf = (result: unknown) => digestAfter((state) => [state, result])
    expect(digestOf([{ a: 1, b: { c: 2, d: 3 } }])).toBe(digestOf([{ b: { d: 3, c: 2 }, a: 1 }]))
    expect(digestOf({ a: [1, 2] })).not.toBe(digestOf({ a: [2, 1] }))
  })

  it("ignores a result from before the upgrade, which either version may have computed", () => {
    const v2 = hostedMachine({ ...list, version: 2, oldestVersion: 1 })
    const digests = ["old", "new"].map((result) => {
      const server = applying((state) => [state, result])
      server.submit(1)
      return completed(v2.digest!.of(server.state))
    })
    expect(digests[0]).toBe(digests[1])
  })

  it("covers something else for another version or Schema, unless previous applies the entries", () => {
    const { state } = new Server(list)
    const coverage = (machine: AnyMachine): string => coverageOf(hostedDigest(machine).outlineOf(state), [])
    const others = [{ version: 2, oldestVersion: 1 }, { state: Schema.Array(Schema.Finite) }, { result: Schema.Int }]
    expect(new Set([{}, ...others].map((change) => coverage({ ...list, ...change }))).size).toBe(4)
    expect(coverage({ ...list, version: 2, state: Schema.Int, previous: list })).toBe(coverage(list))
  })
})
