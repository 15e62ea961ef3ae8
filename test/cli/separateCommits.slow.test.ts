// Goal: monotonic atomic view tells a program that commits each write separately from one that commits them together.
// Method: a writer and a reader on a real PostgreSQL at read committed. Each statement waits for the one before it.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { Connection, loadPg } from "../../check/tools/record/Connection.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import type { TransactionsReport } from "../../check/tools/transactions/verify.ts"
import { hasPostgres, startPostgres } from "../support/Postgres.ts"
import type { Postgres } from "../support/Postgres.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()
const begin = "BEGIN ISOLATION LEVEL READ COMMITTED"

const verify = (file: string, level: Level): TransactionsReport => {
  const args = [main(), "verify", file, "--level", level, "--json"]
  return JSON.parse(spawnSync(process.execPath, args, { encoding: "utf8" }).stdout).histories[0]
}

describe.skipIf(!hasPostgres)("on a server (needs PostgreSQL and pg)", () => {
  let postgres: Postgres

  beforeAll(async () => {
    postgres = await startPostgres()
  })
  afterAll(() => postgres.stop())

  /**
   * The writer sets x and then y. One transaction reads both keys between those writes. Another one reads x between
   * them, and y after the last commit. Returns the file of the history.
   */
  const run = async (commits: "separately" | "together"): Promise<string> => {
    await postgres.query(`CREATE TABLE ${commits} (key text PRIMARY KEY, value int4)`)
    const server = { pg: loadPg()!, url: postgres.url(), timeoutMs: 900_000, environment: { HOME: directory } }
    const [writer, reader] = await Promise.all([Connection.open(server), Connection.open(server)])
    const events: Array<string> = []
    const log = (process: number, type: string, f: string, x: unknown, y: unknown): void => {
      events.push(`{:process ${process}, :type :${type}, :f :txn, :value [[:${f} :x ${x}] [:${f} :y ${y}]]}\n`)
    }
    const write = async (key: string): Promise<void> => {
      await writer.query(`INSERT INTO ${commits} VALUES ($1, 1)`, [key])
      if (commits === "separately") await writer.query(`COMMIT; ${begin}`)
    }
    const read = async (key: string): Promise<unknown> =>
      (await reader.query(`SELECT value FROM ${commits} WHERE key = $1`, [key])).rows[0]?.["value"] ?? "nil"
    const readBoth = async (between?: () => Promise<void>): Promise<void> => {
      log(1, "invoke", "r", "nil", "nil")
      await reader.query(begin)
      const x = await read("x")
      await between?.()
      const y = await read("y")
      await reader.query("COMMIT")
      log(1, "ok", "r", x, y)
    }
    try {
      log(0, "invoke", "w", 1, 1)
      await writer.query(begin)
      await write("x")
      await readBoth()
      await readBoth(async () => {
        await write("y")
        await writer.query("COMMIT")
        log(0, "ok", "w", 1, 1)
      })
    } finally {
      for (const connection of [writer, reader]) connection.close()
    }
    const file = join(directory, `${commits}.edn`)
    writeFileSync(file, events.join(""))
    return file
  }

  test("a program that commits each write separately passes read committed, and fails monotonic atomic view", async () => {
    const file = await run("separately")
    expect(verify(file, "strong-read-committed").verdict).toBe("ok")
    expect(verify(file, "monotonic-atomic-view"))
      .toMatchObject({ verdict: "illegal", strongest: "read-committed", anomalies: [{ name: "non-monotonic-read" }] })
  })

  test("the correct program passes monotonic atomic view, and fails snapshot isolation", async () => {
    const file = await run("together")
    expect(verify(file, "monotonic-atomic-view").verdict).toBe("ok")
    expect(verify(file, "strong-monotonic-atomic-view").verdict).toBe("ok")
    expect(verify(file, "snapshot-isolation")).toMatchObject({ verdict: "illegal", strongest: "monotonic-atomic-view" })
  })
})
