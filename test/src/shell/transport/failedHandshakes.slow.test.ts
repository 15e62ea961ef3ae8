// Goal: each kind of failed TLS handshake is logged, and the log cannot be flooded. Method: a listener on loopback.
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { once } from "node:events"
import * as net from "node:net"
import * as tls from "node:tls"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { failedHandshakes } from "../../../../src/shell/transport/failedHandshakes.ts"
import { tlsOptions } from "../../../../src/shell/transport/Tls.ts"
import { certificates, hasOpenssl } from "./certificates.ts"

const logOf = (listener: net.Server): ReadonlyArray<string> => {
  const lines: Array<string> = []
  const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
  Effect.runSync(Effect.provide(failedHandshakes("s1"), logger))(listener)
  return lines
}

describe.skipIf(!hasOpenssl)("a failed handshake (needs the openssl command, version 3)", () => {
  const ours = hasOpenssl ? certificates(["s1"]).s1 : undefined!
  const other = hasOpenssl ? certificates(["s1"]).s1 : undefined!
  type Caller = (to: { host: string; port: number; servername: string }) => net.Socket

  test.each<[string, Caller, ReadonlyArray<string>]>([
    ["a port probe", (to) => net.connect(to).end(), []],
    ["a silent caller", (to) => net.connect(to), []],
    ["plain text", (to) => net.connect(to).end("PING PING\r\n"), ["wrong version number"]],
    ["no certificate", (to) => tls.connect({ ...to, ca: ours.ca }), ["peer did not return a certificate"]],
    ["another authority", (to) => tls.connect({ ...to, ...other, ca: ours.ca }), ["certificate: "]],
    ["a caller that distrusts the server", (to) => tls.connect({ ...to, ...ours, ca: other.ca }), [""]]
  ])("%s", async (_, call, reasons) => {
    const listener = tls.createServer({ ...tlsOptions(ours), requestCert: true, handshakeTimeout: 3000 })
    onTestFinished(() => void listener.close())
    const lines = logOf(listener)
    await once(listener.listen(0, "127.0.0.1"), "listening")
    const { port } = listener.address() as net.AddressInfo
    call({ host: "127.0.0.1", port, servername: "s1" }).on("error", () => {}).resume()
    const [, socket] = await once(listener, "tlsClientError")
    expect(socket.destroyed).toBe(true)
    expect(lines).toEqual(reasons.map((text) => expect.stringContaining(`a connection from 127.0.0.1: ${text}`)))
  })
})

test("a listener logs a line once a minute, and at most ten different ones", () => {
  vi.useFakeTimers({ toFake: ["Date"] })
  onTestFinished(() => void vi.useRealTimers())
  const listener = new net.Server()
  const lines = logOf(listener)
  const socket = { bytesRead: 1, destroy: (): void => {} }
  for (const minutes of [1, 2]) {
    for (let n = 0; n < 100; n++) listener.emit("tlsClientError", new Error(`reason ${n >> 1}`), socket)
    expect([lines.length, new Set(lines).size]).toEqual([10 * minutes, 10])
    vi.advanceTimersByTime(60_000)
  }
})
