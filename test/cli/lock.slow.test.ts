// Goal: `lockstep lock` runs its command only while it holds the lock, and exits as its help says.
// Method: run it against servers without Raft.
import { execFile, spawn } from "node:child_process"
import { once } from "node:events"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { afterEach, beforeEach, expect, test } from "vitest"
import { valueOf } from "../../src/kv/Map.ts"
import { set, tableOf } from "../../src/kv/Table.ts"
import { RespCluster } from "../src/client/RespCluster.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { until } from "../../check/tools/support/until.ts"

let cluster: RespCluster
beforeEach(async () => {
  cluster = await RespCluster.start()
})
afterEach(() => cluster.stop())

/** Runs it to its end; the command is a program of Node. */
const lock = (program: string, ...flags: ReadonlyArray<string>) => {
  const child = spawn(process.execPath, [
    main(),
    "lock",
    "l",
    "--servers",
    cluster.servers.find(({ id }) => id === cluster.leader)!.address,
    ...flags,
    "--",
    process.execPath,
    "-e",
    program,
    "--",
    "-x"
  ])
  let stdout = ""
  let stderr = ""
  child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
  child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
  const ended = new Promise<object>((resolve) => child.on("close", (status) => resolve({ status, stdout, stderr })))
  return { child, ended, said: () => stdout }
}

const has = (key: string) => valueOf(cluster.kv.data, key)

test("lock runs the command with the token, exits with the command's code, and releases the lock", async () => {
  const program =
    "const { LOCKSTEP_LOCK, LOCKSTEP_TOKEN } = process.env; console.log(LOCKSTEP_LOCK, LOCKSTEP_TOKEN, ...process.argv.slice(1)); process.exit(9)"
  const ended = await lock(program).ended
  expect(ended).toEqual({ status: 9, stdout: expect.stringMatching(/^l 4\d{14} -x\n$/), stderr: "" })
  expect(has("l")).toBeNull()
})

test("put accepts its token only while the lock is held", async () => {
  const put = (token: string): string => {
    const words = JSON.stringify([main(), "put", "k", "v", "--servers", cluster.servers[0]!.address, "--lock", "l"])
    return `process.exit(child_process.spawnSync(process.execPath, [...${words}, "--token", ${token}], { stdio: "inherit" }).status)`
  }
  expect(await lock(put("process.env.LOCKSTEP_TOKEN")).ended).toMatchObject({ status: 0, stderr: "" })
  const refused = { status: 1, stderr: "refused: the lock is no longer held with this token\n" }
  expect(await lock(put("process.env.LOCKSTEP_TOKEN - 1")).ended).toMatchObject(refused)
  const { stdout: token } = await lock("console.log(process.env.LOCKSTEP_TOKEN)").ended
  const late = execFile(process.execPath, ["-e", put(token)])
  const [stderr, [status]] = await Promise.all([text(late.stderr), once(late, "exit")])
  expect({ status, stderr }).toEqual(refused)
  expect(cluster.kv.data).toEqual(tableOf([["k", "v"]]))
})

test("lock refuses the former flag --ephemeral, and does not run the command", async () => {
  expect(await lock("console.log('runs')", "--ephemeral").ended)
    .toEqual({ status: 2, stdout: "", stderr: expect.stringContaining("Unrecognized flag: --ephemeral") })
})

test("lock does not run the command while another client holds the lock", async () => {
  cluster.kv = { ...cluster.kv, data: tableOf([["l", "7"]]) }
  expect(await lock("console.log('runs')", "--wait", "0").ended).toEqual({
    status: 3,
    stdout: "",
    stderr: "not done: another client holds the lock l\n"
  })
})

test("lock terminates the command when the lock is lost", async () => {
  const { ended, said } = lock("console.log('runs'); setInterval(() => {}, 1000)", "--lease", "0.3")
  await until("the command to run", () => said() === "runs\n")
  cluster.kv = { ...cluster.kv, data: set(cluster.kv.data, "l", "9") }
  expect(await ended).toEqual({
    status: 1,
    stdout: "runs\n",
    stderr: "the lock l was lost, and the command was told to end\n"
  })
  expect(has("l")).toBe("9")
})

test("on SIGTERM, lock waits for the command to exit, and releases the lock", async () => {
  const { child, ended, said } = lock(
    "process.on('SIGTERM', () => process.exit(5)); console.log('runs'); setInterval(() => {}, 1000)"
  )
  await until("the command to run", () => said() === "runs\n")
  child.kill("SIGTERM")
  expect(await ended).toEqual({ status: 5, stdout: "runs\n", stderr: "" })
  expect(has("l")).toBe(null)
})

/**
 * A command with a child that shares its stdout, so `ended` waits for the child too. The child runs `onSignal` when it is asked
 * to end, and the command exits with code 7 on input.
 */
const withChild = (onSignal: string): string => {
  const child = `for (const name of ["SIGTERM", "SIGHUP", "SIGINT"]) process.on(name, () => { ${onSignal} })
    console.log(process.pid); setTimeout(() => { console.log("survived"); process.exit() }, 60_000)`
  return `const stdio = ["ignore", "inherit", "inherit"]
    require("node:child_process").spawn(process.execPath, ["-e", ${JSON.stringify(child)}], { stdio })
    process.stdin.on("data", () => process.exit(7))`
}

test.each([["SIGTERM", 143], ["SIGHUP", 129], ["SIGINT", 130], ["the command's exit", 7]] as const)(
  "after %s, the lock is held until the command's child has ended",
  async (event, status) => {
    const { child, ended, said } = lock(withChild("console.log('asked')"), "--grace", "600", "--lease", "600")
    await until("the child to run", () => said().endsWith("\n"))
    if (event === "the command's exit") child.stdin.write("input\n")
    else child.kill(event)
    await until("the child to be asked to end", () => said().includes("asked"))
    // An early release needs some time to show. A slow machine can only hide it.
    await sleep(200)
    expect([has("l"), child.exitCode]).toEqual([expect.stringMatching(/^\d{15}$/), null])
    process.kill(parseInt(said()), "SIGKILL")
    expect(await ended).toMatchObject({ status, stderr: "" })
    expect(has("l")).toBe(null)
  }
)

test.each([["SIGTERM", 143], ["a lost lock", 1], ["SIGKILL", null]] as const)(
  "after %s, a child that ignores signals is killed",
  async (event, status) => {
    const { child, ended, said } = lock(
      withChild(""),
      "--grace",
      "0.1",
      "--lease",
      event === "a lost lock" ? "3" : "600"
    )
    await until("the child to run", () => said().endsWith("\n"))
    if (event === "a lost lock") cluster.kv = { ...cluster.kv, data: set(cluster.kv.data, "l", "9") }
    else child.kill(event)
    expect(await ended).toMatchObject({ status: event === "SIGTERM" ? expect.toBeOneOf([status, 137]) : status })
    expect(said()).not.toContain("survived")
  }
)

/** A program that appends `a` to the file while it works. It runs `onSignal` on SIGTERM, and ends within a minute. */
const worker = (
  file: string,
  onSignal: string
): string => `const write = (text) => fs.appendFileSync(${JSON.stringify(file)}, text)
    process.on("SIGTERM", () => { write("T"); ${onSignal} })
    setInterval(() => write("a"), 20); setTimeout(() => process.exit(), 60_000)`

/** As with `docker run`, the worker is outside the process group, and gets only the signals that the command forwards. */
const forwarding = (program: string): string => `const options = { detached: true, stdio: "inherit" }
    process.on("SIGTERM", () => worker.kill())
    const worker = child_process.spawn(process.execPath, ["-e", ${JSON.stringify(program)}], options)`

test.each([
  ["forwards SIGTERM", (file) => forwarding(worker(file, "setTimeout(() => process.exit(), 1500)"))],
  ["ignores SIGTERM", (file) => worker(file, "")],
  ["has already ignored a SIGINT", (file) => `process.on("SIGINT", () => {}); ${worker(file, "")}`, "SIGINT"]
])("a cut-off command that %s ends before the next holder starts", async (_, program, signal) => {
  const file = join(temporaryDirectory(), "work")
  writeFileSync(file, "")
  const first = lock(program(file), "--lease", "3", "--grace", "600")
  await until("the command to work", () => readFileSync(file, "utf8") !== "")
  if (signal !== undefined) first.child.kill(signal)
  await cluster.servers[0]!.stop()
  cluster.leader = "s2"
  expect(await lock(`fs.appendFileSync(${JSON.stringify(file)}, "B")`).ended).toMatchObject({ status: 0 })
  // An overlap needs some time to show. A slow machine can only hide it.
  await sleep(200)
  expect(readFileSync(file, "utf8").replace(/a+/g, "a")).toBe("aTaB")
  expect(await first.ended).toMatchObject({ status: 1 })
})

test.each([
  [[], 21_200],
  [["--grace", "0"], 11_100],
  [["--lease", "60", "--grace", "600"], 122_200]
])("with %j, the key outlives the lease by the grace period and a margin", async (flags, ttl) => {
  expect(await lock("", ...flags).ended).toMatchObject({ status: 0 })
  expect(cluster.asked.map(([, { operation }]) => operation)).toContainEqual({ op: "lock", key: "l", lease: ttl })
})

test("lock does not run the command if the acquisition has outlasted the lease", async () => {
  cluster.reads = []
  cluster.servers[0]!.next = "lose"
  expect(await lock("console.log('runs')", "--lease", "0.001").ended).toEqual({
    status: 3,
    stdout: "",
    stderr: "not done: acquiring the lock l took longer than its lease\n"
  })
})

test.each([
  [["--lease", "0"], 2, "--lease 0: expected more than 0\n"],
  [["--grace", "-1"], 2, "--grace -1: expected 0 to 86400\n"],
  [["--wait", "-1"], 2, "--wait -1: expected 0 or more\n"]
])("%j is refused in one line", async (flags, status, stderr) => {
  expect(await lock("", ...flags).ended).toEqual({ status, stdout: "", stderr })
})
