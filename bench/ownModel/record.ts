/** `record.ts NAME…` starts a Redis server, runs the tests of those names on it, and writes their histories. */
import { Redis } from "ioredis"
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { gzipSync } from "node:zlib"
import { Recorder } from "../../entries/linearizability.ts"
import type { Json, Operation } from "../../entries/linearizability.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { Missing, program } from "../cluster/commandLine.ts"
import { recordingOf } from "./cases.ts"
import { CAPACITY, priorityOf } from "./models.ts"

/** A connection, which records the operation `op` while `perform` runs. An error is an unknown outcome. */
type Client = (op: string, value: Json, perform: (redis: Redis) => Promise<unknown>) => Promise<unknown>
type Test = (connect: (count: number) => Promise<ReadonlyArray<Client>>) => Promise<unknown>

let lastElement = 0

/** An update with a new element, and without an output. */
const insert = (
  client: Client,
  op: string,
  perform: (redis: Redis, n: number) => Promise<unknown>
): Promise<unknown> => {
  const n = ++lastElement
  return client(op, n, async (redis) => void await perform(redis, n))
}

const numberOf = (reply: string | null | undefined): number | null => typeof reply === "string" ? Number(reply) : null
const chance = (probability: number): boolean => Math.random() < probability
const pause = (): Promise<void> => sleep(3 * Math.random())

const repeat = async (times: number, action: (turn: number) => Promise<unknown>): Promise<void> => {
  for (let turn = 0; turn < times; turn++) await action(turn)
}

const lossy = async <Reply>(request: Promise<Reply>): Promise<Reply> => {
  const reply = await request
  if (chance(0.01)) throw new Error("the reply is lost")
  return reply
}

const tests: Readonly<Record<string, Test>> = {
  // Three producers and three consumers.
  "redis-queue": async (connect) =>
    Promise.all((await connect(6)).map((client, index) =>
      repeat(150, async () => {
        if (index < 3) await insert(client, "enqueue", (redis, n) => lossy(redis.rpush("queue", n)))
        else await client("dequeue", null, async (redis) => numberOf(await lossy(redis.lpop("queue"))))
        await pause()
      })
    )),

  "redis-stack": async (connect) => {
    const clients = await connect(8)
    await repeat(100, () =>
      Promise.all(clients.map((client) =>
        chance(0.5)
          ? insert(client, "push", (redis, n) => redis.rpush("stack", n))
          : client("pop", null, async (redis) => numberOf(await redis.rpop("stack")))
      )))
  },

  // Each priority has a list, and LMPOP takes from the first list that is not empty.
  "redis-priorities": async (connect) =>
    Promise.all((await connect(4)).map((client) =>
      repeat(150, () =>
        chance(0.5)
          ? insert(client, "enqueue", (redis, job) => redis.rpush(`jobs${priorityOf(job)}`, job))
          : client(
            "dequeue",
            null,
            async (redis) => numberOf((await redis.lmpop(3, "jobs0", "jobs1", "jobs2", "LEFT"))?.[1][0])
          ))
    )),

  // The fault: late in the test, one client returns the list that it has cached 20 turns earlier.
  "redis-capped-bad": async (connect) =>
    Promise.all((await connect(12)).map((client, index) => {
      const replies: Array<ReadonlyArray<number>> = []
      return repeat(100, async (turn) => {
        if ((turn + index) % 2 === 1) {
          await insert(client, "append", (redis, n) => redis.multi().rpush("log", n).ltrim("log", -CAPACITY, -1).exec())
        } else {
          await client("read", null, async (redis) => {
            replies[turn] = (await redis.lrange("log", 0, -1)).map(Number)
            return replies[index === 0 && turn === 90 ? turn - 20 : turn]
          })
        }
        await pause()
      })
    }))
}

const record = async (test: Test, port: number): Promise<ReadonlyArray<Operation>> => {
  const recorder = new Recorder()
  const connections: Array<Redis> = []
  const connect = async (): Promise<Client> => {
    // The client retries until the server listens.
    const redis = new Redis(port, "127.0.0.1").on("error", () => {})
    connections.push(redis)
    await redis.ping()
    const plain: { readonly call: Client } = { call: (_op, _value, perform) => perform(redis) }
    const { call } = recorder.wrap(plain, { call: (op, value) => ({ op, key: "k", value }) })
    return (...args) => call(...args).catch(() => {})
  }
  try {
    await test((count) => Promise.all(Array.from({ length: count }, connect)))
    return recorder.history().operations()
  } finally {
    for (const redis of connections) redis.disconnect()
  }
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

await program(
  {},
  (_, names) => {
    if (names.length > 0 && names.every((name) => Object.hasOwn(tests, name))) return new Set(names)
    throw new Error(`expected some of ${Object.keys(tests).join(", ")}`)
  },
  async (names) => {
    const [port] = await freePorts(1)
    const server = spawn("redis-server", ["--bind", "127.0.0.1", "--port", `${port}`, "--save", ""], {
      stdio: "ignore"
    })
    await once(server, "spawn").catch(() => Promise.reject(new Missing("redis-server is not on the PATH")))
    try {
      for (const name of names)
        writeFileSync(recordingOf(name), gzipSync(linesOf(await record(tests[name]!, port!)), { level: 9 }))
      return true
    } finally {
      server.kill()
    }
  },
  { allowPositionals: true }
)
