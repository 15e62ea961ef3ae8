/** Counts the files and functions of `src` that one `SET` runs on three servers, by V8's coverage. */
import { readFileSync } from "node:fs"
import type { Profiler } from "node:inspector"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { Cluster } from "./Cluster.ts"
import { lockstep, lockstepProgram } from "./kinds.ts"

/** A function is part of a write if it runs for nine in ten of these writes. Timers run less often. */
const writes = 1000

/** At SIGUSR2, a server writes the calls since the previous signal into a file beside its data directory. */
const probe = `import { Session } from "node:inspector"; import { writeFileSync } from "node:fs"
const session = new Session(); session.connect(); session.post("Profiler.enable")
session.post("Profiler.startPreciseCoverage", { callCount: true })
process.on("SIGUSR2", () => session.post("Profiler.takePreciseCoverage", (_, { result }) =>
  writeFileSync(process.argv.at(-1) + ".json", JSON.stringify(result))))`

const built = lockstep({}, ["--import", `data:text/javascript,${encodeURIComponent(probe)}`])
const source = join(import.meta.dirname, "../../cli/main.ts")
await using cluster = await Cluster.start({
  ...built,
  command: (...args) => built.command(...args).map((word) => word === lockstepProgram ? source : word)
})
const leader = await cluster.leader()
for (const count of [1, writes]) {
  execFileSync("redis-cli", ["-p", `${leader.clients}`, "-r", `${count}`, "SET", "key", "value"], { timeout: 120_000 })
  await cluster.caughtUp()
  for (const member of cluster.members) process.kill(cluster.pid(member), "SIGUSR2")
  await sleep(3000)
}

const files = new Map<string, Set<number>>()
for (const { id } of cluster.members) {
  const scripts = JSON.parse(readFileSync(join(cluster.folder, `${id}.json`), "utf8")) as Array<Profiler.ScriptCoverage>
  for (const { functions, url } of scripts) {
    const file = /\/(src\/.*\.ts)$/.exec(url)?.[1]
    const ran = functions.flatMap(({ ranges: [whole] }) => whole!.count >= 0.9 * writes ? [whole!.startOffset] : [])
    if (file !== undefined && ran.length > 0) files.set(file, new Set([...files.get(file) ?? [], ...ran]))
  }
}
for (const file of [...files.keys()].toSorted()) console.log(`${String(files.get(file)!.size).padStart(3)} ${file}`)
console.log(`${[...files.values()].reduce((sum, { size }) => sum + size, 0)} functions in ${files.size} files`)
