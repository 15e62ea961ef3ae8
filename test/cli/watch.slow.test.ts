// Goal: `lockstep watch`, the library's watches and the example work for their users, and every program ends. Method:
// all of them run against one real server.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { ServerProcess } from "../../check/runs/nemesis/Processes.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"
import { connect, Unavailable } from "../../entries/client.ts"
import type { Client } from "../../entries/client.ts"
import { blocksOf, folder, root, runModule } from "../docs/Page.ts"
import { lockstep, main } from "../support/Program.ts"
import { prepared } from "../support/prepared.ts"

const [peers, clients, nobody] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, string, string]
const directory = folder()
const file = join(directory.path, "cluster.json")
const server = new ServerProcess(
  "s1",
  lockstep("serve", "--cluster", file, "--id", "s1", "--data", prepared(join(directory.path, "s1"))),
  join(directory.path, "s1.log")
)
const newClient = (): Client => connect({ servers: [clients], patience: 900_000 })
const client = newClient()

beforeAll(async () => {
  writeFileSync(file, JSON.stringify({ cluster: "watched", servers: { s1: { peers, clients } } }))
  server.start()
  await client.put("started", "yes")
})

afterAll(async () => {
  await client.close()
  await server.kill()
  directory[Symbol.dispose]()
})

const start = (...args: ReadonlyArray<string>) => {
  const child = spawn(process.execPath, [main(), ...args])
  const output = { stdout: "", stderr: "" }
  child.stdout.setEncoding("utf8").on("data", (text: string) => output.stdout += text)
  child.stderr.setEncoding("utf8").on("data", (text: string) => output.stderr += text)
  return { child, output, ended: once(child, "close").then(([status]) => ({ status, ...output })) }
}
const toServer = ["--servers", clients, "--timeout", "900"]

test("the example of service discovery prints what the page says and exits", async () => {
  const blocks = blocksOf("docs/run/clients.md")
  const page = "examples/discovery/discovery.ts"
  const example = { page, line: 1, language: "ts", info: "", text: readFileSync(join(root, page), "utf8") }
  const ended = await runModule(
    example,
    (text) => text.replace("process.argv.slice(2)", `["${clients}"], patience: 9e5`)
  )
  expect(ended).toEqual({ status: 0, stdout: blocks.find(({ language }) => language === "text")!.text, stderr: "" })
})

describe("lockstep watch", () => {
  test("prints the listing, a change and an expiry, and exits when its reader has gone", async () => {
    await client.put("cli/é", "1")
    const { child, ended, output } = start("watch", "cli/", ...toServer)
    await until("the listing", () => output.stdout !== "")
    await client.put("cli/é", "2")
    await until("the change", () => output.stdout.endsWith("2\n"))
    // Only the full command line takes --log-level. asking.slow.test.ts covers the quick one.
    expect((await start("put", "cli/é", "2", "--ttl", "0.05", "--log-level=none", ...toServer).ended).status).toBe(0)
    await until("the expiry", () => output.stdout.includes("delete"))
    child.stdout.destroy()
    await once(child.stdout, "close")
    await client.put("cli/b", "3")
    expect(await ended).toEqual({ status: 0, stdout: "put cli/é 1\nput cli/é 2\ndelete cli/é\n", stderr: "" })
  })

  test("--once --json prints one document", async () => {
    expect(await start("watch", "started", "--once", "--json", ...toServer).ended).toEqual({
      status: 0,
      stdout: `${JSON.stringify({ changes: [{ key: "started", value: "yes" }], restored: false })}\n`,
      stderr: ""
    })
  })

  test("exits with 2 and one line if no server runs", async () => {
    expect(await start("watch", "", "--servers", nobody, "--timeout", "0.2").ended).toEqual({
      status: 2,
      stdout: "",
      stderr: expect.stringMatching(/^not done: .*\n$/)
    })
  })
})

describe("the library", () => {
  test("lists a prefix", async () => {
    await client.swap([], [["list/b", "é"], ["list/a", ""], ["lisu", "x"]])
    expect([...await client.list("list/")]).toEqual([["list/a", ""], ["list/b", "é"]])
  })

  test.for(["return", "signal", "close"] as const)("%s ends a watch that waits for an update", async (how) => {
    const own = newClient()
    const caller = new AbortController()
    const watch = own.watch("quiet/", { signal: caller.signal })
    expect((await watch.next()).value.entries.size).toBe(0)
    const pending = watch.next()
    await { return: () => watch.return!(), signal: () => caller.abort(), close: () => own.close() }[how]()
    expect(await pending).toEqual({ done: true, value: undefined })
    await own.close()
    expect(() => own.watch("")).toThrow("the client is closed")
  })

  test("refuses a bad prefix or TTL", async () => {
    expect(() => client.watch(undefined as never)).toThrow("prefix undefined: expected a string")
    await expect(client.list("\ud83d")).rejects.toThrow(Unavailable)
    for (const ttl of [0, -1, NaN, Infinity, "5" as never]) {
      await expect(client.put("k", "v", { ttl })).rejects.toThrow(`ttl ${ttl}: expected milliseconds`)
    }
  })
})
