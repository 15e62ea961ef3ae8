/** Earlier releases: the server of 0.1.0, and the sources of dcf1bf7, the last one without intents, from the git history. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { execFileSync, spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { main } from "../../../support/Program.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"

/** `serve` of release 0.1.0, as one file for Node. It lies below this checkout, so it finds Effect. */
export const firstRelease = (): string => {
  const file = join(main(), "../serve-0.1.0.mjs")
  if (existsSync(file)) return file
  const partial = `${file}-${process.pid}`
  writeFileSync(partial, gunzipSync(readFileSync(join(import.meta.dirname, "serve-0.1.0.mjs.gz"))))
  renameSync(partial, file)
  return file
}

const commit = "dcf1bf7"
const root = join(import.meta.dirname, "../../../..")

/** False in a shallow clone and in an exported tree. */
export const hasRelease = (): boolean =>
  spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0

/** The path of one of the release's files. They lie below this checkout, so they find its dependencies. */
export const releaseFile = (path: string): string => {
  const directory = join(root, ".cache", commit)
  if (!existsSync(directory)) {
    const partial = `${directory}-${process.pid}`
    const files = ["package.json", "src", "check/*.ts", ":!*.test.ts"]
    mkdirSync(partial, { recursive: true })
    const input = execFileSync("git", ["archive", commit, ...files], { cwd: root, maxBuffer: 2 ** 28 })
    execFileSync("tar", ["x", "-C", partial], { input })
    // Another process may have been faster.
    if (existsSync(directory)) rmSync(partial, { recursive: true })
    else renameSync(partial, directory)
  }
  return join(directory, path)
}

/** A command of the release: its program and arguments. */
export const releaseCommand = (
  ...args: ReadonlyArray<string>
): ReadonlyArray<string> => [process.execPath, releaseFile("src/cli/main.ts"), ...args]

/** The cluster's servers as processes of the release, not yet started. */
export const releaseServers = (cluster: ServedCluster): ReadonlyArray<ServerProcess> =>
  cluster.ids.map((id) => {
    const data = cluster.folderOf(id)
    const command = releaseCommand("serve", "--cluster", `${data}.json`, "--id", id, "--data", data)
    return new ServerProcess(id, command, `${data}.log`)
  })
