// Goal: only a failed download skips a test. Method: broken projects, with the package registries turned off.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, describe, expect, it, vi } from "vitest"
import { findProgram } from "../../check/tools/support/findProgram.ts"
import { compile } from "./compile.ts"
import { temporaryDirectory } from "./temporary.ts"

const projects = [
  {
    tool: "go",
    manifest: ["go.mod", "module toy\ngo 1.21\n"],
    source: ["main.go", "package main\nfunc main() { timeout() }\n"],
    dependency: "require example.invalid/absent v1.0.0\n"
  },
  {
    tool: "cargo",
    manifest: ["Cargo.toml", '[package]\nname = "toy"\nversion = "0.0.0"\n[lib]\npath = "lib.rs"\n'],
    source: ["lib.rs", "pub fn run() { timeout() }\n"],
    dependency: '[dependencies]\nlockstep-absent = "1"\n'
  }
] as const

afterEach(() => void vi.unstubAllEnvs())

for (const { dependency, manifest, source, tool } of projects) {
  describe.skipIf(findProgram([tool]) === undefined)(`a build (needs ${tool})`, () => {
    it.each([
      ["fails if a compiler error contains the word timeout", "", "timeout", 0],
      ["fails if the manifest is malformed", "network timeout\n", manifest[0], 0],
      ["skips if the download fails", dependency, "could not download", 1]
    ])("%s", (_, added, error, skips) => {
      vi.stubEnv("GOPROXY", "off").stubEnv("CARGO_NET_OFFLINE", "true")
      const directory = temporaryDirectory()
      writeFileSync(join(directory, manifest[0]), manifest[1] + added)
      writeFileSync(join(directory, source[0]), source[1])
      const reasons: Array<string> = []
      expect(() => compile(tool, directory, ["build"], (reason) => reasons.push(reason))).toThrow(error)
      expect(reasons).toHaveLength(skips)
    })
  })
}
