// Goal: only who holds a certificate of the cluster's authority in its own name speaks, and is spoken to, as a server.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as tls from "node:tls"
import { afterEach, describe, expect, test } from "vitest"
import { layerTcp, type TcpOptions } from "../../../../src/shell/transport/Tcp.ts"
import { RenewableCertificates } from "../../../../src/shell/transport/RenewableCertificates.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { Authority } from "./Authority.ts"
import { certificates, hasOpenssl } from "./certificates.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { optionsFor, Raw, type Running, start, vote } from "./transports.ts"
import { layerTrusting } from "./layerTrusting.ts"

const running: Array<Running> = []
afterEach(async () => {
  for (const one of running.splice(0)) await one.close()
})

/** Two servers with these files. */
const two = async (first: Certificates | undefined, second: Certificates | undefined) => {
  const [o1, o2] = optionsFor(await freePorts(2)) as readonly [TcpOptions, TcpOptions]
  const startWith = (options: TcpOptions, files: Certificates | undefined) =>
    start(files === undefined ? options : { ...options, tls: files })
  const both = [await startWith(o1, first), await startWith(o2, second)] as const
  running.push(...both)
  return both
}

const warnings = (one: Running, part = "") => one.log.filter((line) => line.startsWith("Warn") && line.includes(part))

describe.skipIf(!hasOpenssl)("mutual TLS (needs the openssl command, version 3)", () => {
  const ours = hasOpenssl ? certificates(["s1", "s2", "s3", "DNS:s2", "s2,DNS:two.example", "DNS:*", "reader"]) : undefined!
  const others = hasOpenssl ? certificates(["s2"]) : undefined!

  test.each(["s2", "DNS:s2", "s2,DNS:two.example"] as const)("lets in who has a certificate for %s", async (name) => {
    const [s1, s2] = await two(ours.s1, ours[name])
    s1.send(vote("s1", "s2", 1))
    s2.send(vote("s2", "s1", 1))
    await until("both messages", () => s1.received.length === 1 && s2.received.length === 1)
  })

  test("lets in the second disk of s2 with the certificate of s2", async () => {
    const [o1, o2] = optionsFor(await freePorts(2)) as readonly [TcpOptions, TcpOptions]
    const s1 = await start({ ...o1, tls: ours.s1 })
    const s2 = await start({ ...o2, id: "s2.2", tls: ours.s2 })
    running.push(s1, s2)
    await s1.goBy(5, [["s1", "s2.2"]])
    s1.send(vote("s1", "s2.2", 1))
    s2.send(vote("s2.2", "s1", 1))
    await until("both messages", () => s1.received.length === 1 && s2.received.length === 1)
  })

  /** Neither gets a word of the other, and what each says of it is said once; `said`: of that, what the first one must say. */
  const apart = async (second: Certificates | undefined, ...said: ReadonlyArray<string>) => {
    const [s1, s2] = await two(ours.s1, second)
    s1.send(vote("s1", "s2", 1))
    s2.send(vote("s2", "s1", 1))
    await until("each has said why", () => said.every((part) => warnings(s1, part).length > 0) && warnings(s2, "s2 has no connection to s1").length > 0)
    await new Promise((resolve) => setTimeout(resolve, 700))
    expect([s1.received, s2.received]).toEqual([[], []])
    for (const { log } of [s1, s2]) expect(log.length).toBe(new Set(log).size)
    return [s1, s2] as const
  }

  test("not a read-only user who has a server's name", async () => {
    const root = new Authority("root")
    const [s1] = await two(root.issue("s1"), root.issue("s2/OU=read-only"))
    await until("both refusals", () => ["has no connection", "refused a connection"].every((part) => warnings(s1, part).some((line) => line.includes("OU=read-only"))))
    await until("the reason in the counts", () => s1.counts("s2").out.failure?.includes("OU=read-only"))
  })

  test("closes both connections with a peer whose authority is removed", async () => {
    const [kept, removed] = [new Authority("kept"), new Authority("removed")]
    const [own, ca] = [kept.issue("s1"), kept.own.cert + removed.own.cert]
    const files = new RenewableCertificates({ ...own, ca })
    const [s1, s2] = await two(files, { ...removed.issue("s2"), ca })
    const connected = () => [s1.counts("s2").out.connected, s2.counts("s1").out.connected]
    await until("both connections", () => !connected().includes(false))
    expect(s1.counts("s2").out.failure).toBeUndefined()
    await files.renew(own)
    await until("their end", () => !connected().includes(true))
    expect(warnings(s1, "lost its connection")).toEqual([expect.stringContaining("was removed from tls.ca")])
  })

  test("not who has one of another authority", async () => {
    const [s1, s2] = await apart({ ...others.s2, ca: ours.s1.ca }, "s1 has no connection to s2", "s1 refused a connection")
    expect(warnings(s1, "s1 has no connection to s2")).toHaveLength(1)
    expect(warnings(s1, "s1 refused a connection")).toEqual([expect.stringContaining("certificate: UNABLE_TO_VERIFY")])
    expect(warnings(s2, "s2 has no connection to s1")).toHaveLength(1)
  })

  test.each(["s3", "DNS:*"] as const)("not who has one for %s", async (name) => {
    const [s1] = await apart(ours[name], "s1 has no connection to s2", `s1 refused a connection from "s2"`)
    const once = [expect.stringContaining("the certificate does not name s2")]
    expect(warnings(s1, "s1 has no connection to s2")).toEqual(once)
    expect(warnings(s1, `s1 refused a connection from "s2"`)).toEqual(once)
  })

  test("a peer without a subject and with a wrong name is refused in both directions", async () => {
    const root = new Authority("root")
    const [s1] = await two(root.issue("", { alternative: "s1" }), root.issue("", { alternative: "two.example" }))
    await until("both refusals", () => warnings(s1, "does not name s2: DNS:two.example").length === 2)
    expect(s1.received).toEqual([])
  })

  test("a user's certificate is refused on the peers' port under the user's own name, too", async () => {
    const [o1, o2] = optionsFor(await freePorts(2)) as readonly [TcpOptions, TcpOptions]
    const s1 = await start({ ...o1, tls: ours.s1 })
    const user = await start({ ...o2, id: "reader", tls: ours.reader })
    running.push(s1, user)
    // A caller with a later configuration need not be a known member.
    await user.goBy(5, [["s1", "reader"]])
    await until("a refusal", () => warnings(s1, "a user's certificate").length > 0)
    expect(s1.received).toEqual([])
  })

  test("not who has none: without TLS", async () => {
    const [s1, s2] = await apart(undefined, "s1 refused a connection from 127.0.0.1")
    expect(warnings(s1, "s1 refused a connection from 127.0.0.1")).toHaveLength(1)
    expect(warnings(s2, "s2 has no connection to s1")).toHaveLength(1)
  })

  test("not who has none: with TLS", async () => {
    const [s1] = await two(ours.s1, ours.s2)
    const one = tls.connect({ host: "127.0.0.1", port: s1.port, ca: ours.s1.ca, servername: "s1" })
    let closed = false
    one.on("error", () => {}).on("close", () => {
      closed = true
    })
    await until("its end", () => closed)
    const line = "s1 refused a connection from 127.0.0.1: peer did not return a certificate"
    await until("a line", () => warnings(s1, line).length === 1)
  })

  test.each<[string, Partial<Certificates>]>([
    ["an authority that isn't one", { ca: "authority" }],
    ["a key that isn't the certificate's", { key: others?.s2.key }]
  ])("no start with %s", async (_, files) => {
    const [options] = optionsFor(await freePorts(2)) as readonly [TcpOptions]
    const start = Effect.scoped(Layer.build(Layer.provide(layerTcp({ ...options, tls: { ...ours.s1, ...files } }), layerTrusting)))
    expect(await Effect.runPromise(Effect.flip(start))).toMatchObject({ _tag: "TransportError", kind: "certificate" })
  })

  test("a close doesn't wait for who has yet to say something", async () => {
    const [s1] = await two(ours.s1, ours.s2)
    const one = new Raw(s1.port)
    await until("a connection", () => !one.socket.connecting)
    await s1.close()
    expect(warnings(s1, "no handshake")).toEqual([])
    one.socket.destroy()
  })
})
