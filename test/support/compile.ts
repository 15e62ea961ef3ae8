/** Builds Go and Rust programs for tests. The download is a step of its own, because only its failure may skip a test. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { execFileSync, spawnSync } from "../../check/tools/support/childProcess.ts"

export type Tool = "go" | "cargo"

/** The `skip` of a test's context. Without one, a failed download throws. */
export type Skip = (reason: string) => void

export type Edit = readonly [file: string, from: string, to: string]

const commands = {
  go: { readManifest: ["mod", "edit", "-json"], download: ["mod", "download"] },
  cargo: { readManifest: ["metadata", "--no-deps", "--format-version=1"], download: ["fetch"] }
}

/** Runs the tool without downloading packages, and returns its output. */
export const runOffline = (tool: Tool, cwd: string, args: ReadonlyArray<string>): string => {
  const env = { ...process.env, GOFLAGS: "-buildvcs=false", GOPROXY: "off", CARGO_NET_OFFLINE: "true" }
  return execFileSync(tool, args, { cwd, env, encoding: "utf8", stdio: "pipe" }).trim()
}

export const download = (tool: Tool, cwd: string, skip?: Skip): void => {
  // A malformed manifest would fail the download too, and must not skip.
  execFileSync(tool, commands[tool].readManifest, { cwd, stdio: "pipe" })
  const { status, stderr } = spawnSync(tool, commands[tool].download, { cwd, encoding: "utf8" })
  if (status === 0) return
  const reason = `${tool} could not download the dependencies: ${stderr.trim()}`
  skip?.(reason)
  throw new Error(reason)
}

export const compile = (tool: Tool, cwd: string, args: ReadonlyArray<string>, skip?: Skip): void => {
  download(tool, cwd, skip)
  runOffline(tool, cwd, args)
}

export const applyEdits = (directory: string, edits: ReadonlyArray<Edit>): void => {
  for (const [file, from, to] of edits) {
    const text = readFileSync(join(directory, file), "utf8")
    if (text.split(from).length !== 2) throw new Error(`${file} must contain this text exactly once: ${from}`)
    writeFileSync(join(directory, file), text.replace(from, () => to))
  }
}
