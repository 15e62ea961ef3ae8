// Goal: a machine's server uses TLS, and follows its certificate files without a signal.
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import { copyFileSync, writeFileSync } from "node:fs"
import { connect } from "node:tls"
import { expect, onTestFinished, test } from "vitest"
import { openServer } from "../../../../src/replica/server/openServer.ts"
import { renewalIntervalMs } from "../../../../src/replica/server/renewal.ts"
import { addressOf } from "../../../../src/wire/Address.ts"
import { HowToCertificates } from "../../shell/wholeServer/howToCertificates.ts"
import { counter, Site } from "./Site.ts"

/** The real clock, except that the wait between two reads of the files is short. */
const hurried = (clock: Clock.Clock): Clock.Clock =>
  Object.assign(Object.create(clock), {
    sleep: (time: Duration.Duration) =>
      clock.sleep(Duration.toMillis(time) === renewalIntervalMs ? Duration.millis(20) : time)
  })

test("unusable certificate files are reported, and renewed ones are served", { timeout: 300_000 }, async () => {
  const site = await Site.make()
  const [old, renewed] = [new HowToCertificates(), new HowToCertificates()]
  onTestFinished(() => [old, renewed].forEach((certificates) => certificates.remove()))
  const paths = old.pathsOf("s1")
  const cluster = site.file("one.json", ["s1"], { tls: { ...paths, roles: false } })
  const [first, second] = [old, renewed].map((one) => new X509Certificate(one.of("s1").cert).fingerprint256)
  const presented = async ({ ca, cert, key } = old.of("s2")): Promise<string> => {
    const socket = connect({ ...addressOf(site.address("s1", "peers"))!, ca, cert, key, servername: "s1" })
    await once(socket, "secureConnect")
    const { fingerprint256 } = socket.getPeerCertificate()
    socket.destroy()
    return fingerprint256
  }
  const lines: Array<string> = []
  const logged = (text: string) => expect.poll(() => lines.join("\n"), { timeout: 100_000 }).toContain(text)
  const renew = async (): Promise<void> => {
    writeFileSync(paths.key, "no key")
    await logged("the old certificates stay in use")
    expect(await presented()).toBe(first)
    for (const name of ["ca", "cert", "key"] as const) copyFileSync(renewed.pathsOf("s1")[name], paths[name])
    await logged("the certificates were reloaded")
    expect(await presented(renewed.of("s2"))).toBe(second)
  }
  await Effect.andThen(openServer(counter, { cluster, data: site.path("s1") }), Effect.promise(renew)).pipe(
    Effect.scoped,
    Effect.provideService(Clock.Clock, hurried(Effect.runSync(Clock.Clock))),
    Effect.provide(Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])),
    Effect.runPromise
  )
})
