/** Describes this machine and this checkout. */
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from "node:fs"
import { availableParallelism, cpus, tmpdir, totalmem, type } from "node:os"
import { join } from "node:path"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { median } from "../../check/tools/support/statistics.ts"

export const machine = (): string =>
  `${availableParallelism()} cores of ${cpus()[0]?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB, ${type()}`

/** The median time of a small append with its fsync, on the disk that the servers use. */
export const fsyncMs = (): number => {
  const name = join(tmpdir(), `bench-fsync-${process.pid}`)
  const file = openSync(name, "wx")
  const times = Array.from({ length: 101 }, () => {
    const began = performance.now()
    writeSync(file, "x".repeat(256))
    fdatasyncSync(file)
    return performance.now() - began
  })
  closeSync(file)
  rmSync(name)
  return median(times)
}

/** The versions of Lockstep and Node. A source archive has no commit. */
export const ownVersions = (): ReadonlyArray<string> => {
  const git = spawnSync("git", ["rev-parse", "--short", "HEAD"], { cwd: import.meta.dirname, encoding: "utf8" })
  return [...git.status === 0 ? [`Lockstep at commit ${git.stdout.trim()}`] : [], `Node ${process.versions.node}`]
}
