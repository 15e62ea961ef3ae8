// `Servers.watch` over real sockets, against the RESP server with hand-driven watches and against scripted servers.
// The client's clock is virtual.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import * as net from "node:net"
import { afterEach, describe, expect, test } from "vitest"
import { until } from "../../../check/tools/support/until.ts"
import { Front } from "../../../src/client/Frontend.ts"
import * as RemoteServers from "../../../src/client/RemoteServers.ts"
import { maxOpening } from "../../../src/client/RemoteWatches.ts"
import { type RemoteWatch, Servers } from "../../../src/client/Servers.ts"
import { keepaliveMs, type ViewPart } from "../../../src/client/WatchEvents.ts"
import { defaultLimits } from "../../../src/kv/Limits.ts"
import { RespServer, type RespServerOptions } from "../../../src/shell/resp/RespServer.ts"
import type { Certificates } from "../../../src/wire/Certificates.ts"
import { layerFakes, MemoryGateway, memoryReplica } from "../shell/resp/fakes.ts"
import { FakeWatches, view } from "../shell/resp/FakeWatches.ts"
import { certificates, hasOpenssl } from "../shell/transport/certificates.ts"

const cleanUps: Array<() => unknown> = []
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
})

const build = async <A, E>(layer: Layer.Layer<A, E>) => {
  const scope = Scope.makeUnsafe()
  const close = () => Effect.runPromise(Scope.close(scope, Exit.void))
  cleanUps.push(close)
  return { close, context: await Effect.runPromise(Layer.buildWithScope(layer, scope)) }
}

const startServer = async (options: Partial<RespServerOptions> = {}, front: Partial<Front["Service"]> = {}) => {
  const [source, replica] = [new FakeWatches(), memoryReplica()]
  const { close, context } = await build(
    RespServer.layer({ listen: { host: "127.0.0.1", port: 0 }, addresses: new Map(), ...options }).pipe(
      Layer.provide(Layer.succeed(Front, { ...replica, watch: source.watch, ...front })),
      Layer.provide(layerFakes(new MemoryGateway().service, replica))
    )
  )
  const { clients, port } = Context.get(context, RespServer)
  return { source, port, stop: close, clients: () => Effect.runSync(clients) }
}

/** A server that answers the check, HELLO and the first request for its list. It sends `script` for the first watch. */
const scripted = async (script: string) => {
  const sockets: Array<net.Socket> = []
  const server = net.createServer((socket) => {
    sockets.push(socket.on("error", () => {}))
    socket.on("data", (chunk) => {
      if (chunk.includes("PING")) socket.write("+PONG\r\n*0\r\n$0\r\n\r\n")
      if (chunk.includes("HELLO")) socket.write("%0\r\n*0\r\n")
      if (chunk.includes("LOCKSTEP.WATCH\r\n$1\r\n1\r\n")) socket.write(script, "latin1")
    })
  })
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done))
  cleanUps.push(() => server.close(), () => sockets.forEach((socket) => socket.destroy()))
  return { sockets, port: (server.address() as net.AddressInfo).port }
}

const patience = 500

const startClient = async (port: number, certificates?: Certificates) => {
  const remote = RemoteServers.layer({ servers: new Map([["s1", { host: "127.0.0.1", port }]]), certificates })
  const { close, context } = await build(Layer.provideMerge(remote, TestClock.layer()))
  const servers = Context.get(context, Servers)
  const watch = (request: Partial<RemoteWatch> = {}, onPart: () => void = () => {}) => {
    const parts: Array<ViewPart> = []
    const fiber = Effect.runForkWith(context)(
      servers.watch!("s1", { prefix: "a", shard: undefined, mode: "watch", ...request }, patience, (part) => {
        parts.push(part)
        onPart()
      })
    )
    return { parts, fiber, ended: () => Effect.runPromise(Fiber.join(fiber)) }
  }
  return { servers, watch, close, pass: (ms: number) => Effect.runPromiseWith(context)(TestClock.adjust(ms)) }
}

describe("Servers.watch", () => {
  test("shares one connection, and ends only the watch that is interrupted, ended or at fault", async () => {
    const { clients, port, source } = await startServer()
    source.onOpen = ({ request, sink }) => sink.send(view([[request.prefix, "v"]]))
    const { watch } = await startClient(port)
    const [a, b, c] = [watch(), watch({ prefix: "b" }), watch({ prefix: "c", mode: "changes" })]
    const faulty = watch({}, () => expect.unreachable("a defect"))
    await expect(faulty.ended()).rejects.toThrow("a defect")
    a.fiber.interruptUnsafe()
    source.all[1]!.sink.end({ type: "notLeader", leader: null, reason: "the server stops" })
    expect(await b.ended()).toEqual({ type: "notLeader", leader: null, reason: "the server stops" })
    await until("one watch", () => source.open.length === 1)
    expect([source.open[0]!.request.lists, c.parts, clients()]).toEqual([false, [view([["c", "v"]])], 1])
  })

  test("lists once: text, a value at the size limit, and no key that is not UTF-8", async () => {
    const { port, source } = await startServer()
    const longest = "x".repeat(defaultLimits.value)
    source.onOpen = ({ sink }) => {
      sink.send({ ...view([["\xc3\xa9", longest]]), isLast: false })
      source.all[0]!.onResume = () => sink.send(view([["\xff", "1"], ["k", "\xc3\xa9"], ["\xc3\xa9", null, true]]))
    }
    const { ended, parts } = (await startClient(port)).watch({ prefix: "é", mode: "once" })
    expect((await ended()).type).toBe("replied")
    expect(source.all[0]).toMatchObject({ request: { prefix: "\xc3\xa9" }, isClosed: true })
    expect(parts[0]!.changes[0]![1] === longest).toBe(true)
    expect(parts[1]).toEqual(view([["k", "é"], ["é", null, true]]))
  })

  test("refuses half a surrogate pair, and learns the shards from a refusal", async () => {
    const { servers, watch } = await startClient((await startServer({}, { shards: 4, hashTags: true })).port)
    expect(await watch({ prefix: "\ud83d" }).ended()).toMatchObject({
      type: "refused",
      reason: expect.stringContaining("surrogate")
    })
    expect(servers.sharding!()).toBeUndefined()
    expect((await watch().ended()).type).toBe("refused")
    expect(servers.sharding!()).toEqual({ shards: 4, hashTags: true })
  })

  test.each(["server", "client"])("ends when the %s stops", async (who) => {
    const { port, source, stop } = await startServer()
    const { close, watch } = await startClient(port)
    const { ended } = watch()
    await until("the watch", () => source.open.length === 1)
    await (who === "server" ? stop() : close())
    expect((await ended()).type).toBe("unreachable")
    await until("no watch", () => source.open.length === 0)
  })

  test("takes no slot that is reserved for forwarding servers", async () => {
    const { watch } = await startClient((await startServer({ maxClients: 0, maxForwarders: 1 })).port)
    expect(await watch().ended()).toEqual({ type: "unsent", reason: "ERR max number of clients reached" })
  })

  test("times out if no first part arrives, and keeps the connection", async () => {
    const { clients, port, source } = await startServer()
    const { pass, watch } = await startClient(port)
    const { ended } = watch()
    await until("the watch", () => source.open.length === 1)
    await pass(patience)
    expect(await ended()).toEqual({
      type: "unreachable",
      reason: `no answer within ${patience} ms`,
      timeoutMs: patience
    })
    await until("no watch", () => source.open.length === 0)
    expect(clients()).toBe(1)
  })

  test("opens a bounded number of watches at once, and starts the timeout of each when it is sent", async () => {
    const { port, source } = await startServer()
    const { pass, watch } = await startClient(port)
    const watches = Array.from({ length: maxOpening + 3 }, () => watch())
    await until("the first watches", () => source.all.length >= maxOpening)
    watches.at(-1)!.fiber.interruptUnsafe()
    await pass(patience - 1)
    expect(source.all).toHaveLength(maxOpening)
    source.all[0]!.sink.send(view([]))
    await until("the turn after a first part", () => source.all.length === maxOpening + 1)
    await pass(1)
    await until("the turn after a timeout", () => source.all.length === maxOpening + 2 && source.open.length === 3)
  })

  test("ends the watches that wait for their turn when the connection is lost", async () => {
    const { port, source, stop } = await startServer()
    const { watch } = await startClient(port)
    const watches = Array.from({ length: 4 * maxOpening }, () => watch())
    await until("the first watches", () => source.all.length >= maxOpening)
    await stop()
    const answers = await Promise.all(watches.map(({ ended }) => ended()))
    expect(new Set(answers.map(({ type }) => type))).toEqual(new Set(["unreachable"]))
  })

  const keepalive = ">4\r\n$4\r\nview\r\n:1\r\n:0\r\n*0\r\n"

  test("stays open while keepalives arrive, and drops the connection of a silent server", async () => {
    const { port, sockets } = await scripted(`+OK\r\n${keepalive}`)
    const { pass, watch } = await startClient(port)
    const { ended, parts } = watch()
    for (let count = 1; count < 4; count++) {
      await until("a keepalive", () => parts.length === count)
      await pass(3 * keepaliveMs)
      sockets[0]!.write(keepalive)
    }
    await until("a keepalive", () => parts.length === 4)
    await pass(4 * keepaliveMs)
    expect(await ended()).toEqual({ type: "unreachable", reason: "silent for 3000 ms" })
    const next = watch()
    await until("a new connection", () => sockets.length === 2 && next.parts.length === 1)
  })

  test("waits beyond its timeout for a first part that is still arriving", async () => {
    const { port, sockets } = await scripted("+OK\r\n")
    const { pass, watch } = await startClient(port)
    const [first, second] = [watch(), watch({ mode: "once" })]
    await until("the connection", () => sockets.length === 1 && sockets[0]!.bytesWritten > 21)
    sockets[0]!.write(`${keepalive}>4\r\n$4\r\nview\r\n:2\r\n`)
    await until("a keepalive", () => first.parts.length === 1)
    await pass(2 * keepaliveMs)
    sockets[0]!.write(":0\r\n*0\r\n")
    expect((await second.ended()).type).toBe("replied")
  })

  test.each([
    ">0\r\n",
    keepalive.replace("view", "what"),
    keepalive.replace(":0", "+0"),
    keepalive.replace("*0", "*1\r\n$1\r\nk"),
    keepalive.replace("*0", "*2\r\n$1\r\nk\r\n:2"),
    keepalive.replace("*0", "*2\r\n:0\r\n:0"),
    ">3\r\n$3\r\nend\r\n:1\r\n:1\r\n"
  ])("drops the connection after the malformed push %j", async (push) => {
    const { ended, parts } = (await startClient((await scripted(`+OK\r\n${push}${keepalive}`)).port)).watch()
    expect([await ended(), parts]).toEqual([{ type: "unreachable", reason: "sent a malformed push" }, []])
  })

  test.skipIf(!hasOpenssl)("needs a certificate with the role read-only", async () => {
    const made = certificates(["s1", "reader/OU=read-only", "nobody"])
    const { port, source } = await startServer({ tls: made.s1, roles: true })
    source.onOpen = ({ sink }) => sink.send(view([]))
    const reader = (await startClient(port, made["reader/OU=read-only"])).watch()
    await until("the view", () => reader.parts.length === 1)
    reader.fiber.interruptUnsafe()
    await until("no watch", () => source.open.length === 0)
    const refusal = await (await startClient(port, made.nobody)).watch().ended()
    expect(refusal).toEqual({ type: "refused", reason: expect.stringMatching(/^NOPERM .* the role read-only/) })
    expect(source.all).toHaveLength(1)
  })
})
