// The final reads, on a database in memory that breaks each of their assumptions.
import { join } from "node:path"
import { expect, test } from "vitest"
import { DatabaseError, undefinedTable } from "../../../../check/tools/record/Database.ts"
import type { Database } from "../../../../check/tools/record/Database.ts"
import { recordWorkload } from "../../../../check/tools/record/recordWorkload.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const directory = temporaryDirectory()

type Fault = (stored: Array<number>, host: number, reads: number) => Array<number>

const failing = (state?: string): Fault => () => {
  throw new DatabaseError("failed", state)
}

test.concurrent.for<[string, Fault, number | null | "all"]>([
  ["a replica that lags loses nothing", (stored, _, reads) => reads < 3 ? [] : stored, 0],
  ["a write that one host lacks is lost", (stored, host) => stored.filter((value) => host === 0 || value !== 1), 1],
  ["a server that stays down leaves the losses undecided", failing(), null],
  ["a missing table loses every commit with a write", failing(undefinedTable), "all"]
])("%s", { ...long }, async ([name, fault, expected]) => {
  const rows: Array<Array<number>> = []
  let writers = 0
  const connect: Database["connect"] = async (_workload, _signal, host = 0) => {
    let reads = 0
    return {
      host: `${host}`,
      isOpen: () => true,
      transact: async (steps) => {
        const writes = steps.filter(([f]) => f !== "r")
        for (const [, key, value] of writes) (rows[key] ??= []).push(value as number)
        writers += Math.sign(writes.length)
        return steps
      },
      written: async (keys) => {
        reads++
        return keys.map((key) => fault(rows[key]!, host, reads))
      }
    }
  }
  const options = { clients: 2, seconds: 900, transactions: 2000, seed: 1, signal: new AbortController().signal }
  const { lost } = await recordWorkload(
    { hosts: 2, timeoutMs: 1, connect },
    "rw-register",
    join(directory, name),
    options
  )
  expect(lost).toBe(expected === "all" ? writers : expected)
})
