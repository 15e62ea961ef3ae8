/** The files that libpq reads for a connection: services, passwords and certificates. */
import { existsSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { checkServerIdentity } from "node:tls"
import type { ConnectionOptions, SecureVersion } from "node:tls"

/** Connection parameters under libpq's names. */
export type Settings = Readonly<Record<string, string | undefined>>

const contentOf = (path: string): string | undefined => existsSync(path) ? readFileSync(path, "utf8") : undefined

/** The parameters of a service, from the first file that defines it. */
export const serviceIn = (paths: ReadonlyArray<string>, name: string): Array<[string, string]> => {
  const section = paths.flatMap((path) => contentOf(path)?.split(/^\s*\[/m).slice(1) ?? [])
    .find((text) => text.startsWith(`${name}]`))
  if (section === undefined) throw new Error(`the service ${name} is not defined in ${paths.join(" or ")}`)
  return Array.from(section.matchAll(/^\s*(\w+)=(.*)$/gm), ([, key, value]) => [key!, value!.trimEnd()])
}

/** The password in the first line that matches the host, port, database and user. */
export const passwordIn = (path: string, wanted: ReadonlyArray<string>): string => {
  const text = contentOf(path)
  if (text !== undefined && process.platform !== "win32" && (statSync(path).mode & 0o077) !== 0) {
    throw new Error(`the server requires a password, and other users have access to ${path}: run chmod 600 on it`)
  }
  for (const line of text?.split(/\r?\n/) ?? []) {
    const fields = Array.from(`${line}:`.matchAll(/((?:\\.|[^:\\])*):/g), ([, field]) => field!.replace(/\\(.)/g, "$1"))
    if (fields[4] && wanted.every((value, n) => fields[n] === "*" || fields[n] === value)) return fields[4]
  }
  throw new Error("the server requires a password")
}

/** As in libpq, a root certificate that exists is used in every mode. */
export const tlsOptions = (settings: Settings, home: string, host: string): ConnectionOptions => {
  const read = (name: string, file: string): string | undefined =>
    contentOf(settings[name] || join(home, ".postgresql", file))
  const { sslmode, sslrootcert } = settings
  const mustVerify = sslmode!.startsWith("verify-")
  const ca = sslrootcert === "system" || sslmode === "no-verify" ? undefined : read("sslrootcert", "root.crt")
  if (mustVerify && ca === undefined && sslrootcert && sslrootcert !== "system") {
    throw new Error(`the root certificate ${sslrootcert} does not exist`)
  }
  // Anybody can get a certificate from a public authority, so only the name in it proves anything.
  const checksName = sslmode === "verify-full" || ca === undefined
  const cert = read("sslcert", "postgresql.crt")
  return {
    ca,
    cert,
    key: cert && read("sslkey", "postgresql.key"),
    passphrase: settings["sslpassword"],
    crl: ca && read("sslcrl", "root.crl"),
    minVersion: (settings["ssl_min_protocol_version"] || undefined) as SecureVersion | undefined,
    maxVersion: (settings["ssl_max_protocol_version"] || undefined) as SecureVersion | undefined,
    rejectUnauthorized: mustVerify || ca !== undefined,
    checkServerIdentity: (_, peer) => {
      // Unlike Node, libpq accepts an IP address as the common name.
      const isNamed = peer.subjectaltname === undefined && peer.subject?.CN === host
      if (!checksName || isNamed || checkServerIdentity(host, peer) === undefined) return undefined
      return new Error(`the certificate is for ${peer.subjectaltname ?? String(peer.subject?.CN)}, and not for ${host}`)
    }
  }
}
