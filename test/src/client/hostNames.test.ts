// Goal: a lost DNS query delays a client only by the connection timeout, and an error names what has failed.
// Method: a mock of the lookup, which resolves each name to the loopback when the test says so.
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { once } from "node:events"
import * as net from "node:net"
import { afterEach, expect, onTestFinished, test, vi } from "vitest"
import { freePorts } from "../../../check/tools/support/freePorts.ts"
import { layer } from "../../../src/client/RemoteServers.ts"
import { connect } from "../../../src/client/RespConnection.ts"
import { link } from "../../../src/client/ServerConnection.ts"
import { Servers } from "../../../src/client/Servers.ts"
import { mockLookup, twoAddresses } from "../../support/mockLookup.ts"

const host = "server.test"

afterEach(() => void vi.useRealTimers())

const listening = async (): Promise<number> => {
  // The only commands are those that check a connection.
  const serve = (socket: net.Socket) => socket.on("error", () => {}).on("data", () => socket.write("*0\r\n$0\r\n\r\n"))
  const server = net.createServer(serve).listen(0, "127.0.0.1")
  onTestFinished(() => void server.close())
  await once(server, "listening")
  return (server.address() as net.AddressInfo).port
}

const outcomeOf = (options: Parameters<typeof connect>[0]): Promise<string> =>
  Effect.runPromise(
    Effect.match(Effect.scoped(connect(options)), { onFailure: ({ reason }) => reason, onSuccess: () => "connected" })
  )

test("the connection timeout names a pending lookup", async () => {
  const port = await listening()
  mockLookup()
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const outcome = outcomeOf({ host, port, connectTimeout: 1000 })
  expect(vi.getTimerCount()).toBe(1)
  vi.advanceTimersByTime(1000)
  expect(await outcome).toBe(`the DNS lookup of ${host} has not finished within 1000 ms`)
})

test("the connection timeout does not blame a lookup that has finished", async () => {
  const port = await listening()
  const { answer } = mockLookup()
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const outcome = outcomeOf({ host, port, connectTimeout: 1000 })
  answer(["127.0.0.1"])
  vi.advanceTimersByTime(1000)
  expect(await outcome).toBe("no connection within 1000 ms")
})

test.for(["ask", "look", "watch"] as const)("%s names a lookup that outlasts its timeout", async (method) => {
  const { started } = mockLookup()
  const servers = new Map([["s1", { host, port: await listening() }]])
  const answer = await Servers.use(({ ask, look, watch }) => {
    const attempt: Effect.Effect<unknown> = {
      ask: () => ask("s1", { type: "open", timeout: 1000 }, 1),
      look: () => look!("s1", ["k"], "linearizable", 1),
      watch: () => watch!("s1", { prefix: "", mode: "once" }, 1, () => {})
    }[method]()
    // The first attempt only starts the lookup, and may time out before that.
    return attempt.pipe(Effect.andThen(Effect.promise(() => started)), Effect.andThen(attempt))
  }).pipe(Effect.provide(layer({ servers })), Effect.runPromise)
  expect(answer).toEqual({ type: "unsent", reason: expect.stringContaining(`DNS lookup of ${host} has not finished`) })
})

test("after a lost query, the next attempt starts a new lookup and connects", async () => {
  const { answer, lose, started } = mockLookup()
  const time = { ms: 0 }
  const clock = { monotonicTimeNanosUnsafe: () => BigInt(time.ms * 1e6) } as Clock.Clock
  const scope = Scope.makeUnsafe()
  onTestFinished(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const linked = link({ address: { host, port: await listening() } }, scope, clock)
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const failed = Effect.runPromise(Effect.flip(linked.connection))
  await started
  lose()
  expect(vi.getTimerCount()).toBe(1)
  vi.advanceTimersByTime(1000)
  await failed
  vi.useRealTimers()
  await expect.poll(() => linked.pendingLookup).toBeUndefined()
  expect(linked.fails).toBe(true)
  time.ms = 2000
  answer(["127.0.0.1"])
  await Effect.runPromise(linked.connection)
  expect(linked.fails).toBe(false)
})

test("a name whose addresses fail differently gets the reason of each", async () => {
  const [port] = await freePorts(1)
  const { answer } = mockLookup()
  // The first address fails as on a machine without a route to it.
  const blockList = new net.BlockList()
  vi.spyOn(blockList, "check").mockImplementation((_, family) => family === "ipv6")
  const dial = vi.spyOn(net.Socket.prototype, "connect")
  onTestFinished(() => dial.mockRestore())
  const outcome = outcomeOf({ host, port: port!, connectTimeout: 600_000 })
  Object.defineProperty(dial.mock.contexts[0], "blockList", { value: blockList })
  answer(twoAddresses)
  expect(await outcome).toMatch(new RegExp(`blocked.*; connect ECONNREFUSED 127.0.0.1:${port}$`))
})
