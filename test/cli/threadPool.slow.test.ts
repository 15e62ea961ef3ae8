// Goal: the hung disks of 16 groups block neither a name lookup nor another fsync. Method: a real server, in which two
// threads for each group wait to open a named pipe.
import * as Effect from "effect/Effect"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"

const probe = `import fs from "node:fs"; import dns from "node:dns"
const data = process.argv.at(-1)
process.on("SIGUSR2", () => {
  for (let n = 0; n < 32; n++) fs.open(data + ".pipe", "r", () => {})
  dns.lookup("localhost", () => fs.writeFileSync(data + ".found", ""))
})`

test("a server looks up a name and saves a write while 32 file operations hang", () =>
  Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const folder = mkdtempSync(join(tmpdir(), "thread-pool-"))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const main = join(import.meta.dirname, "../../cli/main.ts")
    const program = [process.execPath, "--import", `data:text/javascript,${encodeURIComponent(probe)}`, main]
    const groups = Object.fromEntries(Array.from({ length: 16 }, (_, n) => [n + 1, ["s1"]]))
    const { administrator, clients, servers } = yield* startShardedProcesses({ shards: 16, groups, folder, program })
    yield* administrator.change({ type: "join", groups: [1] })
    yield* administrator.settled
    expect(spawnSync("mkfifo", [join(folder, "s1.pipe")]).status).toBe(0)
    process.kill(servers.get("s1").pid, "SIGUSR2")
    yield* Effect.promise(() => expect.poll(() => existsSync(join(folder, "s1.found")), { timeout: 60_000 }).toBe(true))
    const put = spawnSync(process.execPath, [main, "put", "k", "v", "--servers", clients[0]])
    expect([put.status, String(put.stderr)]).toEqual([0, ""])
  }))))
