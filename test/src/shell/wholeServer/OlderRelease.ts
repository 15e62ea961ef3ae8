/** The sources of earlier releases, from the git history. dcf1bf7 is the last commit without intents. */
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { execFileSync, spawnSync } from "../../../../check/tools/support/childProcess.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"

/** The release from which lastRelease.slow.test.ts upgrades. Each release replaces it (CONTRIBUTING.md). */
export const lastRelease = { version: "0.11.0", commit: "db3958db", protocolVersion: 3 } as const

/** Release 0.11.0, the last one with an older protocol and older formats. */
export const incompatibleRelease = "db3958db"

const withoutIntents = "dcf1bf7"
export const root = join(import.meta.dirname, "../../../..")

const hasObject = (name: string): boolean => spawnSync("git", ["cat-file", "-e", name], { cwd: root }).status === 0

/** False in a shallow clone and in an exported tree. */
export const hasRelease = (commit: string): boolean => hasObject(`${commit}^{commit}`)

/**
 * A directory with these files of a commit. It lies below this checkout, so the files find its dependencies. The
 * exception is fast-check: they import its default export, which only version 4 has.
 */
const extract = (commit: string, files: ReadonlyArray<string>, prepare?: (directory: string) => void): string => {
  const directory = join(root, ".cache/releases", commit)
  if (!existsSync(directory)) {
    const partial = `${directory}-${process.pid}`
    mkdirSync(join(partial, "node_modules"), { recursive: true })
    symlinkSync("../../../../node_modules/fast-check-4", join(partial, "node_modules/fast-check"))
    const input = execFileSync("git", ["archive", commit, ...files, ":!*.test.ts"], { cwd: root, maxBuffer: 2 ** 28 })
    execFileSync("tar", ["x", "-C", partial], { input })
    prepare?.(partial)
    // Another process may have been faster.
    if (existsSync(directory)) rmSync(partial, { recursive: true })
    else renameSync(partial, directory)
  }
  return directory
}

/** The path of a file of a release from 0.11.0 on. `joined/main.js` is its command line, bundled as in Program.ts. */
export const lastReleaseFile = (commit: string, path: string): string => {
  const config = "test/support/joined.config.mjs"
  const files = [
    "package.json",
    "tsconfig.json",
    "rolldown.config.mjs",
    config,
    "src",
    "check",
    "cli",
    "entries",
    "examples/replica"
  ]
  const bundle = (cwd: string): void => {
    const rolldown = join(root, "node_modules/rolldown/bin/cli.mjs")
    execFileSync(process.execPath, [rolldown, "-c", config, "-d", "joined"], { cwd, stdio: "pipe" })
  }
  return join(extract(commit, files, bundle), path)
}

/** The path of a file of dcf1bf7, which is "the release" below. */
export const releaseFile = (path: string): string =>
  join(extract(withoutIntents, ["package.json", "src", "check/*.ts"]), path)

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
