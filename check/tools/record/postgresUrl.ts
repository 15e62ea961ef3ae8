/** Reads a PostgreSQL URL and the PG* variables as libpq does, and keeps their passwords out of messages. */
import { existsSync } from "node:fs"
import { homedir, userInfo } from "node:os"
import { join } from "node:path"
import { unescape } from "node:querystring"
import { serviceIn } from "./postgresFiles.ts"
import type { Settings } from "./postgresFiles.ts"

export interface Host {
  /** The name in the certificate and in the password file. */
  readonly name: string
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly address: string
  readonly port: number
}

export interface Target {
  readonly hosts: ReadonlyArray<Host>
  readonly settings: Settings
  readonly home: string
}

/** For each `sslmode`, whether the successive attempts use TLS. `no-verify` comes from the package pg. */
export const tlsAttempts: Readonly<Record<string, ReadonlyArray<boolean>>> = {
  disable: [false],
  allow: [false, true],
  prefer: [true, false],
  require: [true],
  "verify-ca": [true],
  "verify-full": [true],
  "no-verify": [true]
}

const words = (text: string): Array<string> => text.split(/\s+/)

const tlsVersions = words("TLSv1 TLSv1.1 TLSv1.2 TLSv1.3")
/** The supported values. A demand that cannot be met is refused, and never ignored. */
const choices: Readonly<Record<string, ReadonlyArray<string>>> = {
  sslmode: Object.keys(tlsAttempts),
  sslnegotiation: words("postgres direct"),
  ssl_min_protocol_version: tlsVersions,
  ssl_max_protocol_version: tlsVersions,
  channel_binding: words("disable prefer require"),
  target_session_attrs: words("any read-write primary"),
  gssencmode: words("disable prefer"),
  sslcertmode: ["allow"],
  sslsni: ["1"],
  sslcrldir: [],
  requirepeer: [],
  require_auth: []
}
const used = words(`host hostaddr port dbname user password passfile service options connect_timeout application_name
  fallback_application_name sslrootcert sslcert sslkey sslpassword sslcrl`).concat(Object.keys(choices))
/** The parameters of the package pg that libpq lacks. */
export const pgTimeouts = words("statement_timeout lock_timeout idle_in_transaction_session_timeout query_timeout")
const ignored = words(`client_encoding keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout
  sslcompression krbsrvname gsslib gssdelegation load_balance_hosts uselibpqcompat`)

const irregularVariables: Settings = {
  dbname: "PGDATABASE",
  application_name: "PGAPPNAME",
  connect_timeout: "PGCONNECT_TIMEOUT"
}
const variableOf = (name: string): string => irregularVariables[name] ?? `PG${name.replaceAll("_", "").toUpperCase()}`

const sslmodeAliases: Settings = {
  "ssl=true": "require",
  "requiressl=1": "require",
  "requiressl=0": "prefer",
  "ssl=1": "verify-full",
  "ssl=0": "disable",
  "ssl=no-verify": "no-verify"
}

const parts = /^postgres(?:ql)?:\/\/([^/?#]*)(.*)$/is

const parametersOf = (url: string): Array<[string, string]> => {
  const [, authority = "", rest] = parts.exec(url) ?? []
  if (rest === undefined) throw new Error("expected postgres://USER:PASSWORD@HOST:PORT/DATABASE")
  // A part of such a password would be taken for the host or the database, and would appear in errors.
  if (/[@#]/.test(rest)) throw new Error("percent-encode each / ? # and @ in a password or parameter (%2F %3F %23 %40)")
  const [, user, password, list] = /^(?:([^:]*)(?::(.*))?@)?(.*)$/s.exec(authority)!
  const [, dbname, query] = /^\/?([^?]*)\??(.*)$/s.exec(rest)!
  const addresses = list!.split(",").map((text) => /^(?:\[(.+)\]|([^:]*))(?::(.*))?$/s.exec(text)!)
  const host = addresses.map(([, ipv6, name]) => ipv6 ?? name).join()
  const port = addresses.map((address) => address[3]).join()
  const named = query!.split("&").filter((text) => text !== "").map((text) => {
    const [, name, value] = /^([^=]*)=(.*)$/s.exec(text) ?? []
    if (name === undefined) throw new Error("expected NAME=VALUE as each parameter")
    return text in sslmodeAliases ? ["sslmode", sslmodeAliases[text]] : [name, value]
  })
  return [...Object.entries({ user, password, host, port, dbname }).filter(([, value]) => value), ...named]
    .map(([name, value]) => [unescape(name!), unescape(value!)])
}

const hostsOf = ({ host, hostaddr, port = "" }: Settings): Array<Host> => {
  const names = (host || hostaddr || "").split(",")
  const addresses = hostaddr ? hostaddr.split(",") : names
  const ports = port.split(",")
  if (addresses.length !== names.length) throw new Error("expected one hostaddr for each host")
  if (ports.length > 1 && ports.length !== names.length) throw new Error("expected one port, or one for each host")
  return names.map((name, n) => {
    const port = Number(ports[n % ports.length] || 5432)
    if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new Error("expected a port from 1 to 65535")
    // The default directory of the socket depends on the build of libpq.
    const address = addresses[n] || name
      || ["/var/run/postgresql", "/tmp"].find((directory) => existsSync(`${directory}/.s.PGSQL.${port}`))
    return { name: name || "localhost", address: address ?? "localhost", port }
  })
}

/** The URL overrides the service, which overrides the variables. Throws the reason for a refusal. */
export const targetOf = (url: string, environment = process.env): Target => {
  const home = environment["HOME"] || homedir()
  const given = parametersOf(url)
  const service = new Map(given).get("service") ?? environment["PGSERVICE"]
  const serviceFiles = [
    environment["PGSERVICEFILE"] ?? join(home, ".pg_service.conf"),
    join(environment["PGSYSCONFDIR"] ?? "/etc/postgresql-common", "pg_service.conf")
  ]
  const settings = Object.fromEntries(used.map((name) => [name, environment[variableOf(name)]]))
  for (const [name, value] of [...service ? serviceIn(serviceFiles, service) : [], ...given]) {
    // After a password, the name could be a part of it.
    const shown = url.includes("password=") ? "(percent-encode each & in a password: %26)" : JSON.stringify(name)
    if (![...used, ...pgTimeouts, ...ignored].includes(name)) throw new Error(`unknown parameter ${shown}`)
    settings[name] = value
  }
  const usesPublicRoots = settings["sslrootcert"] === "system"
  if (usesPublicRoots || settings["sslnegotiation"] === "direct") settings["sslmode"] ||= "verify-full"
  settings["sslmode"] ||= environment["PGREQUIRESSL"] === "1" ? "require" : "prefer"
  settings["user"] ||= userInfo().username
  settings["dbname"] ||= settings["user"]
  settings["passfile"] ||= join(home, ".pgpass")
  for (const [name, values] of Object.entries(choices)) {
    if (!settings[name] || values.includes(settings[name])) continue
    const reason = values.length === 0 ? "is not supported" : `must be one of ${values.join(", ")}`
    throw new Error(`${name} (${variableOf(name)}) ${reason}`)
  }
  if (usesPublicRoots && settings["sslmode"] !== "verify-full") throw new Error("sslrootcert=system needs verify-full")
  if (!/^-?\d{0,6}$/.test(settings["connect_timeout"] ?? "")) throw new Error("expected seconds as connect_timeout")
  return { hosts: hostsOf(settings), settings, home }
}

/** The reason why the URL is refused. The reason never quotes a password. */
export const urlProblem = (url: string): string | undefined => {
  try {
    targetOf(url)
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

/** Returns a function that masks the passwords of the URL and of the environment, encoded or not. */
export const passwordMask = (url: string, environment = process.env): (text: string) => string => {
  const [, authority = "", rest = ""] = parts.exec(url) ?? []
  const written = [
    /:(.*)@/s.exec(authority)?.[1] ?? "",
    ...Array.from(rest.matchAll(/[?&]\w*password=([^&]*)/gi), ([, value]) => value!)
  ]
  const passwords = written
    .flatMap((text) => [text, unescape(text), unescape(text.replaceAll("+", " "))])
    .concat(environment["PGPASSWORD"] ?? "")
    .filter((text) => text !== "")
    .sort((a, b) => b.length - a.length)
  return (text) => passwords.reduce((masked, password) => masked.replaceAll(password, "***"), text)
}
