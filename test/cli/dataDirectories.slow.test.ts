// Goal: an empty directory never founds a cluster by itself, and `init` keeps two clusters apart. Method: the commands
// in a temporary directory, with one server on free ports.
import { spawn } from "node:child_process"
import { once } from "node:events"
import * as fs from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const sharded = { groups: { 1: ["s1"] } }
const data = "lockstep-data/s1"
const unprepared = {
  status: 2,
  stderr: expect.stringMatching(/has no data, and is not initialized.*init --data \S+\n$/)
}

const project = () => {
  const cwd = temporaryDirectory()
  const at = (name) => join(cwd, name)
  const run = (line) => spawnSync(process.execPath, [main(), ...line.split(" ")], { cwd, encoding: "utf8" })
  const succeed = (line) => expect(run(line), line).toMatchObject({ status: 0 })
  const file = () => JSON.parse(fs.readFileSync(at("lockstep.json"), "utf8"))
  const edit = (fields) => fs.writeFileSync(at("lockstep.json"), JSON.stringify({ ...file(), ...fields }))

  /** Plain `init`, after which the server gets free ports. */
  const init = async (fields = {}) => {
    succeed("init --servers 1")
    const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
    edit({ servers: { s1: { peers, clients, http } }, ...fields })
  }

  /** Runs `work` if the server starts, stops the server, and returns how it has ended. */
  const serve = async (flags = [], work = () => {}) => {
    const server = spawn(process.execPath, [main(), "serve", ...flags], { cwd })
    onTestFinished(() => void server.kill("SIGKILL"))
    const closed = once(server, "close")
    let stderr = ""
    server.stderr.on("data", (text) => stderr += text)
    await until("the server to start or exit", () => stderr.includes("serves clients") || server.exitCode !== null)
    if (server.exitCode === null) await work()
    server.kill("SIGTERM")
    return { status: (await closed)[0], stderr }
  }
  const whileServing = async (work) => expect(await serve([], work)).toMatchObject({ status: 0 })
  const writeKey = () =>
    whileServing(async () => {
      if (file().groups !== undefined) await until("group 1 to join", () => run("admin join 1").status === 0)
      succeed("put key kept --timeout 300")
    })
  const expectKey = () => whileServing(() => expect(run("get key --timeout 300").stdout).toBe("kept\n"))
  const listing = () => fs.readdirSync(cwd, { recursive: true }).sort()
  return { at, edit, expectKey, file, init, listing, run, serve, succeed, writeKey }
}

describe.each([["without", {}], ["with", sharded]])("%s shards", (_, fields) => {
  test("a server whose directory has vanished writes nothing, and has its keys when the directory returns", async () => {
    const { at, expectKey, init, listing, run, serve, writeKey } = project()
    await init(fields)
    await writeKey()
    fs.renameSync(at("lockstep-data"), at("away"))
    const before = listing()
    expect(run("init --servers 1").status).toBe(2)
    expect(await serve(["--trace", "trace.ndjson"])).toMatchObject(unprepared)
    // A start with --join must leave nothing that a start without it would accept.
    expect(await serve(["--id", "s1", "--join"])).toMatchObject(unprepared)
    expect(listing()).toEqual(before)

    fs.mkdirSync(at(`${data}/lost+found`), { recursive: true })
    expect(await serve()).toMatchObject(unprepared)
    fs.rmSync(at("lockstep-data"), { recursive: true })
    fs.renameSync(at("away"), at("lockstep-data"))
    // Earlier releases wrote no such file.
    fs.rmSync(at(`${data}/initialized`))
    expect(run(`init --data ${data}`)).toMatchObject({
      status: 2,
      stderr: `${data}: already has data, and was not changed\n`
    })
    await expectKey()
  })

  test("a cluster file that is written again takes the name of its data", async () => {
    const { at, expectKey, file, init, writeKey } = project()
    await init(fields)
    await writeKey()
    const { cluster } = file()
    fs.rmSync(at("lockstep.json"))
    await init(fields)
    expect(file().cluster).toBe(cluster)
    await expectKey()
  })

  test("restore accepts a prepared directory, and a server that is one level off names the right one", async () => {
    const [old, { expectKey, init, serve, succeed }] = [project(), project()]
    await old.init(fields)
    await old.writeKey()
    old.succeed(`admin backup monday --data ${data}`)
    await init(fields)
    succeed(`restore ${old.at("monday")} --cluster lockstep.json --data lockstep-data`)
    expect(await serve(["--data", "lockstep-data"]))
      .toMatchObject({ status: 2, stderr: expect.stringContaining(`${data} holds the data of s1`) })
    await expectKey()
  })
})

test("a prepared directory outlasts a copy, a new name, another storage, sharding and a failed first start", async () => {
  const [first, { at, edit, expectKey, file, serve, writeKey }] = [project(), project()]
  await first.init()
  fs.cpSync(first.at("."), at("."), { recursive: true })
  edit({ cluster: "other", storage: "sqlite", ...sharded })
  const taken = createServer().listen(Number(file().servers.s1.clients.split(":")[1]), "127.0.0.1")
  await once(taken, "listening")
  const failed = await serve().finally(() => taken.close())
  expect(failed).toMatchObject({ status: 2, stderr: expect.stringContaining("in use") })
  await writeKey()
  await expectKey()
})

describe("after plain init, a serve without --data", () => {
  test.each(["--data volume", "--cluster copy/cluster.json --id s1 --data volume"])(
    "is refused after serve %s",
    async (flags) => {
      const { at, init, serve, succeed } = project()
      await init()
      fs.cpSync(at("lockstep.json"), at("copy/cluster.json"))
      succeed("init --data volume")
      expect(await serve(flags.split(" "))).toMatchObject({ status: 0 })
      expect(await serve()).toMatchObject(unprepared)
    }
  )

  test("is refused after a restore into another directory, unless that is another cluster's", async () => {
    const [old, { at, file, init, listing, serve, succeed }] = [project(), project()]
    await old.init()
    await old.writeKey()
    old.succeed(`admin backup monday --data ${data}`)
    await init()
    fs.writeFileSync(at("other.json"), JSON.stringify({ ...file(), cluster: "other" }))
    succeed(`restore ${old.at("monday")} --cluster other.json --data other`)
    succeed(`restore ${old.at("monday")} --cluster lockstep.json --data restored --check`)
    expect(listing()).toContain(`${data}/initialized`)
    old.succeed(`restore monday --cluster ${at("lockstep.json")} --data ${at("restored")}`)
    expect(await serve()).toMatchObject(unprepared)
  })

  test("starts after a serve through a link to the default directory, and after a refused one", async () => {
    const { at, init, listing, serve } = project()
    await init()
    expect(await serve(["--data", "misspelled"])).toMatchObject(unprepared)
    fs.symlinkSync(data, at("link"))
    expect(await serve(["--data", "link"])).toMatchObject({ status: 0 })
    expect(listing()).toContain(`${data}/initialized`)
    expect(await serve()).toMatchObject({ status: 0 })
  })
})

test("init --data writes only its empty file, and can be repeated until the directory has data", () => {
  const { at, listing, run, succeed } = project()
  succeed("init --data a/b")
  expect(JSON.parse(run("init --data a/b --json").stdout)).toEqual({ data: "a/b" })
  expect(listing()).toEqual(["a", "a/b", "a/b/initialized"])
  expect(fs.statSync(at("a/b/initialized")).size).toBe(0)
  expect(fs.statSync(at("a/b")).mode & 0o777).toBe(0o700)
  expect(run("init --data a/b/initialized"))
    .toMatchObject({ status: 2, stderr: expect.stringMatching(/^a\/b\/initialized: cannot write: .*\n$/) })
})

test("init --data refuses the flags of a cluster file", () => {
  const { listing, run } = project()
  expect(run("init --data a --servers 1"))
    .toMatchObject({ status: 2, stderr: "--data writes no cluster file, so it takes no --servers\n" })
  expect(listing()).toEqual([])
})

test("a command of one project does not write into the cluster of another on the same ports", async () => {
  const [ours, theirs] = [project(), project()]
  await theirs.init()
  await ours.init({ servers: theirs.file().servers })
  expect(ours.file().cluster).toMatch(/^local-[0-9a-f]{8}$/)
  const ended = await theirs.serve([], () => {
    theirs.succeed("put key kept --timeout 300")
    expect(ours.run("put key overwritten --timeout 2").status).toBe(2)
    expect(theirs.run("get key --timeout 300").stdout).toBe("kept\n")
  })
  expect(ended.status).toBe(0)
})
