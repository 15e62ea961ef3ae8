/**
 * Checks many runs of third-party Raft implementations. Go is required, and Rust for raft-rs.
 *
 *     node check/runs/conformance/campaign/campaign.ts etcd --runs 10000
 *
 * `etcd` and `raft-rs` are deterministic for a seed; `lab` and `hashicorp` run in real time. `mistakes --runs 100`
 * injects each bug into etcd's raft, and `published` injects the bugs that other implementations have had.
 */
import { execFile, execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs, promisify } from "node:util"
import { amount, grouped, table } from "../../../tools/pages/text.ts"
import { judge } from "../../../tools/conformance/judge.ts"
import type { Verdict } from "../../../tools/conformance/judge.ts"
import { verdictText } from "../../../tools/conformance/report.ts"
import { build } from "./build.ts"
import { mistakes, published } from "./injectedBugs.ts"
import type { Mistake } from "./injectedBugs.ts"

/** Runs whose files are there at the same time. */
const slice = 100
/** Live runs at the same time: most of it they wait. */
const together = 5

interface Run {
  readonly seed: number
  readonly verdict: Verdict
  /** Servers have applied different entries. */
  readonly isSplit: boolean
}

/** Runs by seeds, a slice at a time. */
const runs = async function*(
  program: string,
  folder: string,
  first: number,
  count: number,
  args: ReadonlyArray<string> = []
): AsyncGenerator<Run> {
  for (let from = first; from < first + count; from += slice) {
    const files = mkdtempSync(join(folder, "runs-"))
    const size = Math.min(slice, first + count - from)
    const said = execFileSync(program, ["-seed", `${from}`, "-runs", `${size}`, "-out", files, ...args], {
      encoding: "utf8",
      maxBuffer: 1 << 26
    })
    const split = new Set(Array.from(said.matchAll(/^(\d+) split$/gm), ([, seed]) => Number(seed)))
    for (const name of readdirSync(files)) {
      const seed = Number.parseInt(name)
      yield { seed, verdict: await judge([join(files, name)]), isSplit: split.has(seed) }
    }
    rmSync(files, { recursive: true })
  }
}

const correct = async (name: "etcd" | "raft-rs", folder: string, first: number, count: number): Promise<string> => {
  let [accepted, leaderless, lines, done] = [0, 0, 0, 0]
  const alarms: Array<string> = []
  for await (const { seed, verdict } of runs(build(name, join(folder, name)), folder, first, count)) {
    done++
    lines += verdict.lines
    if (verdict.status === "accepted") accepted++
    else if (verdict.status === "nothing") leaderless++
    else alarms.push(verdictText([`seed ${seed}`], verdict))
    if (done % 1000 === 0) console.error(`${grouped(done)} runs, ${grouped(accepted)} accepted`)
  }
  const others = leaderless === 0 ? "" : `; in ${grouped(leaderless)} nobody has come to lead`
  return [
    ...alarms.slice(0, 10),
    `${grouped(accepted)} of ${amount(done, "run")} accepted, ${amount(lines, "line")}${others}`
  ].join("\n")
}

/** Runs in real time, some at once. */
const live = async (name: "lab" | "hashicorp", folder: string, count: number): Promise<string> => {
  const program = build(name, join(folder, name))
  let [accepted, lines] = [0, 0]
  const alarms: Array<string> = []
  for (let from = 0; from < count; from += together) {
    await Promise.all(Array.from({ length: Math.min(together, count - from) }, async (_, n) => {
      const out = mkdtempSync(join(folder, `run-${from + n}-`))
      await promisify(execFile)(program, ["-for", "4s", ...name === "hashicorp" ? ["-out", out] : []], {
        env: { ...process.env, CONFORM: out }
      })
      const files = readdirSync(out).map((file) => join(out, file))
      const verdict = await judge(files)
      lines += verdict.lines
      if (verdict.status === "accepted") accepted++
      else alarms.push(verdictText(files, verdict))
    }))
  }
  return [...alarms.slice(0, 10), `${grouped(accepted)} of ${amount(count, "run")} accepted, ${amount(lines, "line")}`]
    .join("\n")
}

const planted = async (
  those: ReadonlyArray<Mistake>,
  folder: string,
  first: number,
  count: number,
  only: string | undefined
): Promise<string> => {
  const rows: Array<ReadonlyArray<string>> = []
  for (const [n, mistake] of those.entries()) {
    if (only !== undefined && !mistake.name.includes(only)) continue
    const program = build("etcd", join(folder, `mistake-${n}`), mistake)
    const lines: Array<number> = []
    const rules = new Map<string, number>()
    let [split, accepted] = [0, 0]
    for await (
      const { isSplit, verdict } of runs(
        program,
        folder,
        first,
        count,
        mistake.forget === undefined ? [] : ["-forget", mistake.forget]
      )
    ) {
      if (isSplit) split++
      if (isSplit && verdict.status === "accepted") accepted++
      if (verdict.broken === undefined) continue
      lines.push(verdict.broken.look.line)
      rules.set(verdict.broken.rule, (rules.get(verdict.broken.rule) ?? 0) + 1)
    }
    const [rule = "-"] = [...rules].sort(([, a], [, b]) => b - a).map(([name]) => name)
    const median = lines.sort((a, b) => a - b)[lines.length >> 1]
    rows.push([
      mistake.source === undefined ? mistake.name : `${mistake.source}: ${mistake.name}`,
      `${lines.length}`,
      `${split}`,
      `${accepted}`,
      median === undefined ? "-" : `${median}`,
      rule
    ])
    console.error(rows.at(-1)!.join("  "))
  }
  return table(["mistake", "noticed", "unsafe", "unsafe and accepted", "median line", "most by"], rows)
}

const { positionals: [what], values } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    runs: { type: "string", default: "100" },
    only: { type: "string" }
  }
})
const folder = mkdtempSync(join(tmpdir(), "lockstep-campaign-"))
try {
  const [first, count] = [Number(values.seed), Number(values.runs)]
  const found = what === "mistakes" || what === "published"
    ? planted(what === "mistakes" ? mistakes : published, folder, first, count, values.only)
    : what === "lab" || what === "hashicorp"
    ? live(what, folder, count)
    : correct(what === "raft-rs" ? what : "etcd", folder, first, count)
  console.log(await found)
} finally {
  rmSync(folder, { recursive: true })
}
