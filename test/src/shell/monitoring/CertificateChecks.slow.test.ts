// Goal: a server knows when its certificates expire and why peers would refuse them, and a reload never makes things
// worse. Method: real certificates, and chosen times.
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as TestClock from "effect/testing/TestClock"
import { generateKeyPairSync } from "node:crypto"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { expiryProblems, inspectCertificates } from "../../../../src/shell/monitoring/CertificateChecks.ts"
import { layerProcessHealth, ProcessHealth, processProblems } from "../../../../src/shell/monitoring/ProcessHealth.ts"
import { reloadCertificates } from "../../../../src/shell/startup/CertificateReload.ts"
import { RenewableCertificates } from "../../../../src/shell/transport/RenewableCertificates.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { Authority, install } from "../transport/Authority.ts"
import { hasOpenssl } from "../transport/certificates.ts"

const day = 24 * 60 * 60 * 1000
const ed25519Key = (): string =>
  String(generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }))

test.each([
  [365, 334, []],
  [365, 335, [["warning", "the server's certificate expires within 30 days, at 1971-01-01T00:00:00Z"]]],
  [365, 365, [["warning", "the server's certificate expires within 1 day, at 1971-01-01T00:00:00Z"]]],
  [365, 365.1, [["error", "the server's certificate expired at 1971-01-01T00:00:00Z: new TLS connections fail"]]],
  [365, -1, [["error", "the server's certificate is not valid before 1970-01-01T00:00:00Z: new TLS connections fail"]]],
  [10, 7, []],
  [10, 8, [["warning", "the server's certificate expires within 2 days, at 1970-01-11T00:00:00Z"]]]
])("a certificate for %d days, on day %d", (days, now, expected) => {
  const problems = expiryProblems([{ certificate: "server", from: 0, to: days * day }], now * day)
  expect(problems.map(({ severity, text }) => [severity, text])).toEqual(expected)
})

describe.skipIf(!hasOpenssl)("real certificates (needs the openssl command, version 3)", () => {
  const root = hasOpenssl ? new Authority("root", 1000) : undefined!
  const other = hasOpenssl ? new Authority("other", 5) : undefined!
  const good = root?.issue("s1", { usage: "serverAuth,clientAuth" })
  const middle = hasOpenssl ? new Authority("middle", 500, root) : undefined!
  const rootless = middle?.issue("s1")
  const underServerOnlyAuthority = (): Certificates => {
    const files = new Authority("servers", 500, root, ["extendedKeyUsage=serverAuth"]).issue("s1")
    return { ...files, ca: good.ca, cert: files.cert + files.ca }
  }
  const directory = temporaryDirectory()

  const livesOf = (certificates: Certificates) => {
    const { defects, validities } = inspectCertificates(certificates, "s1.2")
    expect(defects).toEqual([])
    return validities.map(({ certificate, from, to }) => [certificate, Math.round((to - from) / day)])
  }

  test("the reported authority is the one in the server's chain that expires first", () => {
    expect(livesOf({ ...good, ca: other.own.cert + good.ca })).toEqual([["server", 365], ["authority", 1000]])
    const { ca: intermediate, cert, key } = new Authority("intermediate", 100, root).issue("s1")
    expect(livesOf({ ca: good.ca, cert: cert + intermediate, key })).toEqual([["server", 365], ["authority", 100]])
    expect(livesOf({ ca: intermediate + good.ca, cert, key })).toEqual([["server", 365], ["authority", 100]])
  })

  /** `next`: the new files; `undefined`: they are missing. */
  const reload = async (next: Certificates | undefined, { current = good, days = 0, hasPeers = true } = {}) => {
    const [held, log] = [new RenewableCertificates(current), [] as Array<string>]
    const paths = install(join(directory, "s1"), next ?? good)
    if (next === undefined) rmSync(paths.key)
    await TestClock.setTime(Date.now() + days * day).pipe(
      Effect.andThen(reloadCertificates(held, paths, "s1", hasPeers)),
      Effect.provide([TestClock.layer(), Logger.layer([Logger.make(({ message }) => log.push(String(message)))])]),
      Effect.runPromise
    )
    return { held: { ca: held.ca, cert: held.cert, key: held.key }, log }
  }

  test.each<[string, () => Certificates | undefined, string]>([
    ["a missing file", () => undefined, "ENOENT"],
    ["an empty certificate", () => ({ ...good, cert: "" }), "TLS files"],
    ["a half-written certificate", () => ({ ...good, cert: good.cert.slice(0, 200) }), "TLS files"],
    ["an empty key", () => ({ ...good, key: "" }), "the key does not match"],
    ["a key of another algorithm", () => ({ ...good, key: ed25519Key() }), "the key does not match"],
    ["an empty authority", () => ({ ...good, ca: "" }), "TLS files"],
    ["another certificate's key", () => ({ ...good, key: root.own.key }), "key values mismatch"],
    ["another server's certificate", () => root.issue("s2"), "does not name s1"],
    [
      "a certificate of an unknown authority",
      () => ({ ...other.issue("s1"), ca: good.ca }),
      "not signed by an authority"
    ],
    [
      "a certificate without clientAuth",
      () => root.issue("s1", { usage: "serverAuth" }),
      "lacks the extended key usage clientAuth"
    ],
    [
      "a certificate without serverAuth",
      () => root.issue("s1", { usage: "clientAuth" }),
      "lacks the extended key usage serverAuth"
    ],
    ["a wrong name without a subject", () => root.issue("", { alternative: "host" }), "does not name s1: DNS:host"],
    ["an intermediate without its root", () => rootless, "tls.ca must contain the root"],
    ["an intermediate beside another root", () => ({ ...rootless, ca: other.own.cert + rootless.ca }), "the root"],
    ["an intermediate without clientAuth", underServerOnlyAuthority, "INVALID_PURPOSE"],
    ["an expired certificate", () => root.issue("s1", { days: 1 }), "the server's certificate expired"],
    ["an expired authority", () => other.issue("s1"), "the authority's certificate expired"]
  ])("a reload refuses %s, in one line", async (_, next, cause) => {
    expect(await reload(next(), { days: 6 })).toEqual({
      held: good,
      log: [expect.stringMatching(`^the old certificates stay in use.*${cause}.*$`)]
    })
  })

  const reloaded = expect.stringContaining("the certificates were reloaded")
  const warned = expect.stringContaining("the new certificates are in use, but fail a trial handshake")

  test("a reload accepts a defect that the old certificate has too", async () => {
    const [current, next] = [root.issue("s1", { usage: "serverAuth" }), root.issue("s1", { usage: "serverAuth" })]
    expect(await reload(next, { current })).toEqual({
      held: next,
      log: [reloaded, warned]
    })
  })

  test.each<[string, () => ReadonlyArray<Certificates>]>([
    ["each step of replacing the authority", () => {
      const [next, ca] = [other.issue("s1"), good.ca + other.own.cert]
      return [good, { ...good, ca }, { ...next, ca }, next]
    }],
    ["a new authority in one step", () => [good, other.issue("s1")]],
    ["an intermediate in tls.ca", () => [good, { ...rootless, ca: rootless.ca + good.ca }]],
    ["an intermediate in tls.cert", () => [good, { ...rootless, ca: good.ca, cert: rootless.cert + rootless.ca }]],
    ["a certificate without a subject", () => [good, root.issue("", { alternative: "s1" })]],
    ["the correction of a name", () => [root.issue("", { alternative: "host" }), good]],
    ["a renewal after the expiry", () => [root.expired(good), good]]
  ])("a reload accepts %s, without a warning", async (_, make) => {
    const steps = make()
    for (const [n, next] of steps.slice(1).entries()) {
      expect(await reload(next, { current: steps[n] })).toEqual({ held: next, log: [reloaded] })
    }
  })

  const serverOnly = (authority = root): Certificates => authority.issue("s1", { usage: "serverAuth" })
  const trustingOnlyClients = (): Certificates => ({ ...root.issue("s1"), ca: other.own.cert })

  test.each<[string, () => readonly [Certificates, Certificates]]>([
    ["a tls.ca with only the clients' authority", () => [trustingOnlyClients(), trustingOnlyClients()]],
    ["a renewal without clientAuth after the expiry", () => [root.expired(serverOnly()), serverOnly()]],
    ["an intermediate without clientAuth", () => [good, underServerOnlyAuthority()]],
    ["an intermediate beside the clients' root", () => [good, { ...rootless, ca: other.own.cert + rootless.ca }]],
    ["a missing root after the expiry", () => [root.expired(good), rootless]]
  ])("a single server accepts %s, with a warning", async (_, make) => {
    const [current, next] = make()
    expect(await reload(next, { current, hasPeers: false })).toEqual({ held: next, log: [reloaded, warned] })
  })

  test("a single server without clientAuth keeps its files if the new ones lack their root", async () => {
    const current = serverOnly()
    expect((await reload(serverOnly(middle), { current, hasPeers: false })).held).toEqual(current)
  })

  test("the health check reports a failed handshake from the start, and follows each renewal", async () => {
    const held = new RenewableCertificates(rootless)
    const texts = Effect.map(
      Effect.flatten(ProcessHealth),
      (figures) => processProblems(figures).map(({ text }) => text)
    )
    await Effect.gen(function*() {
      expect(yield* texts).toEqual([expect.stringMatching("fail a trial handshake.*must contain the root")])
      held.renew(good)
      expect(yield* texts).toEqual([])
      held.renew(root.expired(good))
      expect(yield* texts).toEqual([expect.stringContaining("expired at")])
    }).pipe(Effect.provide(layerProcessHealth(held, "s1")), Effect.provide(Logger.layer([])), Effect.runPromise)
  })
})
