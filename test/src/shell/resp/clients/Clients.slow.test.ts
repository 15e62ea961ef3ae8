// Goal: unmodified Redis clients work with a cluster, and a refused command has no effect. Method: a small program for
// each client runs the same trials; then each client takes a lock while no majority responds. Only ioredis is among the
// dependencies: `node test/src/shell/resp/clients/install.ts` installs the others.
import { spawn } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { ServedCluster } from "../../../../support/ServedCluster.ts"
import { compile, librariesOf, lockLibraries, redisClients } from "./install.ts"
import type { RedisClient } from "./install.ts"
import { connect, eventually, expectHeard, record, undisturbed } from "./subscribers.ts"

const root = join(import.meta.dirname, "../../../../..")

const started = async (more?: object): Promise<ServedCluster> => {
  const cluster = await ServedCluster.make(more)
  cluster.start()
  await cluster.leader()
  return cluster
}

/** For trials of commands: a busy machine may take its time. */
let patient: ServedCluster
/** As it is usually. */
let usual: ServedCluster
beforeAll(async () => {
  ;[patient, usual] = await Promise.all([started({ commandTimeout: 600_000 }), started()])
  for (const client of redisClients) if (existsSync(client.needs)) compile(client)
})
afterAll(() => Promise.all([patient.remove(), usual.remove()]))

/** What the client's program says, line by line. */
const run = (client: RedisClient, server: string, mode: "commands" | "stalled") =>
  new Promise<ReadonlyArray<string>>((resolve) => {
    const [program, ...args] = client.command
    const child = spawn(program!, [...args, server.split(":")[1]!, mode, librariesOf(client), root], {
      stdio: ["ignore", "pipe", "pipe"]
    })
    let said = ""
    let complaint = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => said += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => complaint += text)
    child.on("close", () => resolve((said.endsWith("end\n") ? said : said + complaint).trimEnd().split("\n")))
  })

const trials = [
  "strings",
  "SET NX",
  "a lock is released by its holder",
  "a pipeline",
  "a transaction takes effect at one moment",
  "a transaction is refused when a watched key has changed",
  "counters",
  "several keys at once, and all of them",
  "keys that end, and a lock with a time limit",
  "another database is refused, and nothing is written",
  "2,000 keys at once"
]

const notThere = "not installed: node test/src/shell/resp/clients/install.ts"

/** All but those in Java try this, too. */
const more = "ends on conditions, and a lock with a token"

describe.each(redisClients.map((client) => [client.name, client] as const))("%s", (_, client) => {
  test("works as it comes", async ({ skip }) => {
    if (!existsSync(client.needs)) skip(notThere)
    const own = client.command[0] === "java" ? trials : trials.toSpliced(-2, 0, more)
    expect(await run(client, patient.ports.s2!.clients, "commands")).toEqual([
      ...own.map((name) => `${name}: ok`),
      "end"
    ])
  })
})

const locks: Readonly<Record<string, ReadonlyArray<string>>> = {
  "of npm": ["redlock", "redis-semaphore", "rate-limiter-flexible"],
  "of PyPI": ["redis-py, also extend and reacquire", "redlock-py", "pottery", "limits", "django-redis"]
}

describe("locks", () => {
  test.for(lockLibraries)("$name", async (client, { skip }) => {
    if (!existsSync(client.needs)) skip(notThere)
    expect(await run(client, patient.ports.s2!.clients, "commands")).toEqual([
      ...locks[client.name]!.map((name) => `${name}: ok`),
      "end"
    ])
  })
})

test("a client that takes a lock while no majority responds is not told that another client holds it", async () => {
  const leader = await usual.leader()
  const followers = usual.processes.filter(({ id }) => id !== leader)
  for (const follower of followers) follower.stop()
  const said = redisClients.filter(({ needs }) => existsSync(needs)).map((client) =>
    run(client, usual.ports[leader]!.clients, "stalled")
  )
  await sleep(6_000)
  for (const follower of followers) follower.goOn()
  for (const lines of await Promise.all(said))
    expect(lines).toEqual(["a lock taken while no majority answers: ok", "end"])
  expect(said.length).toBeGreaterThan(0)
})

test("a follower notifies ioredis of set, del and expired, in RESP2 and RESP3", async () => {
  const leader = await patient.leader()
  const follower = patient.ids.find((id) => id !== leader)!
  const writer = connect(patient, leader)
  expect(await writer.config("SET", "notify-keyspace-events", "KEA")).toBe("OK")
  await undisturbed(async () => {
    const [byKey, byEvent] = [connect(patient, follower), connect(patient, follower, 3)]
    await writer.flushdb()
    await writer.set("app/old", "1")
    expect(await byKey.psubscribe("__keyspace@0__:app/*")).toBe(1)
    expect(await byEvent.subscribe("__keyevent@0__:del", "__keyevent@0__:expired")).toBe(2)
    const [keys, events] = [record(byKey), record(byEvent)]

    await writer.mset("app/old", "1", "app/count", "1", "other", "1")
    await expectHeard(keys, "set app/count", "set app/old")
    await writer.incr("app/count")
    await expectHeard(keys, "set app/count")
    await writer.pexpire("app/count", 50)
    await expectHeard(keys, "expired app/count")
    await expectHeard(events, "expired app/count")
    await writer.flushdb()
    await expectHeard(keys, "del app/old")
    await expectHeard(events, "del app/old", "del other")
  })
})

test("a server without a quorum disconnects its subscribers", async () => {
  const subscriber = connect(usual, "s1")
  await subscriber.subscribe("__keyspace@0__:unchanged")
  const heard = record(subscriber)
  await Promise.all(usual.processes.slice(1).map((server) => server.kill()))
  await eventually(() => expect(heard[0]).toBe("closed"))
})
