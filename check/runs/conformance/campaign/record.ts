/**
 * Records the traces in `check/runs/conformance/traces`, so that their test needs no Go: correct runs of each
 * implementation, and one detected run for each bug. `verdicts.tsv` lists the expected verdicts.
 *
 *     node check/runs/conformance/campaign/record.ts
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { judge } from "../../../tools/conformance/judge.ts"
import { build } from "./build.ts"
import { mistakes } from "./injectedBugs.ts"

const traces = join(import.meta.dirname, "../traces")
const verdicts: Array<ReadonlyArray<string>> = []

const keep = async (name: string, files: ReadonlyArray<string>): Promise<void> => {
  const { broken, status } = await judge(files)
  const names = files.map((file, n) => {
    const kept = files.length === 1 ? `${name}.ndjson.gz` : `${name}-${n + 1}.ndjson.gz`
    writeFileSync(join(traces, kept), gzipSync(readFileSync(file), { level: 9 }))
    return kept
  })
  verdicts.push([names.join(" "), status, ...broken === undefined ? [] : [`${broken.look.line}`, broken.rule]])
}

const folder = mkdtempSync(join(tmpdir(), "lockstep-record-"))
try {
  const etcd = build("etcd", join(folder, "etcd"))
  execFileSync(etcd, ["-runs", "12", "-events", "1000", "-out", folder])
  for (let seed = 1; seed <= 12; seed++) await keep(`etcd-${seed}`, [join(folder, `${seed}.ndjson`)])
  for (let n = 1; n <= 2; n++) {
    const lab = join(folder, `lab-${n}`)
    execFileSync(build("lab", join(folder, "lab")), ["-for", "3s"], { env: { ...process.env, CONFORM: lab } })
    await keep(`lab-${n}`, readdirSync(lab).map((file) => join(lab, file)))
    const out = mkdtempSync(join(folder, "hashicorp-"))
    execFileSync(build("hashicorp", join(folder, "hashicorp-program")), ["-for", "4s", "-out", out])
    await keep(`hashicorp-${n}`, readdirSync(out).map((file) => join(out, file)))
  }
  const rust = join(folder, "raft-rs")
  execFileSync(build("raft-rs", rust), ["-runs", "2", "-events", "1000", "-out", rust])
  for (let seed = 1; seed <= 2; seed++) await keep(`raft-rs-${seed}`, [join(rust, `${seed}.ndjson`)])
  // Its own mistake shows in about one of a hundred runs.
  const published = build("hashicorp", join(folder, "hashicorp-published"), {})
  for (let n = 1; n <= 1000; n++) {
    const out = mkdtempSync(join(folder, "published-"))
    execFileSync(published, ["-for", "4s", "-out", out])
    const files = readdirSync(out).map((file) => join(out, file))
    if ((await judge(files)).status !== "rejected") continue
    await keep("hashicorp-mistake", files)
    break
  }
  for (const [n, mistake] of mistakes.entries()) {
    const program = build("etcd", join(folder, `mistake-${n}`), mistake)
    execFileSync(program, [
      "-runs",
      "60",
      "-events",
      "1000",
      "-out",
      folder,
      ...mistake.forget === undefined ? [] : ["-forget", mistake.forget]
    ])
    for (let seed = 1; seed <= 60; seed++) {
      const file = join(folder, `${seed}.ndjson`)
      if ((await judge([file])).status !== "rejected") continue
      await keep(mistake.name.replaceAll(/\W+/g, "-"), [file])
      break
    }
  }
  writeFileSync(join(traces, "verdicts.tsv"), verdicts.map((row) => `${row.join("\t")}\n`).join(""))
} finally {
  rmSync(folder, { recursive: true })
}
