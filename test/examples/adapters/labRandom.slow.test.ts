// Goal: the seed of a run decides a lab's timeouts, however the lab draws them. Method: build the sample lab with one
// generator of each kind, and let each server print its first draws.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { spawnAdapter } from "../../../check/tools/driver/adapter/spawnAdapter.ts"
import { buildLab } from "../../../check/tools/driver/lab/build.ts"
import type { Built } from "../../../check/tools/driver/lab/build.ts"
import { readLab } from "../../../check/tools/driver/lab/Lab.ts"
import { Run } from "../../../check/tools/driver/run/Run.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import { copySampleLab } from "../../check/runs/driver/sampleLab.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const differing = {
  "a shared generator from the clock": "shared.Int63()",
  "a generator of another package": "helper.Shared.Int63()",
  "generators that init seeds from the clock": "each[me].Int63()",
  "a generator from the clock in Make": "from(time.Now().UnixNano()).Int63()",
  "a generator from the global one": "derived.Int63()",
  "a generator from the process id": "from(int64(os.Getpid() + me)).Int63()",
  "math/rand": "rand.Int63()",
  "rand.Seed from the clock": "reseeded(time.Now().UnixNano())",
  "math/rand/v2": "v2.Int64()",
  "a PCG from the clock": "pcg.Int64()",
  "crypto/rand": "nrand()",
  "a generator from crypto/rand": "secret.Int63()"
}

const equal = {
  "a constant seed": "from(42).Int63()",
  "rand.Seed with a constant": "reseeded(42)",
  "a constant PCG": "v2.New(v2.NewPCG(1, 2)).Int64()",
  "one reading of the clock": "from(started).Int63()",
  "the clock's seconds": "from(time.Now().Unix()).Int63()"
}

const draws = `package raft
import (crand "crypto/rand"; "fmt"; "math/big"; "math/rand"; v2 "math/rand/v2"; "os"; "time"; "sample/helper")
func from(seed int64) *rand.Rand { return rand.New(rand.NewSource(seed)) }
func reseeded(seed int64) int64 { rand.Seed(seed); return rand.Int63() }
func nrand() int64 { x, _ := crand.Int(crand.Reader, big.NewInt(1<<62)); return x.Int64() }
var started = time.Now().UnixNano()
var shared, derived, secret = from(time.Now().UnixNano()), from(rand.Int63()), from(nrand())
var pcg = v2.New(v2.NewPCG(uint64(time.Now().UnixNano()), 0))
var each [3]*rand.Rand
func init() { for n := range each { each[n] = from(time.Now().UnixNano()) } }
func draw(me int) {
${Object.entries({ ...differing, ...equal }).map(([name, code]) => `fmt.Println("${name}:", ${code})`).join("\n")}
rand.Seed(time.Now().UnixNano())
}`

const helper = `package helper
import ("math/rand"; "time")
var Shared = rand.New(rand.NewSource(time.Now().UnixNano()))`

const build = (): Promise<Built> => {
  const directory = temporaryDirectory()
  const raft = copySampleLab(directory, [
    ["go.mod", "go 1.15", "go 1.22"],
    ["raft/raft.go", "go rf.ticker()", "draw(me)\ngo rf.ticker()"]
  ])
  writeFileSync(join(raft, "draw.go"), draws)
  mkdirSync(join(directory, "helper"))
  writeFileSync(join(directory, "helper/helper.go"), helper)
  return buildLab(readLab(raft), temporaryDirectory())
}

/** What the three servers of a new adapter print. */
const outputOf = async ({ command: [program, argument] }: Built, seed: number): Promise<string> => {
  const adapter = spawnAdapter(program, [argument], { timeoutMs: 600_000 })
  await Run.begin(adapter, { servers: 3, seed }).finally(() => adapter.close())
  return adapter.stderr!()
}

const drawsIn = (output: string, name: string): ReadonlyArray<string> =>
  output.split("\n").filter((line) => line.startsWith(`${name}:`))

describe.skipIf(findProgram(["go"]) === undefined)("a lab's random numbers (needs go)", () => {
  let [first, again, other] = ["", "", ""]
  beforeAll(async () => {
    const built = await build()
    first = await outputOf(built, 1)
    again = await outputOf(built, 1)
    other = await outputOf(built, 2)
  }, 600_000)

  it.for(Object.keys(differing))("repeat with the seed, and differ between servers and seeds: %s", (name) => {
    expect(drawsIn(again, name)).toEqual(drawsIn(first, name))
    expect(new Set([...drawsIn(first, name), ...drawsIn(other, name)]).size).toBe(6)
  })

  it.for(Object.keys(equal))("stay equal on all servers: %s", (name) => {
    const [one] = drawsIn(first, name)
    expect(drawsIn(again, name)).toEqual([one, one, one])
  })

  it("repeat with a toolchain in the module cache, whose files Go lets no overlay replace", async () => {
    const cache = temporaryDirectory()
    const root = join(cache, "toolchain")
    symlinkSync(spawnSync("go", ["env", "GOROOT"], { encoding: "utf8" }).stdout.trim(), root)
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv("GOMODCACHE", cache).stubEnv("GOROOT", root).stubEnv("PATH", `${root}/bin:${process.env["PATH"]}`)
    expect(await outputOf(await build(), 1)).toBe(first)
  })

  it.for(
    [
      ["lacks the text to edit", "os/exec.go", (): string => "package os"],
      ["does not compile after its edit", "os", (text: string): string => text]
    ] as const
  )("are left alone if a file of Go %s, and the command says so", ([, place, change]) => {
    const real = spawnSync("go", ["env", "GOROOT"], { encoding: "utf8" }).stdout.trim()
    const root = temporaryDirectory()
    mkdirSync(join(root, "src/os"), { recursive: true })
    for (const name of ["time", "math", "crypto"]) symlinkSync(join(real, "src", name), join(root, "src", name))
    writeFileSync(join(root, "src/os/exec.go"), change(readFileSync(join(real, "src/os/exec.go"), "utf8")))
    // This Go names the changed copy as its root, and refuses an overlay of it. The real one does all other work.
    const go = `#!/bin/sh
[ "$1" = env ] && exec printf '%s\\n' "${root}" "${root}/cache"
for word; do case "$word" in *overlay.json) grep -qF "${root}/src" "$word" && echo "# os" && exit 1;; esac; done
exec "${real}/bin/go" "$@"`
    writeFileSync(join(root, "go"), go, { mode: 0o755 })
    const program = join(import.meta.dirname, "../../../bin/lockstep")
    const { status, stderr } = spawnSync(program, ["drive", copySampleLab(temporaryDirectory()), "--runs", "4"], {
      encoding: "utf8",
      env: { ...process.env, PATH: `${root}:${process.env["PATH"]}` }
    })
    expect(stderr).toContain(`Random numbers are not seeded: the edit of ${place} does not fit this version of Go.`)
    expect(status).toBe(0)
  })
})
