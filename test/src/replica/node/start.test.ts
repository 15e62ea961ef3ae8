// Goal: both interfaces start, serve and release a real server. Method: single servers in temporary directories.
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as Tracer from "effect/Tracer"
import { execFile } from "node:child_process"
import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import { expect, it } from "vitest"
import { layer, start, StartError, Stopped } from "../../../../entries/replica.ts"
import type { EffectNode } from "../../../../entries/replica.ts"
import { closingOnFailure } from "../../../../src/replica/node/closingOnFailure.ts"
import { promised } from "../../../../src/replica/node/promised.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { adder } from "./virtualNodes.ts"

const root = temporaryDirectory()
const options = (name: string) => ({ data: join(root, name), timeout: "10 minutes" as const })

it("a node serves until it is closed, and a later one finds its state", async () => {
  const node = await start(adder, options("promises"))
  const states = node.states()[Symbol.asyncIterator]()
  expect((await states.next()).value).toMatchObject({ state: 0 })
  expect(await node.submit(2)).toBe(2)
  expect((await states.next()).value).toMatchObject({ state: 2 })
  for await (const leadership of node.leadership()) {
    expect(leadership).toMatchObject({ isLeader: true, leader: node.id })
    break
  }
  const error = new Error("a bad query")
  await expect(node.read(() => {
    throw error
  })).rejects.toBe(error)
  const [next, stopped] = [states.next(), node.stopped()]
  await Promise.all([node.close(), node.close(), stopped])
  expect((await next).done).toBe(true)
  await expect(node.submit(1)).rejects.toBeInstanceOf(Stopped)
  await expect(node.read((sum) => sum)).rejects.toBeInstanceOf(Stopped)
  await using later = await start(adder, options("promises"))
  expect(await later.read((sum) => sum)).toBe(2)
})

it("an abort signal ends a call, and the error tells whether a command was in flight", async () => {
  await using node = await start(adder, options("signal"))
  const controller = new AbortController()
  const { signal } = controller
  const calls = Promise.allSettled([node.submit(1, { signal }), node.read((sum) => sum, { signal })])
  controller.abort()
  expect(await calls).toMatchObject([{ reason: { _tag: "OutcomeUnknown" } }, { reason: { _tag: "Unavailable" } }])
  await expect(node.submit(1, { signal })).rejects.toMatchObject({ _tag: "Unavailable" })
})

it.each([{ timeout: 0 }, { timeout: Number.NaN }, { timeout: Infinity }, { timeout: "soon" }, { logLevel: "loud" }])(
  "start refuses the option %o",
  async (option) => {
    const error = await start(adder, { ...options("invalid"), ...option as object }).catch((thrown) => thrown)
    expect(error).toBeInstanceOf(StartError)
    expect(error.message).toContain(`${Object.keys(option)[0]}: expected`)
  }
)

it("start refuses tls without roles, names both choices, and writes nothing", async () => {
  const pem = join(root, "any.pem")
  writeFileSync(pem, "")
  const cluster = { cluster: "c", servers: { s1: { peers: "127.0.0.1:1" } }, tls: { ca: pem, cert: pem, key: pem } }
  await expect(start(adder, { ...options("roles"), cluster })).rejects.toMatchObject({
    _tag: "StartError",
    message: expect.stringMatching(/^cluster: tls.roles is required: with true, .*; with false, /)
  })
  expect(existsSync(options("roles").data)).toBe(false)
})

it.each([
  [{ drainTimeout: -1 }, "drainTimeout: expected"],
  [{ drainTimeout: Infinity }, "drainTimeout: expected"],
  [{ cluster: null }, "cluster: expected"],
  [
    { id: "s1", cluster: { cluster: "c", servers: { s1: { peers: "127.0.0.1:1" }, s2: { peers: "127.0.0.1:1" } } } },
    "cluster: servers.s2.peers: 127.0.0.1:1 is already used by servers.s1.peers"
  ],
  [{ cluster: { cluster: "c", servers: { s1: { peers: "none" } } } }, "cluster: servers.s1.peers: expected HOST:PORT"]
])("start explains what is wrong with %j", async (option, message) => {
  await expect(start(adder, { ...options("invalid"), ...option as object })).rejects.toThrow(message)
})

it("close completes the calls in flight, and refuses later ones", async () => {
  const node = await start(adder, { ...options("drain"), drainTimeout: "10 minutes" })
  await expect(node.removeMember("s2")).rejects.toThrow("without the option cluster")
  expect(await Promise.allSettled([node.submit(1), node.close(), node.submit(1)]))
    .toMatchObject([{ value: 1 }, { status: "fulfilled" }, { reason: { _tag: "Stopped" } }])
})

it("the layer provides a node whose calls have spans", async () => {
  class Adder extends Context.Service<Adder, EffectNode<number, number | string, number>>()("test/Adder") {}
  const spans: Array<string> = []
  const tracer = Tracer.make({
    span: (span) => {
      spans.push(span.name)
      return new Tracer.NativeSpan(span)
    }
  })
  const sum = await Adder.use((node) => Effect.andThen(node.submit(3), node.read((state) => state))).pipe(
    Effect.provide(layer(Adder, adder, options("layer"))),
    Effect.provideService(Logger.CurrentLoggers, new Set()),
    Effect.withTracer(tracer),
    Effect.runPromise
  )
  expect(sum).toBe(3)
  expect(spans).toEqual(expect.arrayContaining(["lockstep.submit", "lockstep.read"]))
})

it("a failed server logs one line, and is released without a call of close", async () => {
  const failure = Deferred.makeUnsafe<void, Stopped>()
  const released = Promise.withResolvers<void>()
  const lines: Array<string> = []
  const server = Effect.acquireRelease(
    Effect.succeed({ id: "s1", stopped: Deferred.await(failure) } as EffectNode<number, number, number>),
    () => Effect.sync(released.resolve)
  )
  const logger = Logger.make(({ logLevel, message }) => void lines.push(`${logLevel} ${message}`))
  const node = await promised(closingOnFailure(server)).pipe(
    Effect.provideService(Logger.CurrentLoggers, new Set([logger])),
    Effect.runPromise
  )
  const stopped = new Stopped({ reason: "s1 has stopped: no space", cause: new Error("no space") })
  Deferred.doneUnsafe(failure, Effect.fail(stopped))
  await released.promise
  await expect(node.stopped()).rejects.toBe(stopped)
  expect(lines).toEqual(["Error s1 has stopped: no space"])
})

it(
  "a process exits after close, although calls and streams were pending, and has printed nothing else",
  long,
  async () => {
    const program = `
    import * as Schema from "effect/Schema"
    import { defineMachine, start } from "./entries/replica.ts"
    const sum = { name: "sum", version: 1, state: Schema.Number, command: Schema.Number, initial: 0 }
    const machine = defineMachine({ ...sum, apply: (state, n) => [state + n, state + n] })
    const node = await start(machine, { data: process.argv[1], timeout: "10 hours" })
    console.log(await node.submit(1), await node.read((state) => state))
    const pending = [node.submit(1), node.read(() => 0), Array.fromAsync(node.states()), Array.fromAsync(node.leadership())]
    await Promise.allSettled([...pending, node.close()])`
    const run = promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, join(root, "exit")], {
      cwd: join(import.meta.dirname, "../../../..")
    })
    expect(await run).toEqual({ stdout: "1 1\n", stderr: "" })
  }
)
