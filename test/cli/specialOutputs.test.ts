// Goal: an output replaces a regular file or a symbolic link, and never a named pipe or a socket. Method: each kind of
// writer, on files that the test creates. No test names a device, which a faulty writer would replace under root.
import { once } from "node:events"
import * as fs from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { execFileSync, spawnSync } from "../../check/tools/support/childProcess.ts"
import { backUp, start } from "../../entries/replica.ts"
import { framesOfState } from "../../src/shell/backup/BackupFile.ts"
import { counter } from "../src/replica/server/Site.ts"
import { long } from "../support/long.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const inputs = temporaryDirectory()

/** Throws the exit code and stderr of a failure. */
const lockstep = (...args) => {
  const { status, stderr } = spawnSync(process.execPath, [main(), ...args], { cwd: inputs, encoding: "utf8" })
  if (status !== 0) throw new Error(`exit ${status}: ${stderr}`)
}

beforeAll(async () => {
  const write = (name, content) => fs.writeFileSync(join(inputs, name), content)
  const s1 = { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http: "127.0.0.1:3" }
  const about = { cluster: "c", index: 7, term: 3, date: "2027-01-04T12:00:00.000Z" }
  write("lockstep.json", JSON.stringify({ cluster: "c", servers: { s1 } }))
  write("backup", Buffer.concat([...framesOfState(() => ["0 1 1:k 1:v 0 "], about)]))
  const put = { client: 0, op: "put", key: "a", value: "1", call: 0, return: 1 }
  const get = { client: 0, op: "get", key: "a", output: "1", call: 2, return: 3 }
  write("history.jsonl", `${JSON.stringify(put)}\n${JSON.stringify(get)}\n`)
  lockstep("restore", "backup", "--cluster", "lockstep.json", "--data", "store")
  await using node = await start(counter, { data: join(inputs, "machine"), timeout: "1 minute", logLevel: "None" })
  await node.submit(7)
})

describe.each([
  ["admin backup", "exit 2: ", async (file) => lockstep("admin", "backup", file, "--data", "store/s1")],
  ["--html", "exit 2: ", async (file) => lockstep("verify", "history.jsonl", "--html", file)],
  ["backUp", "", (file) => backUp(counter, { data: join(inputs, "machine"), file })]
])("%s", (_, prefix, writeTo) => {
  const expectRefused = async (file, kind) => {
    const line = await writeTo(file).then(() => "success", ({ message }) => message.trimEnd())
    expect(line).toBe(
      `${prefix}${file}: cannot be written: the path is a ${kind}, and only a regular file can be replaced`
    )
  }

  test("refuses a named pipe, also through a link, and a socket", async () => {
    const directory = temporaryDirectory()
    const [link, pipe, socket] = ["link", "pipe", "socket"].map((name) => join(directory, name))
    execFileSync("mkfifo", [pipe])
    fs.symlinkSync(pipe, link)
    const server = createServer().listen(socket)
    onTestFinished(() => void server.close())
    await once(server, "listening")
    await expectRefused(pipe, "named pipe")
    await expectRefused(link, "named pipe")
    await expectRefused(socket, "socket")
    expect(fs.readdirSync(directory).sort()).toEqual(["link", "pipe", "socket"])
    expect([fs.lstatSync(link).isSymbolicLink(), fs.lstatSync(pipe).isFIFO(), fs.lstatSync(socket).isSocket()])
      .toEqual([true, true, true])
  })

  test("replaces a link but not its target, and a file in a linked directory", long, async () => {
    const directory = temporaryDirectory()
    const [latest, linked, monday] = ["latest", "linked", "monday"].map((name) => join(directory, name))
    await writeTo(monday)
    // The second name keeps the file system from reusing the inode.
    fs.linkSync(monday, join(directory, "kept"))
    const older = fs.statSync(monday).ino
    fs.symlinkSync("monday", latest)
    await writeTo(latest)
    expect([fs.lstatSync(latest).isFile(), fs.statSync(monday).ino]).toEqual([true, older])
    fs.symlinkSync(".", linked)
    await writeTo(join(linked, "monday"))
    expect(fs.statSync(monday).ino).not.toBe(older)
  })

  test("refuses a file of another kind", async () => {
    const notes = join(temporaryDirectory(), "notes")
    fs.writeFileSync(notes, "mine")
    await expect(writeTo(notes)).rejects.toThrow("the file exists, and is not a")
    expect(fs.readFileSync(notes, "utf8")).toBe("mine")
  })
})
