// Goal: a program that has opened its own lock file still excludes other processes, and only from that directory.
// Method: the library serves in this process, and other processes try the directory.
import { cpSync, mkdirSync, rmSync, symlinkSync } from "node:fs"
import { Server } from "node:net"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { Site } from "./Site.ts"

const urlOf = (path) => JSON.stringify(new URL(path, import.meta.url).href)

/** Runs the statement in another process, and returns the message of its error, or `done`. */
const elsewhere = async (site, statement) => {
  const program = `import { backUp, defineMachine, start } from ${urlOf("../../../../entries/replica.ts")}
    import { createRequire } from "node:module"
    const { Number } = await import(createRequire(${urlOf(".")}).resolve("effect/Schema"))
    const apply = (sum, n) => [sum + n, sum + n]
    const counter = defineMachine({ name: "counter", version: 1, state: Number, command: Number, initial: 0, apply })
    console.log(await ${statement}.then(() => "done", (error) => error.message))`
  return (await site.run("--input-type=module", "-e", program)).stdout.trim()
}
const startOn = (data) => `start(counter, { data: "${data}" }).then((node) => node.close())`
const backUpOf = (data) => `backUp(counter, { data: "${data}", file: "backup" })`

describe.runIf(process.platform === "linux")("on Linux, which has abstract sockets", () => {
  test("a program that has copied its directory keeps it until it closes, and the copy is free", async () => {
    const site = await Site.make()
    const node = await site.start({ data: "data" })
    await node.submit(1)
    cpSync(site.path("data"), site.path("copy"), { recursive: true, filter: (name) => !name.endsWith(".new") })
    symlinkSync(site.path("data"), site.path("link"))
    for (const statement of [startOn("data"), startOn("link"), backUpOf("data")])
      expect(await elsewhere(site, statement)).toContain("another process uses this directory")
    for (const statement of [backUpOf("copy"), startOn("copy")]) expect(await elsewhere(site, statement)).toBe("done")
    expect(await node.submit(10)).toBe(11)
    await node.close()
    expect(await elsewhere(site, startOn("data"))).toBe("done")
  })

  test("a new directory is free while a program still holds the deleted one of that name", async () => {
    const site = await Site.make()
    await (await site.start({ data: "data" })).submit(1)
    rmSync(site.path("data"), { recursive: true })
    mkdirSync(site.path("data"))
    expect(await elsewhere(site, startOn("data"))).toBe("done")
  })

  test.each([
    ["reports", (server, error) => process.nextTick(() => server.emit("error", error))],
    ["throws", (_, error) => {
      throw error
    }]
  ])("a start succeeds, with the file's lock, where listen %s that sockets are forbidden", async (_, fail) => {
    const site = await Site.make()
    const listen = vi.spyOn(Server.prototype, "listen").mockImplementation(function() {
      fail(this, Object.assign(new Error("forbidden"), { code: "EAFNOSUPPORT" }))
      return this
    })
    onTestFinished(() => listen.mockRestore())
    expect(await (await site.start({ data: "data" })).submit(1)).toBe(1)
    expect(listen).toHaveBeenCalled()
    expect(await elsewhere(site, startOn("data"))).toContain("another process uses this directory")
  })
})
