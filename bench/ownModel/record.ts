/** `record.ts NAME…` runs the tests of those names, each on a new server of Redis or PostgreSQL, and writes their histories. */
import { Redis } from "ioredis"
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { gzipSync } from "node:zlib"
import { Connection, loadPg } from "../../check/tools/record/Connection.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { Recorder } from "../../entries/linearizability.ts"
import type { Operation } from "../../entries/linearizability.ts"
import { hasPostgres, startPostgres } from "../../test/support/Postgres.ts"
import { Missing, program } from "../cluster/commandLine.ts"
import { recordingOf } from "./cases.ts"
import type { Client, Test } from "./loads.ts"
import { postgresTests } from "./postgresTests.ts"
import { redisTests } from "./redisTests.ts"

type Operations = ReadonlyArray<Operation>

const record = async <C>(
  test: Test<C>,
  open: () => Promise<C>,
  close: (connection: C) => void
): Promise<Operations> => {
  const recorder = new Recorder()
  using connections = new DisposableStack()
  const opened = async (): Promise<C> => connections.adopt(await open(), close)
  const connect = async (): Promise<Client<C>> => {
    const connection = await opened()
    const plain: { readonly call: Client<C> } = { call: (_op, _value, perform) => perform(connection) }
    const { call } = recorder.wrap(plain, { call: (op, value) => ({ op, key: "k", value }) })
    return (...args) => call(...args).catch(() => {})
  }
  await test((count) => Promise.all(Array.from({ length: count }, connect)), await opened())
  return recorder.history().operations()
}

const onRedis = async (test: Test<Redis>): Promise<Operations> => {
  const [port] = await freePorts(1)
  const server = spawn("redis-server", ["--bind", "127.0.0.1", "--port", `${port}`, "--save", ""], { stdio: "ignore" })
  await once(server, "spawn").catch(() => Promise.reject(new Missing("redis-server is not on the PATH")))
  const open = async (): Promise<Redis> => {
    // The client retries until the server listens.
    const redis = new Redis(port!, "127.0.0.1").on("error", () => {})
    await redis.ping()
    return redis
  }
  return record(test, open, (redis) => redis.disconnect()).finally(() => server.kill())
}

const onPostgres = async (test: Test<Connection>): Promise<Operations> => {
  if (!hasPostgres) throw new Missing("PostgreSQL is not installed")
  const { stop, url } = await startPostgres()
  const open = (): Promise<Connection> => Connection.open({ pg: loadPg()!, url: url(), timeoutMs: 10_000 })
  return record(test, open, (connection) => connection.close()).finally(stop)
}

/** Small numbers keep the file small: each time becomes its rank, and clients are numbered from 0. */
const linesOf = (history: ReadonlyArray<Operation>): string => {
  const times = history.flatMap((x) => x.return === null ? [x.call] : [x.call, x.return]).sort((a, b) => a - b)
  const clients = [...new Set(history.map((x) => x.client))]
  return history.map((x) => {
    const ranks = { call: times.indexOf(x.call), return: x.return === null ? null : times.indexOf(x.return) }
    return `${JSON.stringify({ ...x, ...ranks, client: clients.indexOf(x.client) })}\n`
  }).join("")
}

const known = [...Object.keys(redisTests), ...Object.keys(postgresTests)]

await program(
  {},
  (_, names) => {
    if (names.length > 0 && names.every((name) => known.includes(name))) return new Set(names)
    throw new Error(`expected some of ${known.join(", ")}`)
  },
  async (names) => {
    for (const name of names) {
      const history = await (name in redisTests ? onRedis(redisTests[name]!) : onPostgres(postgresTests[name]!))
      writeFileSync(recordingOf(name), gzipSync(linesOf(history), { level: 9 }))
    }
    return true
  },
  { allowPositionals: true }
)
