/** The rows of `just bench-verify` on ordinary files, whose reading takes longer than their check. */
import { mkdtempDisposableSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { inFormat } from "../check/runs/histories/eventFormats.ts"
import { writeHistory } from "../check/runs/histories/generate.ts"
import { simulate } from "../check/runs/histories/objects/simulate.ts"
import type { Settings } from "../check/runs/histories/objects/simulate.ts"
import { execFileSync, spawnSync } from "../check/tools/support/childProcess.ts"
import type { Contest } from "./Contest.ts"
import type { Row } from "./rows.ts"

const ROUNDS = 3
const root = fileURLToPath(new URL("..", import.meta.url))
const main = join(root, "dist/cli/main.js")
const verifying = (file: string): ReadonlyArray<string> => [process.execPath, main, "verify", file]

/** The user and system time of a command, as the shell counts it. Throws unless the command exits with `expected`. */
export const cpuSeconds = (command: ReadonlyArray<string>, expected = 0): number => {
  const script = "TIMEFORMAT='%U %S'; time \"$@\" >/dev/null 2>&1"
  const env = { ...process.env, LC_ALL: "C" }
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", ...command], { encoding: "utf8", env })
  if (status !== expected) throw new Error(`${command.join(" ")}: exit code ${status}`)
  return stderr.trim().split(" ").reduce((sum, time) => sum + Number(time), 0)
}

/** The least time of each command; the commands take turns. */
const bestOf = (...commands: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<number> => {
  const rounds = Array.from({ length: ROUNDS }, () => commands.map((command) => cpuSeconds(command)))
  return commands.map((_, i) => Math.min(...rounds.map((times) => times[i]!)))
}

const seconds = (time: number): string => `${time.toPrecision(2)} s`

/** Adds what a current Jepsen writes before the fields of each event: the tag of its record, and a time. */
const asRecords = (edn: string, more = ""): string => {
  let time = 0
  return edn.replaceAll(/^\{/gm, () => `#jepsen.history.Op{:time ${time += 1_234_567}, ${more}`)
}

/** Writes one history as JSON lines and as EDN, and returns the two files. */
const inBothFormats = async (folder: string, settings: Partial<Settings>): Promise<readonly [string, string]> => {
  const [jsonl, edn] = [join(folder, "h.jsonl"), join(folder, "h.edn")]
  await writeHistory(settings, jsonl)
  writeFileSync(edn, asRecords(inFormat(simulate(settings), "jepsen-edn")))
  return [jsonl, edn]
}

/** A history whose reading takes longer than its check. */
export const easyHistory: Partial<Settings> = { model: "cas", ops: 53_000, keys: 500, clients: 10, values: 5 }

const easy = async (folder: string, { porcupine }: Contest): Promise<Row> => {
  const [jsonl, edn] = await inBothFormats(folder, easyHistory)
  const peer = "program" in porcupine ? [[porcupine.program, jsonl]] : []
  const [ours, asEdn, theirs] = bestOf(verifying(jsonl), verifying(edn), ...peer)
  return {
    row: "easy",
    what: "53,000 operations, 500 keys, 10 clients, as JSON lines: whole process, CPU",
    porcupine: "missing" in porcupine ? porcupine.missing : seconds(theirs!),
    lockstep: `${seconds(ours!)}; as EDN ${seconds(asEdn!)}`,
    ratio: theirs === undefined ? "" : `${(theirs / ours!).toPrecision(2)}×`,
    goal: "none: includes V8's warm-up",
    met: theirs === undefined ? undefined : true
  }
}

/** A row that compares the first file with the second, which has the same history. */
const twins = (row: string, what: string, files: readonly [string, string], goal: number): Row => {
  const [first, second] = bestOf(...files.map(verifying))
  return {
    row,
    what: `${what}: whole process, CPU`,
    lockstep: `${seconds(first!)}; ${seconds(second!)}`,
    goal: `≤ ${goal}× the second`,
    met: first! <= goal * second!
  }
}

const million = async (folder: string): Promise<Row> => {
  const [jsonl, edn] = await inBothFormats(folder, { model: "register", ops: 1_000_000, keys: 1000, clients: 10 })
  return twins("edn", "1,000,000 operations, 1,000 keys, as Jepsen's EDN; as JSON lines", [edn, jsonl], 2.5)
}

/** The output of a command that generates transactions. */
export const generated = (script: string, ...args: ReadonlyArray<string>): string =>
  execFileSync(process.execPath, [join(root, "test/check/tools/transactions", script), ...args], {
    encoding: "utf8",
    maxBuffer: Infinity
  })

const transactions = (folder: string): Row => {
  const [full, bare] = [join(folder, "full.edn"), join(folder, "bare.edn")]
  const text = generated("generate.ts", "--transactions", "200000", "--clients", "20")
  writeFileSync(full, asRecords(text, ':node "n1", '))
  writeFileSync(bare, text)
  return twins("edn-transactions", "200,000 transactions with tags, times and nodes; without", [full, bare], 1.5)
}

const readCommitted = (folder: string): Row => {
  const file = join(folder, "h.txt")
  writeFileSync(file, generated("generatePlume.ts", "100000"))
  const [time] = bestOf([...verifying(file), "--level", "read-committed"])
  return {
    row: "read-committed",
    what: "1,000,000 lines in Plume's format, read committed: whole process, CPU",
    lockstep: seconds(time!),
    goal: "≤ 2.5 s",
    met: time! <= 2.5
  }
}

/** Measures one row on files in a temporary folder. */
const inFolder =
  (measure: (folder: string, contest: Contest) => Row | Promise<Row>) =>
  async (contest: Contest): Promise<ReadonlyArray<Row>> => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "lockstep-files-"))
    return [await measure(folder.path, contest)]
  }

export const ordinaryFiles: ReadonlyArray<{ rows: ReadonlyArray<string>; measure: ReturnType<typeof inFolder> }> = [
  { rows: ["easy"], measure: inFolder(easy) },
  { rows: ["edn"], measure: inFolder(million) },
  { rows: ["edn-transactions"], measure: inFolder(transactions) },
  { rows: ["read-committed"], measure: inFolder(readCommitted) }
]
