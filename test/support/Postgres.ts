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

export const hasPostgres = initdb !== undefined && pg !== undefined
/** Every form of the password contains `hunter2`. */
export const password = "hunter2/@ %"

export interface Postgres {
  readonly port: number
  /** The URL of the superuser, for the server's port or for that of a proxy. */
  readonly url: (port?: number) => string
  /** Runs a statement as the superuser, and returns the first column. */
  readonly query: (text: string) => Promise<ReadonlyArray<unknown>>
  readonly stop: () => Promise<void>
}

/** PostgreSQL refuses to run as root. */
const owner = (): { readonly uid: number; readonly gid: number } | undefined => {
  const id = (flag: string): number => Number(execFileSync("id", [flag, "nobody"], { encoding: "utf8" }))
  return process.getuid?.() === 0 ? { uid: id("-u"), gid: id("-g") } : undefined
}

export const startPostgres = async (): Promise<Postgres> => {
  const user = owner()
  const cwd = mkdtempSync(join(tmpdir(), "lockstep-postgres-"))
  writeFileSync(join(cwd, "password"), password)
  if (user !== undefined) { for (const path of [cwd, join(cwd, "password")]) chownSync(path, user.uid, user.gid) }
  const options = { cwd, ...user, env: { LC_ALL: "C" } }
  execFileSync(initdb!, ["-D", "data", "-U", "admin", "--pwfile=password", "-A", "password", "--no-sync"], options)
  const port = (await freePorts(1))[0]!
  const settings = ["listen_addresses=127.0.0.1", `port=${port}`, "unix_socket_directories=", "fsync=off"]
  const args = ["-D", "data", ...settings.flatMap((setting) => ["-c", setting])]
  const child = spawn(join(dirname(initdb!), "postgres"), args, { ...options, stdio: "ignore" })
  const exited = once(child, "exit")
  const url = (at = port): string => `postgres://admin:${encodeURIComponent(password)}@127.0.0.1:${at}/postgres`
  let connection: Connection | undefined
  await until("PostgreSQL", async () => {
    if (child.exitCode !== null) throw new Error(`postgres exited with ${child.exitCode}`)
    connection = await Connection.open({ pg: pg!, url: url(), timeoutMs: 900_000 }).catch(() => undefined)
    return connection !== undefined
  })
  return {
    port,
    url,
    query: async (text) => (await connection!.query(text)).rows.map((row) => Object.values(row)[0]),
    stop: async () => {
      connection!.close()
      child.kill("SIGINT")
      await exited
      rmSync(cwd, { recursive: true })
    }
  }
}
