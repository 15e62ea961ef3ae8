// Goal: the hung disks of 60 groups block neither a name lookup nor another fsync. Method: a real server, in which
// 120 threads wait to open a named pipe.
import { existsSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { Cluster } from "../../bench/cluster/Cluster.ts"
import { lockstep, lockstepProgram } from "../../bench/cluster/kinds.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"

const probe = `import fs from "node:fs"; import dns from "node:dns"
const data = process.argv.at(-1)
process.on("SIGUSR2", () => {
  for (let n = 0; n < 120; n++) fs.open(data + ".pipe", "r", () => {})
  dns.lookup("localhost", () => fs.writeFileSync(data + ".found", ""))
})`

test("a server looks up a name and saves a write while 120 file operations hang", async () => {
  const main = join(import.meta.dirname, "../../cli/main.ts")
  const kind = lockstep({}, ["--import", `data:text/javascript,${encodeURIComponent(probe)}`])
  const command = (...args) => kind.command(...args).map((word) => word === lockstepProgram ? main : word)
  await using cluster = await Cluster.start({ ...kind, command }, 1)
  const [server] = cluster.members
  expect(spawnSync("mkfifo", [join(cluster.folder, "s1.pipe")]).status).toBe(0)
  process.kill(cluster.pid(server), "SIGUSR2")
  await expect.poll(() => existsSync(join(cluster.folder, "s1.found")), { timeout: 60_000 }).toBe(true)
  const put = spawnSync(process.execPath, [main, "put", "k", "v", "--servers", `127.0.0.1:${server.clients}`])
  expect([put.status, String(put.stderr)]).toEqual([0, ""])
})
