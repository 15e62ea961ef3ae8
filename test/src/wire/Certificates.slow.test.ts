// Goal: no certificate of a peer causes an exception, and a refused client names its own expired certificate.
import * as Effect from "effect/Effect"
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import { createServer } from "node:https"
import { Socket } from "node:net"
import type { AddressInfo } from "node:net"
import { TLSSocket } from "node:tls"
import { describe, expect, onTestFinished, test } from "vitest"
import { bodyOf, reasonIn, send } from "../../../cli/admin/adminHttp.ts"
import { connect } from "../../../src/client/RespConnection.ts"
import type { ClusterFile } from "../../../src/shell/ClusterFile.ts"
import { isServer, roleOf } from "../../../src/wire/Authorization.ts"
import { otherThan, otherThanServer } from "../../../src/wire/Certificates.ts"
import type { Certificates } from "../../../src/wire/Certificates.ts"
import { Authority } from "../shell/transport/Authority.ts"
import { hasOpenssl } from "../shell/transport/certificates.ts"

const socketWith = (getPeerCertificate: () => unknown): TLSSocket =>
  Object.assign(new TLSSocket(new Socket()), { authorized: true, getPeerCertificate })

test.each([undefined, new Uint8Array(3)])("the unreadable certificate %j is no server's", (raw) => {
  expect(otherThan("s1", raw)).toContain("does not name s1")
})

test.each([null, {}, { subject: {}, subjectaltname: null }])("the certificate %j has no role", (certificate) => {
  expect(roleOf(socketWith(() => certificate))).toBe("none")
})

test("an error while reading a peer's certificate closes the connection", () => {
  const socket = socketWith(() => {
    throw new Error("unreadable")
  })
  expect([roleOf(socket), socket.destroyed]).toEqual(["none", true])
})

describe.skipIf(!hasOpenssl)("a certificate that names s3 (needs the openssl command, version 3)", () => {
  const refusal = expect.stringContaining("has OU=read-only, so it is no server's")

  test.each([
    ["s3", undefined, "read-write", undefined],
    ["s3/OU=read-write", undefined, "read-write", undefined],
    ["s3/OU=read-only", undefined, "read-only", refusal],
    ["s3+OU=read-only", undefined, "read-only", refusal],
    ["s3/OU=sales/OU=read-only", undefined, "read-only", refusal],
    ["exporter/OU=read-only", "s3", "read-only", refusal]
  ])("CN=%s with the alternative name %s is %s", (name, alternative, role, reason) => {
    const certificate = new X509Certificate(new Authority("root").issue(name, { alternative }).cert).toLegacyObject()
    const socket = socketWith(() => certificate)
    expect([roleOf(socket), isServer(socket)]).toEqual([role, reason === undefined])
    expect([otherThan("s3", certificate.raw), otherThanServer(certificate)]).toEqual([reason, reason])
  })
})

describe.skipIf(!hasOpenssl)("a refused client (needs the openssl command, version 3)", () => {
  const root = hasOpenssl ? new Authority("root") : undefined!
  const expired = root?.expired(root.issue("app"))
  const cause = "the client's certificate (CN=app) expired at 2021-01-01T00:00:00Z"

  const listen = async (rejectUnauthorized: boolean) => {
    const options = { ...root.issue("s1"), requestCert: true, rejectUnauthorized }
    const server = createServer(options, (_, response) => response.writeHead(403).end()).listen(0, "127.0.0.1")
    onTestFinished(() => void server.close())
    await once(server, "listening")
    return { server, address: { host: "127.0.0.1", port: (server.address() as AddressInfo).port } }
  }

  test("the library names the expiry only if a server has refused an expired certificate", async () => {
    const { address, server } = await listen(true)
    const reasonWith = (tls: Certificates): Promise<string> =>
      connect({ ...address, connectTimeout: 60_000, tls }).pipe(
        Effect.flatMap((connection) => connection.command(["PING"])),
        Effect.flip,
        Effect.map(({ reason }) => reason),
        Effect.scoped,
        Effect.runPromise
      )
    expect(await reasonWith(expired)).toContain(cause)
    expect(await reasonWith({ ...new Authority("other").issue("app"), ca: expired.ca })).not.toContain("expired")
    await once(server.close(), "close")
    expect(await reasonWith(expired)).toBe("connection refused")
  })

  test("`admin` names the expiry as the cause of status 403", async () => {
    const { address } = await listen(false)
    const file = { cluster: "test", roles: true, certificates: expired } as ClusterFile
    const sent = send(file, address, { method: "GET", path: "/status" }, new AbortController().signal)
    expect(reasonIn(403, await bodyOf(file, await sent))).toContain(cause)
  })
})
