/** Builds the programs that run third-party Raft implementations, with the emitters of docs/how-to/check-your-raft.md. */
import { execFileSync } from "node:child_process"
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { repaired } from "./injectedBugs.ts"
import type { Mistake } from "./injectedBugs.ts"

export type Program = "etcd" | "etcd-3.6" | "hashicorp" | "lab" | "lab-skeletons" | "raft-rs"

const modules: Partial<Record<Program, string>> = { etcd: "go.etcd.io/raft/v3", hashicorp: "github.com/hashicorp/raft" }

const run = (folder: string, program: string, ...args: ReadonlyArray<string>): string =>
  execFileSync(program, args, {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, GOFLAGS: "-buildvcs=false" },
    stdio: ["ignore", "pipe", "pipe"]
  }).trim()

/** Whether a build has failed because it could not download its packages. */
export const isOffline = (error: unknown): boolean =>
  /dial tcp|lookup|timeout|resolve host|network/i.test(String((error as { readonly stderr?: string }).stderr))

/** A copy of a module with other texts in it. */
const plant = (folder: string, module: string, changes: NonNullable<Mistake["changes"]>): string => {
  const copy = join(folder, "planted")
  // Until it is downloaded, a module has no folder.
  run(folder, "go", "mod", "download", module)
  cpSync(run(folder, "go", "list", "-m", "-f", "{{.Dir}}", module), copy, { recursive: true })
  // The module cache can't be written to, and so its copy.
  run(folder, "chmod", "-R", "u+w", copy)
  for (const [file, from, to] of changes) {
    const text = readFileSync(join(copy, file), "utf8")
    if (text.split(from).length !== 2) throw new Error(`${module}: ${file} doesn't have this once: ${from}`)
    writeFileSync(join(copy, file), text.replace(from, () => to))
  }
  return copy
}

/** Builds the Go program in a directory, with these changes to the library that it uses, and returns its path. */
export const buildGo = (name: Program, folder: string, changes: Mistake["changes"]): string => {
  if (changes !== undefined)
    run(folder, "go", "mod", "edit", "-replace", `${modules[name]}=${plant(folder, modules[name]!, changes)}`)
  run(folder, "go", "build", "-o", "run", ".")
  return join(folder, "run")
}

/** Builds `campaign/NAME` in a folder, and returns the program's path. With `{}` hashicorp/raft is as it was published. */
export const build = (
  name: Program,
  folder: string,
  { changes }: Partial<Mistake> = name === "hashicorp" ? repaired : {}
): string => {
  mkdirSync(folder, { recursive: true })
  cpSync(fileURLToPath(new URL(name, import.meta.url)), folder, { recursive: true })
  const emitter = (file: string) =>
    fileURLToPath(new URL(`../../../tools/conformance/emitters/${file}`, import.meta.url))
  if (name === "raft-rs") {
    cpSync(emitter("raft_rs.rs"), join(folder, "src/emitter.rs"))
    run(folder, "cargo", "build", "--quiet", "--locked")
    return join(folder, "target/debug/conform-raft-rs")
  }
  const source = readFileSync(emitter(`${name.split("-")[0]}.go`), "utf8")
  writeFileSync(join(folder, "emitter.go"), source.replace(/^package raft$/m, "package main"))
  return buildGo(name, folder, changes)
}
