// Goal: every command ends on SIGINT and SIGTERM, whatever its main thread is doing. Method: a preloaded module reports
// when the command listens for signals, and can then block the main thread.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { constants } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()

/** Nothing ever writes to this named pipe. */
const pipe = join(directory, "pipe")
execFileSync("mkfifo", [pipe])
const noServer = ["--servers", `127.0.0.1:${(await freePorts(1))[0]}`, "--timeout", "600"]

const lease = (name: string): string => join(import.meta.dirname, "../../examples/protocols/lease", name)

/** Arguments that make each command compute or wait. The preloaded module keeps the short commands alive. */
const commands: Readonly<Record<string, ReadonlyArray<string>>> = {
  check: [],
  models: [],
  explore: ["bench", "--workers", "1"],
  tlc: ["bench"],
  equal: ["bench"],
  twin: [lease("Lease.tla"), "twin.ts"],
  cover: [lease("Lease.tla"), lease("driver.ts")],
  follow: [lease("Lease.tla"), "-"],
  fuzz: ["--runs", "1000000"],
  scenario: [join(import.meta.dirname, "../../check/models/scenarios")],
  playground: ["--html", "playground.html"],
  labs: [],
  zoo: [],
  validate: [join(import.meta.dirname, "../../traces/request.ndjson")],
  conform: ["-"],
  drive: [
    "--runs",
    "1000000",
    "--",
    process.execPath,
    join(import.meta.dirname, "../../examples/adapters/typescript/main.ts")
  ],
  verify: ["-"],
  init: [],
  get: ["k", ...noServer],
  put: ["k", "v", ...noServer],
  append: ["k", "v", ...noServer],
  cas: ["k", "v", "w", ...noServer],
  delete: ["k", ...noServer],
  watch: ["k", ...noServer],
  admin: ["status"],
  restore: [pipe, "--cluster", pipe],
  nemesis: ["--seconds", "600"],
  prove: ["--workers", "1"]
}

/** These shut down gracefully: see localCluster.slow.test.ts, lock.slow.test.ts and record.slow.test.ts. */
const graceful = ["serve", "lock", "record"]

/** The exit code as a shell reports it. `block` is code that the main thread runs just before the signal. */
const exitCodeAfter = async (signal: NodeJS.Signals, args: ReadonlyArray<string>, block = ""): Promise<number> => {
  const preloaded = `
    import fs from "node:fs"
    import { isMainThread } from "node:worker_threads"
    const poll = isMainThread && setInterval(() => {
      if (process.listenerCount("SIGTERM") === 0) return
      clearInterval(poll)
      const alive = setInterval(() => {}, 1000)
      process.once("${signal}", () => clearInterval(alive))
      fs.writeSync(3, "listening")
      ${block}
    }, 10)`
  const preload = ["--import", `data:text/javascript,${encodeURIComponent(preloaded)}`]
  const child = spawn(process.execPath, [...preload, main(), ...args], {
    cwd: directory,
    env: { ...process.env, TMPDIR: directory },
    stdio: ["pipe", "ignore", "ignore", "pipe"],
    timeout: 60_000,
    killSignal: "SIGKILL"
  })
  child.stdio[3]!.once("data", () => child.kill(signal))
  const [code, killedBy] = await once(child, "exit") as [number | null, NodeJS.Signals]
  return code ?? 128 + constants.signals[killedBy]
}

const options = { timeout: 240_000 }

it("this file covers every command that --help lists", () => {
  const help = execFileSync(process.execPath, [main(), "--help"], { encoding: "utf8" })
  const listed = Array.from(help.matchAll(/^ {2}([a-z]+) {2,}[A-Z]/gm), ([, name]) => name!)
  expect(listed.toSorted()).toEqual([...Object.keys(commands), ...graceful].toSorted())
})

it.for(Object.entries(commands).map(([name, args], n) => [name, n % 2 === 0 ? "SIGTERM" : "SIGINT", args] as const))(
  "%s exits with 130 on %s",
  options,
  async ([name, signal, args]) => expect(await exitCodeAfter(signal, [name, ...args])).toBe(130)
)

it.concurrent.for(
  [
    ["conform", "SIGTERM", "an endless loop", "for (;;);"],
    ["conform", "SIGINT", "a blocking read", `fs.readFileSync(${JSON.stringify(pipe)})`],
    ["verify", "SIGTERM", "a blocking wait", "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)"],
    ["get", "SIGTERM", "a blocking read", `fs.readFileSync(${JSON.stringify(pipe)})`],
    ["models", "SIGINT", "an endless loop", "for (;;);"]
  ] as const
)("%s exits with 130 on %s during %s", options, async ([name, signal, , block], { expect }) => {
  expect(await exitCodeAfter(signal, [name, ...commands[name]!], block)).toBe(130)
})
