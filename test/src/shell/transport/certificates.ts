/** Certificates for tests, made by the `openssl` command. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { execFileSync, spawnSync } from "../../../../check/tools/support/childProcess.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

/** Its `req` can sign since version 3. */
export const hasOpenssl = /^OpenSSL [3-9]/.test(spawnSync("openssl", ["version"], { encoding: "utf8" }).stdout ?? "")

/** One authority, and what it gives to each of these names: as subject, as an alternative (`DNS:s1`), or both (`s1,DNS:host`). */
export const certificates = <Name extends string>(names: ReadonlyArray<Name>): Readonly<Record<Name, Certificates>> => {
  const folder = temporaryDirectory()
  const request = (name: string, ...more: ReadonlyArray<string>) => {
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", `${name}.key`]
    execFileSync("openssl", ["req", "-x509", "-days", "2", ...key, "-out", `${name}.pem`, ...more], {
      cwd: folder,
      stdio: "ignore"
    })
  }
  const read = (name: string) => readFileSync(join(folder, name), "utf8")
  request("ca", "-subj", "/CN=authority")
  const files = names.map((name, n) => {
    const [subject = "", alternative] = name.startsWith("DNS:") ? ["server", name] : name.split(",")
    const named = ["-subj", `/CN=${subject}`, ...alternative === undefined ? [] : ["-addext", `subjectAltName=${alternative}`]]
    request(`${n}`, "-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=critical,CA:FALSE", ...named)
    return [name, { ca: read("ca.pem"), cert: read(`${n}.pem`), key: read(`${n}.key`) }] as const
  })
  return Object.fromEntries(files) as Record<Name, Certificates>
}
