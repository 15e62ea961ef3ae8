// Goal: `lockstep record` reports the true isolation and the true outcomes, and leaves neither a table nor a password.
// Method: a real PostgreSQL, and a proxy that breaks each assumption. Counts, not times, bound the runs.
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { once } from "node:events"
import { globSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest"
import { loadPg } from "../../check/tools/record/Connection.ts"
import type { DatabaseError } from "../../check/tools/record/Database.ts"
import { isRollback, PostgresTable, promises } from "../../check/tools/record/postgres.ts"
import { recordWorkload } from "../../check/tools/record/recordWorkload.ts"
import type { Recording } from "../../check/tools/record/recordWorkload.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"
import type { TransactionsReport } from "../../check/tools/transactions/verify.ts"
import { verifyRecording } from "../../cli/common/recording.ts"
import { hasPostgres, password, startPostgres } from "../support/Postgres.ts"
import type { Postgres } from "../support/Postgres.ts"
import { isCommit, postgresProxy } from "../support/postgresProxy.ts"
import type { Interference } from "../support/postgresProxy.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { hasOpenssl } from "../src/shell/transport/certificates.ts"

const directory = temporaryDirectory()

interface Report {
  readonly verdict: string
  readonly strongest: string | null
  readonly table: string
  readonly recordings: ReadonlyArray<Recording>
  readonly histories: ReadonlyArray<TransactionsReport>
}

let child: ChildProcess

/** Runs the command, and checks that it neither prints nor saves the password. */
const record = async (args: ReadonlyArray<string>, nodeFlags: ReadonlyArray<string> = []) => {
  const TMPDIR = mkdtempSync(join(directory, "run-"))
  child = spawn(process.execPath, [...nodeFlags, main(), "record", ...args], { env: { TMPDIR, HOME: TMPDIR } })
  let [stdout, stderr] = ["", ""]
  child.stdout!.setEncoding("utf8").on("data", (text: string) => stdout += text)
  child.stderr!.setEncoding("utf8").on("data", (text: string) => stderr += text)
  const [status] = await once(child, "close") as [number | null]
  const saved = globSync(`${TMPDIR}/lockstep-record-*/*`).map((file) => readFileSync(file, "utf8"))
  expect([stdout, stderr, ...saved].join()).not.toContain("hunter2")
  return { status, stdout, stderr, saved, report: () => JSON.parse(stdout) as Report }
}

const bounded = (
  transactions: number
): ReadonlyArray<string> => ["--transactions", `${transactions}`, "--seconds", "900", "--timeout", "900"]

const refusal = (reason: RegExp) => ({ status: 2, stdout: "", stderr: expect.stringMatching(reason) })

describe("without a server", async () => {
  const url = `postgres://me:hunter2@127.0.0.1:${(await freePorts(1))[0]}/test`

  test.for(
    [
      ["another scheme", [url.replace("postgres", "mysql")], /^bad URL: expected postgres:.*\n$/],
      ["a single client", [url, "--clients", "1"], /^--clients: expected 2 to 64, got 1\n$/],
      ["a URL in the place of a level", [url, "--isolation", url], /^lockstep record: .*\*\*\*.*\n$/]
    ] as const
  )("%s is bad usage", async ([, args, reason]) => {
    expect(await record(args)).toMatchObject(refusal(reason))
  })

  test("a missing pg gives the line that installs it", async () => {
    const hide = join(directory, "hide.cjs")
    writeFileSync(
      hide,
      `const Module = require("node:module"), resolve = Module._resolveFilename
      Module._resolveFilename = (name, ...rest) => resolve(name === "pg" ? "./not-installed" : name, ...rest)`
    )
    expect(await record([url], ["--require", hide]))
      .toMatchObject({ status: 4, stdout: "", stderr: expect.stringMatching(/^[^\n]*npm install pg@[\d.]+\n$/) })
  })

  test("only a rollback is a certain failure of COMMIT", () => {
    expect(["40001", "40P01", "40003", "57P01", "57014", "08006", undefined].filter(isRollback))
      .toEqual(["40001", "40P01"])
  })
})

describe.skipIf(!hasPostgres)("on a server (needs PostgreSQL and pg)", () => {
  let postgres: Postgres
  const tables = () => postgres.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
  const through = async (interfere: Interference) => postgres.url(await postgresProxy(postgres.port, interfere))

  beforeAll(async () => {
    postgres = await startPostgres()
    await postgres.query("CREATE TABLE bystander AS SELECT 7 AS n")
  })
  afterAll(() => postgres.stop())
  afterEach(async () => {
    expect(await tables()).toEqual(["bystander"])
    expect(await postgres.query("SELECT n FROM bystander")).toEqual([7])
  })

  /** An anomaly depends on the interleaving, so the command runs with new seeds until it has found one. */
  const recordUntil = async (isolation: string, isFound: (history: TransactionsReport) => boolean) => {
    for (let seed = 1; seed <= 30; seed++) {
      const run = await record([
        postgres.url(),
        "--isolation",
        isolation,
        "--seed",
        `${seed}`,
        "--json",
        ...bounded(500)
      ])
      if (run.report().histories.every(isFound)) return run
    }
    throw new Error(`no anomaly at ${isolation}`)
  }

  test("monotonic atomic view holds at read committed, and nothing stronger", async () => {
    const level = "monotonic-atomic-view"
    const { report, status } = await recordUntil("read-committed", ({ strongest }) => strongest === level)
    expect(status).toBe(1)
    expect(report()).toMatchObject({ verdict: "illegal", strongest: level, promised: level, promisedVerdict: "ok" })
  })

  test("causal consistency holds at repeatable read", async () => {
    const flags = ["--isolation", "repeatable-read", "--level", "causal", "--json"]
    const { report, status } = await record([postgres.url(), ...flags, ...bounded(300)])
    expect(status).toBe(0)
    expect(report().histories).toMatchObject([{ level: "causal", verdict: "ok" }, { level: "causal", verdict: "ok" }])
  })

  test("both workloads find write skew at repeatable read, where snapshot isolation holds", async () => {
    const { report, status } = await recordUntil(
      "repeatable-read",
      ({ anomalies }) => anomalies.some(({ meaning, name }) => name === "G2-item" && meaning === "write skew")
    )
    expect(status).toBe(1)
    expect(report()).toMatchObject({ promisedVerdict: "ok", realTimeVerdict: "ok" })
    expect(report().histories.map(({ model }) => model)).toEqual(["list-append", "rw-register"])
    for (const recording of report().recordings) {
      expect(recording.committed + recording.failed).toBe(500)
      expect((await verifyRecording(recording, "snapshot-isolation")).transactions?.verdict).toBe("ok")
    }
  })

  test("nothing is found at serializable, with the password as a parameter", async () => {
    const url = `postgres://admin@127.0.0.1:${postgres.port}/postgres?password=${encodeURIComponent(password)}`
    const { saved, status, stderr, stdout } = await record([url, "--isolation", "serializable", ...bounded(300)])
    expect(status).toBe(0)
    expect(stderr).toMatch(/^running list-append on the table lockstep_\w+ .*\nrunning rw-register /)
    expect(stdout.match(/^lost commits in .*: none$/gm)).toHaveLength(2)
    // One transaction is the final read.
    expect(stdout.match(/^ok .*: 301 transactions/gm)).toHaveLength(2)
    expect(stdout).toMatch(/in all histories: (strict-)?serializable\n$/)
    expect(saved.map((text) => text.match(/:type :invoke/g)?.length)).toEqual([301, 301])
  })

  test("an error that quotes the password is masked", async () => {
    expect(await record([`postgres://hunter2:hunter2@127.0.0.1:${postgres.port}/postgres`, ...bounded(10)]))
      .toMatchObject(refusal(/^cannot connect to [\d.:]+ password authentication failed for user "\*\*\*" .*\n$/))
  })

  test.for(["SIGINT", "SIGTERM"] as const)("%s keeps the history so far, and drops the table", async (signal) => {
    let commits = 0
    const url = await through((request) => {
      if (isCommit(request) && ++commits === 20) child.kill(signal)
      return request
    })
    const { report, saved, status } = await record([url, "--json", ...bounded(1_000_000)])
    expect(status).toBe(130)
    expect(report()).toMatchObject({ verdict: "unknown", dropped: true, histories: [] })
    const { committed, failed, unknown } = report().recordings[0]!
    expect(committed + failed + unknown).toBeGreaterThanOrEqual(20)
    expect(saved[0]!.match(/\n/g)).toHaveLength(2 * (committed + failed + unknown))
  })

  test("a server that runs another isolation level is refused", async () => {
    const url = await through((request) => request.replace("repeatable read", "read committed "))
    expect(await record([url, "--isolation", "repeatable-read", ...bounded(10)]))
      .toMatchObject(refusal(/cannot start 8 clients: .* at read committed instead of repeatable read\n$/))
  })

  test("clients that do not see the table are refused", async () => {
    expect(await record([`${postgres.url()}?options=-csearch_path%3Dpg_temp`, ...bounded(10)]))
      .toMatchObject(refusal(/cannot start 8 clients: relation "lockstep_\w+" does not exist \(42P01\)\n$/))
  })

  test("a run in which nothing commits is undecided", async () => {
    const url = await through((request) => request.replace("COMMIT\0", "ABORT \0"))
    const { report, status } = await record([url, "--workload", "list-append", "--json", ...bounded(20)])
    expect(status).toBe(3)
    expect(report()).toMatchObject({ verdict: "unknown", recordings: [{ committed: 0, failed: 20, unknown: 0 }] })
  })

  test("a table that cannot be dropped is named, and the run is undecided", async () => {
    const url = await through((request) => request.replace("DROP TABLE", "DROP INDEX"))
    const { report, status, stderr } = await record([url, "--workload", "list-append", "--json", ...bounded(50)])
    await postgres.query(/; run (DROP TABLE .*)\n$/.exec(stderr)![1]!)
    expect(status).toBe(3)
    expect(report()).toMatchObject({ dropped: false })
  })

  test.for(["list-append", "rw-register"])("one lost commit of %s fails the weakest level", async (workload) => {
    const writers = new Set<unknown>()
    let isDropped = false
    const url = await through((request, { client, server }) => {
      if (request.includes("INSERT")) writers.add(client)
      if (isDropped || !isCommit(request) || !writers.has(client)) return request
      isDropped = true
      // The reply to ABORT is withheld. A COMMIT outside a transaction succeeds.
      server.unpipe(client).once("data", () => {
        server.write(request, "latin1")
        server.pipe(client)
      }).resume()
      return request.replace("COMMIT\0", "ABORT \0")
    })
    const flags = ["--workload", workload, "--isolation", "read-committed", "--level", "read-uncommitted"]
    const { status, stdout } = await record([url, ...flags, ...bounded(200)])
    expect(status).toBe(1)
    expect(stdout).toMatch(/^lost commits in \S+ 1 acknowledged, but missing at the end; .*\.edn:\d+\)$/m)
    expect(stdout).toContain("promises monotonic-atomic-view: violated")
  })

  test("clients and final reads are spread over the hosts, and skip one that is down", async () => {
    const readers = new Set<number>()
    const ports = await Promise.all([0, 1].map((n) =>
      postgresProxy(postgres.port, (request) => {
        if (request.includes("ANY(")) readers.add(n)
        return request
      })
    ))
    const hosts = [...await freePorts(1), ...ports].map((port) => `127.0.0.1:${port}`)
    const url = postgres.url().replace(/@.*\//, `@${hosts.join()}/`)
    const { report, status } = await record([
      url,
      "--isolation",
      "read-committed",
      "--level",
      "read-committed",
      "--json",
      ...bounded(100)
    ])
    expect(status).toBe(0)
    expect(Object.keys(report().recordings[0]!.hosts).sort()).toEqual(hosts.slice(1).sort())
    expect(readers.size).toBe(2)
  })

  describe("in this process", () => {
    const { signal } = new AbortController()
    const tableAt = (url: string) => new PostgresTable({ pg: loadPg()!, url, timeoutMs: 900_000 }, "serializable")

    const recordThrough = async (interfere: Interference, prepare?: (table: string) => Promise<unknown>) => {
      const table = tableAt(await through(interfere))
      await table.create(signal)
      await prepare?.(table.name)
      const file = join(directory, `${table.name}.edn`)
      const options = { clients: 2, seconds: 900, transactions: 80, seed: 1, signal }
      const recording = await recordWorkload(table, "list-append", file, options).finally(() => table.drop())
      const report = (await verifyRecording(recording, "serializable")).transactions!
      return { recording, report, text: readFileSync(file, "utf8") }
    }

    test("a connection lost at COMMIT is unknown, and the client continues as a new process", async () => {
      let commits = 0
      const { recording, report, text } = await recordThrough((request, { client }) => {
        // The server still receives the COMMIT, so a failure in the history would be an aborted read.
        if (isCommit(request) && ++commits <= 5) client.destroy()
        return request
      })
      expect(recording.unknown).toBe(5)
      expect(report.verdict).toBe("ok")
      const lost = [...text.matchAll(/:type :info, (:process \d+,)/g)]
      expect(lost).toHaveLength(5)
      for (const { 0: event, 1: process, index } of lost)
        expect(text.slice(index + event.length)).not.toContain(process)
    })

    test("a connection lost before COMMIT is a failure", async () => {
      let writes = 0
      const { recording, report, text } = await recordThrough((request, { client, server }) => {
        if (!request.includes("INSERT") || ++writes > 5) return request
        for (const socket of [client, server]) socket.destroy()
        return ""
      })
      expect(recording).toMatchObject({ unknown: 0, errors: { "the connection was lost": 5 } })
      expect(report.verdict).toBe("ok")
      expect(text).not.toMatch(/:process [^01]/)
    })

    test("a timeout at COMMIT is unknown, and the abandoned transaction does not block the DROP", async () => {
      let isAbandoned = false
      const url = await through((request, { client }) => {
        if (!isCommit(request)) return request
        // The server never learns that the client has left.
        client.removeAllListeners("data").removeAllListeners("end")
        isAbandoned = true
        return ""
      })
      const server = { pg: loadPg()!, url, timeoutMs: 900_000 }
      const table = new PostgresTable(server, "serializable")
      await table.create(signal)
      // On a slow machine, an earlier statement may reach the limit, or the server may end the session first.
      await until("a timeout at COMMIT", async () => {
        isAbandoned = false
        const session = await table.connect("list-append", signal)
        server.timeoutMs = 200
        const error = await session.transact([["append", 1, 1]]).catch((error: unknown) => error) as DatabaseError
        server.timeoutMs = 900_000
        if (isAbandoned) expect(error.applied).toBeUndefined()
        return isAbandoned && error.message === "no answer within 0.2 s"
      })
      await table.drop()
    })

    test("a write by someone else appears as an anomaly", async () => {
      const foreign = (table: string) =>
        postgres.query(`INSERT INTO ${table} SELECT 'list ' || key, '{-1}' FROM generate_series(0, 7) AS key`)
      const { report } = await recordThrough((request) => request, foreign)
      expect(report.anomalies.map(({ name }) => name)).toContain("thin-air-read")
    })

    test("an existing table of the same name is neither used nor dropped", async () => {
      const table = tableAt(postgres.url())
      await postgres.query(`CREATE TABLE ${table.name} ()`)
      await expect(table.create(signal)).rejects.toThrow("already exists")
      await table.drop()
      expect(await tables()).toContain(table.name)
      await postgres.query(`DROP TABLE ${table.name}`)
    })

    test("a table whose creation was not acknowledged is dropped", async () => {
      const table = tableAt(
        await through((request, { client }) => {
          if (request.includes("CREATE TABLE")) client.destroy()
          return request
        })
      )
      await expect(table.create(signal)).rejects.toThrow("the connection was lost")
      await until("the table", async () => (await tables()).includes(table.name))
      await table.drop()
    })
  })
})

describe.skipIf(!hasPostgres || !hasOpenssl)("over TLS (needs PostgreSQL, pg and the openssl command)", () => {
  let postgres: Postgres

  beforeAll(async () => {
    const settings = ["autovacuum=off", "bgwriter_lru_maxpages=0", "wal_buffers=16MB"]
    postgres = await startPostgres({ tls: true, access: ["hostssl all all 127.0.0.1/32 scram-sha-256"], settings })
  })
  afterAll(() => postgres.stop())

  test.for(Object.entries(promises))("a healthy server at %s keeps %s", async ([isolation, level]) => {
    const run = await record([postgres.url(), "--isolation", isolation, "--level", level, "--json", ...bounded(300)])
    expect(run).toMatchObject({ status: 0, stderr: expect.stringMatching(/^(running .*\n){2}$/) })
    expect(run.report()).toMatchObject({ promisedVerdict: "ok", recordings: [{ lost: 0 }, { lost: 0 }] })
  })

  test.for(
    [
      ["off", "list-append", 1],
      ["off", "rw-register", 1],
      ["on", "list-append", 0]
    ] as const
  )("a crash with synchronous_commit=%s in %s exits with %i", async ([setting, workload, status]) => {
    // The command is paused twice, and the WAL writer in between, so that the loss does not depend on timing.
    let requests = 0
    const port = await postgresProxy(postgres.port, (request) => {
      if (++requests === 200 || requests === 800) child.kill("SIGSTOP")
      return request
    })
    const url = `${postgres.url(port)}?sslmode=verify-ca&sslrootcert=${postgres.directory}/server.crt`
      + `&options=-csynchronous_commit%3D${setting}`
    const running = record([url, "--workload", workload, "--json", ...bounded(600)])
    const [writer] = await postgres.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")
    await until("the first pause", () => requests >= 200)
    await postgres.query("CHECKPOINT")
    if (setting === "off") process.kill(writer as number, "SIGSTOP")
    child.kill("SIGCONT")
    await until("the second pause", () => requests >= 800).finally(() => process.kill(writer as number, "SIGKILL"))
    await postgres.crash().finally(() => child.kill("SIGCONT"))
    const run = await running
    expect(run.status).toBe(status)
    expect(Math.sign(run.report().recordings[0]!.lost!)).toBe(status)
    expect(run.report()).toMatchObject({ dropped: true })
  })
})
