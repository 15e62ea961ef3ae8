// Goal: a connection ends with its authority, and a user's at its expiry; all others stay. Method: a listener on
// loopback that replies to everything, whose certificates are renewed, and a faked wall clock.
import * as Effect from "effect/Effect"
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import * as net from "node:net"
import * as tls from "node:tls"
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest"
import { connect } from "../../../../src/client/RespConnection.ts"
import { followRenewals, RenewableCertificates } from "../../../../src/shell/transport/RenewableCertificates.ts"
import { tlsOptions } from "../../../../src/shell/transport/Tls.ts"
import { hasLostAuthority } from "../../../../src/shell/transport/trust.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { Authority } from "./Authority.ts"
import { hasOpenssl } from "./certificates.ts"

const host = "127.0.0.1"

afterEach(() => void vi.useRealTimers())

const isServed = (socket: tls.TLSSocket): Promise<boolean> =>
  new Promise((resolve) => {
    if (socket.destroyed) return resolve(false)
    socket.once("data", () => resolve(true)).once("close", () => resolve(false)).write("?")
  })

describe.skipIf(!hasOpenssl)("established connections (needs the openssl command, version 3)", () => {
  const [kept, removed] = hasOpenssl ? [new Authority("kept"), new Authority("removed")] : []
  const both = kept?.own.cert + removed?.own.cert
  const own = kept?.issue("s1")

  /** Like the HTTP port, it also serves callers without a valid certificate. */
  const listen = async (first: Certificates = { ...own, ca: both }, optionsOf = tlsOptions) => {
    const files = new RenewableCertificates(first)
    const options = { ...optionsOf(files), requestCert: true, rejectUnauthorized: false }
    const reply = (socket: tls.TLSSocket) => socket.on("error", () => {}).on("data", () => socket.write("+OK\r\n"))
    const listener = followRenewals(tls.createServer(options, reply), files, optionsOf).listen(0, host)
    onTestFinished(() => void listener.close())
    await once(listener, "listening")
    const { port } = listener.address() as net.AddressInfo
    const dial = (more: tls.ConnectionOptions): tls.TLSSocket => {
      const socket = tls.connect({ host, port, servername: "s1", ...more, ca: both }).on("error", () => {})
      onTestFinished(() => void socket.destroy())
      return socket
    }
    return { dial, files, listener, port }
  }

  const throughIntermediate = (root: Authority): Certificates => {
    const intermediate = new Authority("intermediate", 365, root)
    const files = intermediate.issue("app")
    return { ...files, cert: files.cert + intermediate.own.cert }
  }

  test("the removal of an authority closes the connections of its users and servers, and no others", async () => {
    const { dial, files } = await listen()
    const of = (root: Authority) => [root.issue("app"), root.issue("s2"), throughIntermediate(root)].map(dial)
    const [staying, leaving] = [[...of(kept), dial({})], of(removed)]
    const served = () => Promise.all([...staying, ...leaving].map(isServed))
    expect(await served()).not.toContain(false)
    await files.renew({ ...kept.issue("s1"), ca: both + new Authority("third").own.cert })
    expect(await served()).not.toContain(false)
    await files.renew(own)
    expect(await served()).toEqual([...staying.map(() => true), ...leaving.map(() => false)])
  })

  test("an authority is its key: a renewal keeps connections, and a namesake does not", async () => {
    const { dial, files } = await listen()
    const sockets = [dial(kept.issue("app")), dial(removed.issue("app"))]
    expect(await Promise.all(sockets.map(isServed))).toEqual([true, true])
    await files.renew({ ...own, ca: kept.renewed() + new Authority("removed").own.cert })
    expect(await Promise.all(sockets.map(isServed))).toEqual([true, false])
  })

  test("a chain that only lists a trusted root, or only has its intermediate in tls.ca, is lost", () => {
    const intermediate = new Authority("intermediate", 365, removed)
    const chain = [intermediate.issue("app"), intermediate.own, kept.own]
      .map(({ cert }) => new X509Certificate(cert).raw.toString("base64"))
    expect(hasLostAuthority(chain, both, kept.own.cert + intermediate.own.cert)).toBe(true)
    expect(hasLostAuthority(chain, both, removed.own.cert)).toBe(false)
  })

  test.each([["removed", false], ["kept", true]])(
    "a handshake under the %s authority spans the reload",
    async (name, stays) => {
      const { dial, files, listener, port } = await listen()
      const socket = net.connect(port, host)
      await once(listener, "connection")
      await files.renew(own)
      expect(await isServed(dial({ ...(name === "kept" ? kept : removed).issue("app"), socket }))).toBe(stays)
    }
  )

  test.each([
    ["with a certificate", true, "TLSv1.3"],
    ["with a certificate", true, "TLSv1.2"],
    ["without a certificate", false, "TLSv1.3"]
  ])(
    "a caller %s that offers its session gets a full handshake, also after a reload (%s, %s)",
    async (_, has, maxVersion) => {
      const optionsOf = (files) => ({ ...tlsOptions(files), minVersion: "TLSv1.2" })
      const { dial, files } = await listen({ ...own, ca: both }, optionsOf)
      const user = { ...has && throughIntermediate(kept), maxVersion }
      const isResumed = async (): Promise<boolean> => {
        const [session] = await once(dial(user), "session")
        const socket = dial({ ...user, session })
        expect(await isServed(socket)).toBe(true)
        return socket.isSessionReused()
      }
      expect(await isResumed()).toBe(false)
      await files.renew(own)
      expect(await isResumed()).toBe(false)
    }
  )

  test("a user's connection closes at the expiry; a server's stays", async () => {
    const { dial } = await listen()
    const [brief, server, lasting] = [["app", 1], ["s2", 1], ["app", 365]].map(([name, days]) =>
      kept.issue(name, { days })
    )
    vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] })
    const sockets = [brief, server, lasting].map(dial)
    const served = () => Promise.all(sockets.map(isServed))
    expect(await served()).toEqual([true, true, true])
    vi.advanceTimersByTime(Date.parse(new X509Certificate(brief.cert).validTo) - Date.now() - 1)
    expect(await served()).toEqual([true, true, true])
    vi.advanceTimersByTime(60_000)
    expect(await served()).toEqual([false, true, true])
  })

  test("a user's connection closes when its intermediate authority expires, also if it offered a session", async () => {
    const { dial } = await listen()
    const intermediate = new Authority("intermediate", 1, kept)
    const files = intermediate.issue("app")
    vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] })
    const user = { ...files, cert: files.cert + intermediate.own.cert }
    const [session] = await once(dial(user), "session")
    const socket = dial({ ...user, session })
    expect(await isServed(socket)).toBe(true)
    vi.advanceTimersByTime(Date.parse(new X509Certificate(intermediate.own.cert).validTo) - Date.now() - 1)
    expect(await isServed(socket)).toBe(true)
    vi.advanceTimersByTime(60_000)
    expect(await isServed(socket)).toBe(false)
  })

  test("an expired issuer that TLS did not need closes no connection", async () => {
    const intermediate = new Authority("intermediate", 365, kept)
    const { dial } = await listen({ ...own, ca: both + intermediate.own.cert })
    const files = intermediate.issue("app")
    const expired = kept.expired({ ...intermediate.own, ca: kept.own.cert })
    expect(await isServed(dial({ ...files, cert: files.cert + expired.cert }))).toBe(true)
  })

  test("a server stops forwarding to a server whose authority is removed", async () => {
    const [valid, former] = [await listen(), await listen({ ...removed.issue("s1"), ca: both })]
    const files = new RenewableCertificates({ ...kept.issue("s2"), ca: both })
    await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
      const to = ({ port }: { readonly port: number }) =>
        connect({ host, port, connectTimeout: 60_000, tls: { ...files } })
      const [staying, leaving] = [yield* to(valid), yield* to(former)]
      yield* Effect.promise(() => files.renew({ ...files, ca: kept.own.cert }))
      expect((yield* leaving.lost).reason).toContain("was removed from tls.ca")
      expect(yield* staying.command(["PING"])).toMatchObject({ text: "OK" })
    })))
  })
})
