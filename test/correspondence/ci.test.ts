// Goal: CI runs both of its parts with the tools that they need. Method: .ci/run with stubs that log their calls, and
// actionlint on the workflow.
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { findProgram } from "../../check/tools/support/findProgram.ts"

const root = join(import.meta.dirname, "../..")
const tests = "npx --yes rust-just test --all"
const check = "npx --yes rust-just check --require-tlc"

/** The stub of every tool. `apt-get install` creates the Go stub, and `go mod download` an empty toolchain. */
const stub = `#!/bin/sh
call="\${0##*/} $*"
case "$call" in
  "go env GOVERSION") echo "$GO_VERSION"; exit;;
  "go env GOMODCACHE") echo "$STUBS"; exit;;
  "go env "*) echo "$2"; exit;;
  "go mod download "*) mkdir -p "$STUBS/$3/bin" "$STUBS/$3/pkg/tool"; : > "$STUBS/$3/bin/go";;
  "apt-get install"*golang-go) ln -s "$STUBS/stub" "$STUBS/go";;
  "${tests}") [ "$(command -v go)" = "$STUBS/go" ] || echo "the downloaded Go is in use";;
esac
echo "$call"
[ "$call" != "$FAILING" ]
`

interface Machine {
  readonly missing?: ReadonlyArray<string>
  readonly goVersion?: string
  /** The call that exits with 1. */
  readonly failing?: string
}

/** The exit code of .ci/run and its calls, on a path that has only stubs and shell utilities. */
const run = (args: ReadonlyArray<string>, { failing = "", goVersion = "go1.999.0", missing = [] }: Machine = {}) => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-ci-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, "stub"), stub, { mode: 0o755 })
  const tools = "apt-get chromium etcd faketime go initdb javac npx openssl promtool redis-cli redis-server strace"
    .split(" ")
  for (const tool of tools) if (!missing.includes(tool)) symlinkSync(join(folder, "stub"), join(folder, tool))
  for (const utility of ["bash", "chmod", "cut", "dirname", "grep", "ln", "mkdir", "sort", "tail"]) {
    symlinkSync(findProgram([utility])!, join(folder, utility))
  }
  const env = { PATH: folder, STUBS: folder, GO_VERSION: goVersion, FAILING: failing }
  const { status, stdout } = spawnSync(join(root, ".ci/run"), args, { env, encoding: "utf8" })
  return { status, calls: stdout.split("\n").slice(0, -1) }
}

describe.skipIf(process.platform !== "linux")(".ci/run (needs Linux)", () => {
  test("runs the part that is named, or both, and refuses any other argument", () => {
    expect(run([])).toEqual({ status: 0, calls: [tests, check] })
    expect(run(["tests"])).toEqual({ status: 0, calls: [tests] })
    expect(run(["check"])).toEqual({ status: 0, calls: [check] })
    expect(run(["test"])).toEqual({ status: 2, calls: [] })
    expect(run(["tests", "check"])).toEqual({ status: 2, calls: [] })
  })

  test("fails if either part fails", () => {
    expect(run([], { failing: tests })).toEqual({ status: 1, calls: [tests] })
    expect(run([], { failing: check })).toEqual({ status: 1, calls: [tests, check] })
  })

  test("installs a missing JDK and Go, and replaces a Go that is too old", () => {
    expect(run(["tests"], { missing: ["javac", "go"], goVersion: "go1.19.8" })).toEqual({
      status: 0,
      calls: [
        "apt-get update -qq",
        "apt-get install -y -qq default-jdk-headless",
        "apt-get update -qq",
        "apt-get install -y -qq golang-go",
        expect.stringMatching(/^go mod download golang.org\/toolchain@v0.0.1-go1\.\d+\.\d+\.GOOS-GOARCH$/),
        "the downloaded Go is in use",
        tests
      ]
    })
  })
})

test.skipIf(findProgram(["actionlint"]) === undefined)("the GitHub workflow is valid (needs actionlint)", () => {
  const { status, stdout } = spawnSync("actionlint", [".github/workflows/ci.yml"], { cwd: root, encoding: "utf8" })
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" })
})
