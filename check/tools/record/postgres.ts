/** Transactions on a PostgreSQL table that exists only for one recording. All SQL of the recorder is here. */
import { randomBytes } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import type { Level } from "../transactions/history/levels.ts"
import { Connection } from "./Connection.ts"
import type { Server } from "./Connection.ts"
import { DatabaseError } from "./Database.ts"
import type { Database, Session } from "./Database.ts"
import { targetOf } from "./postgresUrl.ts"
import { readOf } from "./workloads.ts"
import type { Step, Workload } from "./workloads.ts"

/**
 * SQL's isolation levels, and the level that PostgreSQL's manual describes for each. At read committed, each statement
 * takes a new snapshot, so it sees all writes of a transaction that an earlier statement saw.
 */
export const promises = {
  "read-uncommitted": "monotonic-atomic-view",
  "read-committed": "monotonic-atomic-view",
  "repeatable-read": "snapshot-isolation",
  serializable: "serializable"
} as const satisfies Readonly<Record<string, Level>>
export type SqlIsolation = keyof typeof promises

/** Class 40 is "transaction rollback", except for 40003, "statement completion unknown". */
export const isRollback = (state: string | undefined): boolean => state?.startsWith("40") === true && state !== "40003"

const idOf = (workload: Workload, key: number): string => `${workload === "list-append" ? "list" : "register"} ${key}`

const dropAttempts = 5
const dropPauseMs = 500

/**
 * Each key is a row with the list of all values that were written to it. A register is the last element of its list,
 * so a lost write to a register is found even if a later write has replaced it.
 */
export class PostgresTable implements Database {
  readonly hosts: number
  readonly timeoutMs: number
  readonly name = `lockstep_${randomBytes(8).toString("hex")}`
  readonly #server: Server
  readonly #isolation: string
  #mayExist = false

  constructor(server: Server, isolation: SqlIsolation) {
    this.hosts = targetOf(server.url, server.environment).hosts.length
    this.timeoutMs = server.timeoutMs
    this.#server = server
    this.#isolation = isolation.replace("-", " ")
  }

  /** Creates the table, and returns the server's version. Call `drop` even if this method rejects. */
  async create(signal: AbortSignal): Promise<string> {
    const opening = new AbortController()
    const interrupt = (): void => opening.abort()
    signal.addEventListener("abort", interrupt)
    // Only the attempt to connect is interrupted: an abandoned CREATE could take effect after the DROP.
    const connection = await Connection.open(this.#server, opening.signal)
      .finally(() => signal.removeEventListener("abort", interrupt))
    try {
      const { rows } = await connection.query("SHOW server_version")
      this.#mayExist = true
      await connection.query(`CREATE TABLE ${this.name} (id text PRIMARY KEY, list int4[])`)
        .catch((error: DatabaseError) => {
          // The server refused: it is read-only (25), or lacks the schema (3F), the privilege or the free name (42).
          if (/^(25|3F|42)/.test(error.state ?? "")) this.#mayExist = false
          throw error
        })
      return String(rows[0]?.["server_version"])
    } finally {
      connection.close()
    }
  }

  /** Drops the table on a new connection, if it was created. A server that restarts gets several attempts. */
  async drop(): Promise<void> {
    if (!this.#mayExist) return
    // The locks of an abandoned transaction last for up to one timeout.
    const server = { ...this.#server, timeoutMs: 1.5 * this.#server.timeoutMs }
    const end = performance.now() + server.timeoutMs
    for (let attempt = 1;; attempt++) {
      try {
        const connection = await Connection.open(server)
        await connection.query(`DROP TABLE IF EXISTS ${this.name}`).finally(() => connection.close())
        return
      } catch (error) {
        if (attempt === dropAttempts || performance.now() + dropPauseMs >= end) throw error
        await sleep(dropPauseMs)
      }
    }
  }

  /** A session is refused unless it sees the table, and its transactions have the requested isolation. */
  async connect(workload: Workload, signal: AbortSignal, client = 0): Promise<Session> {
    const connection = await Connection.open(this.#server, signal, client)
    try {
      await this.#begin(connection)
      const actual = (await connection.query("SHOW transaction_isolation")).rows[0]?.["transaction_isolation"]
      if (actual !== this.#isolation) {
        throw new DatabaseError(`the server runs a transaction at ${String(actual)} instead of ${this.#isolation}`)
      }
      await connection.query(`SELECT id FROM ${this.name} LIMIT 0`)
      await connection.query("ROLLBACK")
    } catch (error) {
      connection.close()
      throw error
    }
    return {
      transact: (steps) =>
        this.#transact(connection, () => Array.fromAsync(steps, (step) => this.#run(connection, workload, step))),
      written: (keys) => this.#transact(connection, () => this.#written(connection, workload, keys)),
      isOpen: () => connection.isOpen,
      host: connection.host
    }
  }

  /** The server ends a transaction whose client has vanished, so that its locks do not block the DROP. */
  #begin(connection: Connection): Promise<unknown> {
    const limit = `SET LOCAL idle_in_transaction_session_timeout = ${Math.ceil(this.#server.timeoutMs)}`
    return connection.query(`BEGIN ISOLATION LEVEL ${this.#isolation}; ${limit}`)
  }

  async #transact<A>(connection: Connection, body: () => Promise<A>): Promise<A> {
    let isCommitting = false
    try {
      await this.#begin(connection)
      const results = await body()
      isCommitting = true
      const { command } = await connection.query("COMMIT")
      if (command === "COMMIT") return results
      throw new DatabaseError(
        `the server answered COMMIT with ${command}`,
        command === "ROLLBACK" ? "40000" : undefined
      )
    } catch (error) {
      if (!(error instanceof DatabaseError)) throw error
      if (!isCommitting || isRollback(error.state)) error.applied = false
      // Only a rollback leaves the session in a known state.
      if (!isRollback(error.state)) connection.close()
      else if (!isCommitting) await connection.query("ROLLBACK").catch(() => connection.close())
      throw error
    }
  }

  async #run(connection: Connection, workload: Workload, step: Step): Promise<Step> {
    const [f, key, value] = step
    const id = idOf(workload, key)
    if (f === "r") {
      const { rows } = await connection.query(`SELECT list FROM ${this.name} WHERE id = $1`, [id])
      return readOf(workload, key, (rows[0]?.["list"] ?? []) as Array<number>)
    }
    await connection.query(
      `INSERT INTO ${this.name} AS stored (id, list) VALUES ($1, $2) ON CONFLICT (id) `
        + "DO UPDATE SET list = stored.list || excluded.list",
      [id, [value]]
    )
    return step
  }

  async #written(
    connection: Connection,
    workload: Workload,
    keys: ReadonlyArray<number>
  ): Promise<Array<Array<number>>> {
    const ids = keys.map((key) => idOf(workload, key))
    const { rows } = await connection.query(`SELECT id, list FROM ${this.name} WHERE id = ANY($1)`, [ids])
    return ids.map((id) => (rows.find((row) => row["id"] === id)?.["list"] ?? []) as Array<number>)
  }
}
