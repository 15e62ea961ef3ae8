/**
 * The CPU time of AWDIT's command and of the built `lockstep verify`, on the same generated files:
 *
 *     node bench/awdit/compare.ts --awdit PATH --transactions 100000 --sessions 100 --sessions 1000 --rounds 3
 *
 * PATH is AWDIT's binary. The output is a table in Markdown. A wrong verdict of either command ends the run.
 */
import { mkdtempDisposableSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import { plumeHistory } from "./history.ts"
import type { AwditLevel } from "./history.ts"

const main = fileURLToPath(new URL("../../dist/cli/main.js", import.meta.url))

const levels: ReadonlyArray<readonly [AwditLevel, Level]> = [
  ["read-committed", "strong-session-monotonic-atomic-view"],
  ["read-atomic", "strong-session-read-atomic"],
  ["causal", "causal"]
]

const { values } = parseArgs({
  options: {
    awdit: { type: "string" },
    transactions: { type: "string", default: "100000" },
    sessions: { type: "string", multiple: true, default: ["100", "1000"] },
    rounds: { type: "string", default: "3" },
    limit: { type: "string", default: "20" }
  }
})
const { awdit } = values
/** A command is stopped after this many seconds of CPU time. */
const limit = Number(values.limit)
if (awdit === undefined) {
  console.error("--awdit: expected the path of AWDIT's binary")
  process.exit(2)
}

/** The user and system time of a command, or Infinity if it was stopped. Throws unless its output has the verdict. */
const cpuSeconds = (command: ReadonlyArray<string>, verdict: RegExp): number => {
  const script = `ulimit -c 0 -t ${limit}; TIMEFORMAT='%U %S'; time "$@" 2>&1`
  const options = { encoding: "utf8", env: { ...process.env, LC_ALL: "C" }, timeout: 900_000 } as const
  const { status, stderr, stdout } = spawnSync("bash", ["-c", script, "bash", ...command], options)
  const seconds = stderr.trim().split("\n").at(-1)!.split(" ").reduce((sum, time) => sum + Number(time), 0)
  if (verdict.test(stdout)) return seconds
  // The kernel sends SIGKILL at the limit. The shell's count can be slightly below the kernel's.
  if (status === 137 && seconds > 0.9 * limit) return Infinity
  throw new Error(`${command.join(" ")}: expected ${verdict}, got\n${stdout}`)
}

const secondsText = (time: number): string => time === Infinity ? `over ${limit}` : time.toFixed(1)

const ratioText = (peer: number, own: number): string => {
  if (peer === Infinity && own === Infinity) return "unknown"
  const bound = peer === Infinity ? "over " : own === Infinity ? "under " : ""
  return `${bound}${(Math.min(peer, limit) / Math.min(own, limit)).toFixed(2)}×`
}

const median = (times: ReadonlyArray<number>): number => times.toSorted((a, b) => a - b)[times.length >> 1]!

/** The two times and their ratio. The commands take turns. */
const cells = (file: string, theirs: AwditLevel, ours: Level, isCorrect: boolean): string => {
  const theirCommand = [awdit, "check", "--isolation", theirs, "--report-mode", "first", file]
  const ourCommand = [process.execPath, main, "verify", file, "--level", ours, "--verdict-only", "--timeout", "600"]
  const rounds = Array.from({ length: Number(values.rounds) }, () => ({
    peer: cpuSeconds(theirCommand, isCorrect ? /^Consistent/m : /^Inconsistent/m),
    own: cpuSeconds(ourCommand, isCorrect ? /^ok /m : /^illegal /m)
  }))
  const [peer, own] = [median(rounds.map((round) => round.peer)), median(rounds.map((round) => round.own))]
  return `${secondsText(peer)}; ${secondsText(own)} | ${ratioText(peer, own)}`
}

using directory = mkdtempDisposableSync(join(tmpdir(), "lockstep-awdit-"))
const [correct, faulty] = [join(directory.path, "correct.txt"), join(directory.path, "faulty.txt")]
const transactions = Number(values.transactions)
console.log("| transactions | sessions | AWDIT's level | correct, s | ratio | faulty, s | ratio |")
console.log("|---|---|---|---|---|---|---|")
for (const sessions of values.sessions.map(Number)) {
  writeFileSync(correct, plumeHistory(transactions, sessions))
  for (const [theirs, ours] of levels) {
    writeFileSync(faulty, plumeHistory(transactions, sessions, theirs))
    const size = [transactions, sessions].map((n) => n.toLocaleString("en-US")).join(" | ")
    const times = [cells(correct, theirs, ours, true), cells(faulty, theirs, ours, false)].join(" | ")
    console.log(`| ${size} | ${theirs.replace("-", " ")} | ${times} |`)
  }
}
