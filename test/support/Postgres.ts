/** A PostgreSQL server for tests: on loopback, in a temporary directory, and with a password. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chownSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { Connection, loadPg } from "../../check/tools/record/Connection.ts"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { findProgram } from "../../check/tools/support/findProgram.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"

/** Debian keeps the server's programs off the PATH. */
const initdb = findProgram([...globSync("/usr/lib/postgresql/*/bin/initdb"), "initdb"])
const pg = loadPg()

export const psql = initdb === undefined ? "psql" : join(dirname(initdb), "psql")
export const hasPostgres = initdb !== undefined && pg !== undefined
/** Every form of the password contains `hunter2`. */
export const password = "hunter2/@ %"

export interface Postgres {
  readonly port: number
  /** The URL of the superuser, for the server's port or for that of a proxy. */
  readonly url: (port?: number) => string
  /** Runs a statement as the superuser, and returns the first column. */
  readonly query: (text: string) => Promise<ReadonlyArray<unknown>>
  /** The directory of the Unix socket. With TLS it has `server.crt`, `client.crt` and their keys, all self-signed. */
  readonly directory: string
  /** Ends all processes of the server without a flush of its buffers, and starts it again. */
  readonly crash: () => Promise<void>
  readonly stop: () => Promise<void>
}

/** PostgreSQL refuses to run as root. */
const owner = (): { readonly uid: number; readonly gid: number } | undefined => {
  const id = (flag: string): number => Number(execFileSync("id", [flag, "nobody"], { encoding: "utf8" }))
  return process.getuid?.() === 0 ? { uid: id("-u"), gid: id("-g") } : undefined
}

export interface PostgresOptions {
  /** Needs the openssl command. The certificate of the server is for `localhost`. */
  readonly tls?: boolean
  /** The lines of pg_hba.conf. */
  readonly access?: ReadonlyArray<string>
  readonly settings?: ReadonlyArray<string>
}

export const startPostgres = async ({ access, settings: more = [], tls }: PostgresOptions = {}): Promise<Postgres> => {
  const user = owner()
  const cwd = mkdtempSync(join(tmpdir(), "lockstep-postgres-"))
  writeFileSync(join(cwd, "password"), password)
  if (user !== undefined) { for (const path of [cwd, join(cwd, "password")]) chownSync(path, user.uid, user.gid) }
  const options = { cwd, ...user, env: { LC_ALL: "C", PATH: process.env["PATH"] } }
  execFileSync(initdb!, ["-D", "data", "-U", "admin", "--pwfile=password", "-A", "password", "--no-sync"], options)
  const port = (await freePorts(1))[0]!
  const settings = [
    "listen_addresses=127.0.0.1",
    `port=${port}`,
    `unix_socket_directories=${cwd}`,
    "fsync=off",
    ...more
  ]
  if (access !== undefined) writeFileSync(join(cwd, "data/pg_hba.conf"), access.join("\n"))
  if (tls) {
    for (const [file, name] of [["server", "localhost"], ["client", "certified"]]) {
      const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${name} -keyout ${file}.key -out ${file}.crt`
      execFileSync("openssl", request.split(" "), { ...options, stdio: "pipe" })
    }
    settings.push("ssl=on", "ssl_cert_file=../server.crt", "ssl_key_file=../server.key", "ssl_ca_file=../client.crt")
  }
  const args = ["-D", "data", ...settings.flatMap((setting) => ["-c", setting])]
  const url = (at = port): string => `postgres://admin:${encodeURIComponent(password)}@127.0.0.1:${at}/postgres`
  let connection: Connection | undefined
  /** Returns the function that ends the server. */
  const start = async (): Promise<(signal: NodeJS.Signals) => Promise<unknown>> => {
    const child = spawn(join(dirname(initdb!), "postgres"), args, { ...options, stdio: "ignore" })
    const exited = once(child, "exit")
    const server = { pg: pg!, url: url(), timeoutMs: 900_000, environment: { HOME: cwd } }
    await until("PostgreSQL", async () => {
      if (child.exitCode !== null) throw new Error(`postgres exited with ${child.exitCode}`)
      connection = await Connection.open(server).catch(() => undefined)
      return connection !== undefined
    })
    return (signal) => {
      connection!.close()
      child.kill(signal)
      return exited
    }
  }
  let end = await start()
  return {
    port,
    url,
    query: async (text) => (await connection!.query(text)).rows.map((row) => Object.values(row)[0]),
    directory: cwd,
    crash: async () => {
      await end("SIGQUIT")
      end = await start()
    },
    stop: async () => {
      await end("SIGINT")
      rmSync(cwd, { recursive: true })
    }
  }
}
