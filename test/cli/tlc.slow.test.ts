// Goal: `lockstep tlc` saves models that run elsewhere, and distributes a search over workers.
// Method: run the commands, and run the saved files with only TLC's jar.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { spawn } from "node:child_process"
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { loadModels } from "../../check/models/table/load.ts"
import { projectJar } from "../../check/models/compare/TlcModel.ts"
import { withoutStatistics } from "../../check/tools/tlc/withoutStatistics.ts"
import { hasJava } from "../support/hasJava.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))
const dir = temporaryDirectory()

const pinned = (name: string) => loadModels().find((model) => model.name === name)!.pinned!

interface Ended {
  readonly status: number | null
  readonly text: string
}

/** A command under way; `said` is what it has written so far. */
const begin = (...args: ReadonlyArray<string>) => {
  const child = spawn(process.execPath, [main(), "tlc", ...args], { stdio: ["ignore", "pipe", "pipe"] })
  let text = ""
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (more: string) => text += more)
  const ended = new Promise<Ended>((resolve) => child.on("close", (status) => resolve({ status, text })))
  const said = async (what: RegExp) => {
    while (!what.test(text) && child.exitCode === null) await new Promise((resolve) => setTimeout(resolve, 100))
    expect(text).toMatch(what)
  }
  return { child, ended, said }
}

describe("Bad usage", () => {
  it.each([
    [[], /a model name is required/],
    [["--join", "127.0.0.1", "election"], /--join takes no model/],
    [["election", "--listen", "127.0.0.1"], /--listen goes with --distributed/],
    [["election", "--distributed", "--listen", "a:b"], /--listen a:b: expected HOST or HOST:PORT/],
    [["election", "--save", join(root, "package.json")], /package.json: cannot be written/]
  ])("%j is refused in one line, with exit code 2", async (args, line) => {
    const { status, text } = await begin(...args).ended
    expect({ status, lines: text.trim().split("\n").length }).toEqual({ status: 2, lines: 1 })
    expect(text).toMatch(line)
  })
})

it("--save adds a second model's modules to a directory, and never overwrites a user's file", async () => {
  const folder = join(dir, "shared")
  expect(await begin("one-server", "--save", folder, "--json").ended).toMatchObject({
    status: 0,
    text: expect.stringContaining(`"module": "MCOneServer"`)
  })
  expect(await begin("chunks", "--save", folder).ended).toMatchObject({ status: 0 })
  writeFileSync(join(folder, "Raft.tla"), "my own")
  const { status, text } = await begin("kv-retry", "--save", folder).ended
  expect(status).toBe(0)
  expect(text).toContain("MCKvRetry")
  expect(await begin("window", "--save", folder).ended).toEqual({
    status: 2,
    text: expect.stringMatching(/Raft.tla already exists.*\n$/)
  })
  expect([readFileSync(join(folder, "Raft.tla"), "utf8"), readdirSync(folder).includes("MCWindow.tla")]).toEqual([
    "my own",
    false
  ])
})

describe.skipIf(!hasJava)("With Java", () => {
  it.each([["chunks", "MCChunks"], ["kv-retry", "MCKvRetry"], ["disk", "MCDisk"]])(
    "%s, saved, runs with the jar and nothing else, and has the pinned numbers",
    async (name, module) => {
      const folder = join(dir, name)
      const { status, text } = await begin(name, "--save", folder).ended
      expect({ status, text }).toMatchObject({
        status: 0,
        text: expect.stringContaining(`-config ${module}.cfg ${module}.tla`)
      })
      const head = readFileSync(join(folder, `${module}.tla`), "utf8").split("\n").slice(0, 2)
      expect(head).toEqual([
        `---- MODULE ${module} ----`,
        `(* Model ${name} of Lockstep, with all modules that it extends:`
      ])
      copyFileSync(
        await Effect.runPromise(projectJar.pipe(Effect.provide(NodeServices.layer))),
        join(folder, "tla2tools.jar")
      )
      const ran = spawnSync("java", [
        "-XX:TieredStopAtLevel=1",
        `-Djava.io.tmpdir=${folder}`,
        withoutStatistics(dir),
        "-cp",
        "tla2tools.jar",
        "tlc2.TLC",
        "-config",
        `${module}.cfg`,
        `${module}.tla`
      ], {
        cwd: folder,
        encoding: "utf8"
      })
      const { distinct, generated } = pinned(name)
      expect(ran.stdout).toContain(
        `${generated} states generated, ${distinct} distinct states found, 0 states left on queue.`
      )
      expect([ran.status, readdirSync(folder).includes("models.json")]).toEqual([0, false])
    }
  )

  it("two workers that join find the pinned states, and leave action properties undecided", async () => {
    const server = `127.0.0.1:${(await freePorts(1))[0]}`
    const serving = begin("unpruned", "--distributed", "--listen", server)
    const first = begin("--join", server, "--workers", "1")
    await serving.said(/a worker's thread has joined, 1 now/)
    // It rests until the second is there, which would come too late otherwise when that takes it long.
    const java = Number(spawnSync("pgrep", ["-P", String(first.child.pid)], { encoding: "utf8" }).stdout)
    process.kill(java, "SIGSTOP")
    const workers = [first, begin("--join", server, "--workers", "1")]
    await serving.said(/a worker's thread has joined, 2 now/)
    process.kill(java, "SIGCONT")
    const { status, text } = await serving.ended
    const distinct = / undecided, ([\d,]+) distinct states/.exec(text)?.[1]?.replaceAll(",", "")
    expect({ status, distinct }).toEqual({ status: 3, distinct: String(pinned("unpruned").distinct) })
    expect(text).toMatch(/all invariants hold; .* to check .*RefinesReplicatedLog/)
    for (const { ended } of workers)
      expect(await ended).toMatchObject({
        status: 0,
        text: expect.stringContaining(`the server at ${server} has finished`)
      })
  })

  it("an interrupted server ends its workers, and reports that the model was stopped", async () => {
    const server = `127.0.0.1:${(await freePorts(1))[0]}`
    const serving = begin("two-requests", "--distributed", "--listen", server)
    const worker = begin("--join", server, "--workers", "1")
    await serving.said(/joined, 1 now/)
    serving.child.kill("SIGINT")
    expect(await serving.ended).toMatchObject({ status: 130, text: expect.stringMatching(/two-requests: stopped/) })
    expect([0, 3]).toContain((await worker.ended).status)
  })

  it("a worker that is interrupted while it waits for a server exits with 130", async () => {
    const worker = begin("--join", `127.0.0.1:${(await freePorts(1))[0]}`)
    await worker.said(/waiting for a server/)
    worker.child.kill("SIGINT")
    expect(await worker.ended).toMatchObject({ status: 130 })
  })
})
