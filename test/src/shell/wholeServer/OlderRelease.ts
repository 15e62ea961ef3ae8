/**
 * Earlier releases: the server of 0.1.0 and, from the git history, the sources of `lastReleases` and of dcf1bf7, the
 * last one without intents.
 */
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

/** The releases from which lastRelease.slow.test.ts upgrades, latest first. Each release adds itself (CONTRIBUTING.md). */
export const lastReleases: ReadonlyArray<{ readonly version: string; readonly commit: string }> = [
  { version: "0.9.2", commit: "d8a00155" },
  { version: "0.9.1", commit: "4cbfd5d7" },
  { version: "0.9.0", commit: "d89a25fd" },
  { version: "0.8.1", commit: "32b014f6" },
  { version: "0.8.0", commit: "be4d3533" },
  { version: "0.7.0", commit: "83998bdf" },
  { version: "0.6.0", commit: "23103230" },
  { version: "0.5.0", commit: "bdddad78" },
  { version: "0.4.0", commit: "6dcf3427" },
  { version: "0.3.0", commit: "2e41d69a" }
]

export const isLatest = (commit: string): boolean => commit === lastReleases[0]!.commit

const withoutIntents = "dcf1bf7"
export const root = join(import.meta.dirname, "../../../..")

/** False in a shallow clone and in an exported tree. */
export const hasRelease = (commit: string = withoutIntents): boolean =>
  spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0

/** A directory with these files of a commit. It lies below this checkout, so the files find its dependencies. */
const extract = (commit: string, files: ReadonlyArray<string>, prepare?: (directory: string) => void): string => {
  const directory = join(root, ".cache", commit)
  if (!existsSync(directory)) {
    const partial = `${directory}-${process.pid}`
    mkdirSync(partial, { recursive: true })
    const input = execFileSync("git", ["archive", commit, ...files, ":!*.test.ts"], { cwd: root, maxBuffer: 2 ** 28 })
    execFileSync("tar", ["x", "-C", partial], { input })
    prepare?.(partial)
    // Another process may have been faster.
    if (existsSync(directory)) rmSync(partial, { recursive: true })
    else renameSync(partial, directory)
  }
  return directory
}

/** The path of a file of one of `lastReleases`. `joined/main.js` is its command line, bundled as in Program.ts. */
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
