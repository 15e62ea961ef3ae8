// Goal: a user's mistakes around a server get a clear message, and lose nothing. Method: single real servers.
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as Schema from "effect/Schema"
import { existsSync, mkdirSync, readdirSync } from "node:fs"
import { expect, test } from "vitest"
import { defineMachine, open, start } from "../../../../entries/replica.ts"
import { counter, Site } from "./Site.ts"

const patient = { timeout: 300_000 }

test("a misspelled option does not start a server that runs alone", async () => {
  const site = await Site.make()
  const options = { data: site.path("d"), clusterFile: site.file("all.json", ["s1", "s2", "s3"]), id: "s1" }
  const message = "unknown option clusterFile (there are data, cluster, id, join, timeout, drainTimeout"
  await expect(start(counter, options).then((node) => node.close())).rejects.toThrow(`${message}, logLevel)`)
  await expect(Effect.runPromise(Effect.scoped(open(counter, options)))).rejects.toThrow(`${message})`)
  expect(existsSync(options.data)).toBe(false)
})

test("a server keeps a relative data directory when its program changes directory", patient, async () => {
  const site = await Site.make()
  mkdirSync(site.path("elsewhere/data"), { recursive: true })
  const cluster = site.file("one.json", ["s1"], { maxRaftStateBytes: 100 })
  const program = `
    import { start } from "${new URL("../../../../entries/replica.ts", import.meta.url)}"
    import * as Schema from "${import.meta.resolve("effect/Schema")}"
    const sum = { name: "counter", version: 1, state: Schema.Number, command: Schema.Number, initial: 0 }
    const options = { cluster: "one.json", data: "data", timeout: "1 hour" }
    const node = await start({ ...sum, apply: (state, n) => [state + n, state + n] }, options)
    await node.submit(0)
    process.chdir("elsewhere")
    for (let i = 0; i < 20; i++) await node.submit(1)
    await node.close()`
  expect(await site.run("--input-type=module", "-e", program)).toMatchObject({ code: 0 })
  expect(readdirSync(site.path("elsewhere/data"))).toEqual([])
  expect(await (await site.start({ cluster, data: "data" })).read((sum) => sum)).toBe(20)
})

test("a backup of a state that cannot be stored fails, and the server's log says why", patient, async () => {
  const site = await Site.make()
  const cluster = site.file("one.json", ["s1"])
  const whole = defineMachine({
    ...counter,
    version: 3,
    state: Schema.Any,
    apply: (sum, n) => [new Number(sum + n), sum + n]
  })
  const lines: Array<string> = []
  await Effect.gen(function*() {
    const node = yield* open(whole, { cluster, data: site.path("d"), timeout: "1 hour" })
    yield* node.submit(0.5)
    expect(
      yield* Effect.promise(() => site.lockstep("admin", "backup", "backup", "--from", "s1", "--cluster", cluster))
    )
      .toMatchObject({ code: 2, stderr: expect.stringMatching(/^no backup from s1: .*see the server's log\n$/) })
    expect(lines.join("\n")).toMatch(/^a backup failed: the state does not fit its Schema/m)
    expect(existsSync(site.path("backup"))).toBe(false)
    const status = async () => (await site.lockstep("admin", "status", "--cluster", cluster)).stdout
    yield* Effect.promise(() => expect.poll(status, patient).toContain("machine: counter\nmachine version: 3\n"))
    expect(yield* node.submit(0.5)).toBe(1)
  }).pipe(
    Effect.scoped,
    Effect.provide(Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])),
    Effect.runPromise
  )
})

test("a backup keeps a state that does not fit its Schema, and a command repairs it", patient, async () => {
  const site = await Site.make()
  const [cluster, whole] = [site.file("one.json", ["s1"]), defineMachine({ ...counter, state: Schema.Int })]
  const first = await site.start({ cluster, data: "d" }, whole)
  await first.submit(0.5)
  expect(await site.lockstep("admin", "backup", "backup", "--cluster", cluster)).toMatchObject({ code: 0 })
  await first.close()
  const next = site.file("next.json", ["s1"], { cluster: "next" })
  expect(await site.lockstep("restore", "backup", "--cluster", next, "--data", "e")).toMatchObject({ code: 0 })
  expect(await (await site.start({ cluster: next, data: "e/s1" }, whole)).submit(0.5)).toBe(1)
})

test("the reasons of a Union's members are shown as alternatives", async () => {
  const command = Schema.Union([Schema.Struct({ add: Schema.Number }), Schema.Struct({ set: Schema.Number })])
  const machine = defineMachine({ ...counter, command, apply: (state) => [state, 0] })
  await using node = await start(machine, { data: (await Site.make()).path("d") })
  await expect(node.submit({ add: "1" } as never))
    .rejects.toThrow('Expected number at ["add"]; or: Expected no excess property at ["add"]')
})
