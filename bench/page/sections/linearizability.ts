/** The linearizability checker, compared with Porcupine. */
import { globSync } from "node:fs"
import { join } from "node:path"
import { fileOf, manyKeys, medium } from "../../../check/runs/histories/shapes.ts"
import { Checker, isDecided } from "../../Checker.ts"
import type { Answer, Request } from "../../Checker.ts"
import { Missing, progress } from "../../cluster/commandLine.ts"
import { lockstepProgram } from "../../cluster/kinds.ts"
import { buildPorcupine } from "../../Contest.ts"
import { cpuSeconds, easyHistory } from "../../ordinaryFiles.ts"
import { compareTimes, duration, tableOf, times } from "./cells.ts"
import type { Comparison } from "./cells.ts"
import { requiredVersion } from "./requiredVersion.ts"
import type { Section } from "./Section.ts"

interface Setup {
  readonly porcupine: string
  readonly rounds: number
  /** The CPU time after which a check has no verdict. */
  readonly timeoutMs: number
}

/** Whole processes, which also start and parse. `status` is the exit code that `lockstep verify` must have. */
const commands = (
  { porcupine, rounds }: Setup,
  name: string,
  files: ReadonlyArray<string>,
  status: number
): Comparison => {
  progress(name)
  const theirs: Array<number> = []
  const ours: Array<number> = []
  for (let round = 0; round < rounds; round++) {
    theirs.push(cpuSeconds([porcupine, ...files]))
    ours.push(cpuSeconds([process.execPath, lockstepProgram, "verify", "--verdict-only", ...files], status))
  }
  return compareTimes(`command: ${name}`, { theirs, ours })
}

/** Checks of a linearizable history in warm processes. */
const checks = async (
  { porcupine, rounds, timeoutMs }: Setup,
  what: string,
  history: Pick<Request, "file" | "model">
): Promise<Comparison> => {
  progress(what)
  const name = `check: ${what}`
  const seconds = async (command: ReadonlyArray<string>): Promise<ReadonlyArray<number> | undefined> => {
    const checker = new Checker(command)
    const ask = async (batchMs: number): Promise<Answer> => {
      const answer = await checker.ask({ ...history, batchMs, timeoutMs, bytes: 2 ** 32 })
      if (answer.verdict !== "ok" && answer.verdict !== "time")
        throw new Error(`${name}: ${command[0]}: ${answer.verdict}`)
      return answer
    }
    try {
      // The first batch warms up.
      const answers = [await ask(timeoutMs / 5)]
      while (answers.length <= rounds && answers.every(isDecided)) answers.push(await ask(200))
      return answers.every(isDecided) ? answers.slice(1).map(({ cpuMs }) => cpuMs / 1000) : undefined
    } finally {
      checker.end()
    }
  }
  const theirs = await seconds([porcupine])
  const ours = await seconds([process.execPath, join(import.meta.dirname, "../../ours.ts")])
  if (ours === undefined) throw new Error(`${name}: Lockstep has no verdict within ${timeoutMs} ms`)
  if (theirs !== undefined) return compareTimes(name, { theirs, ours })
  const slowest = Math.max(...ours)
  const bound = { ratio: timeoutMs / 1000 / slowest, isLowerBound: true }
  return { name, ...bound, cells: [name, `no verdict in ${timeoutMs / 1000} s`, duration(slowest), times(bound)] }
}

export const linearizability: Section = {
  name: "linearizability",
  headline: { what: "Verifying a history with a built-in model", peer: "Porcupine", by: "CPU time" },
  tools: ["Go"],
  seconds: 70,
  measure: async (quick) => {
    const built = buildPorcupine()
    if ("missing" in built) throw new Missing(built.missing)
    const setup = { porcupine: built.program, rounds: quick ? 1 : 3, timeoutMs: quick ? 3000 : 10_000 }
    const logs = globSync(join(built.histories, "{jepsen,kv}/*")).sort()
    const easy = await fileOf({ name: "easy", settings: easyHistory, verdict: "ok" })
    const hard = medium.find(({ name }) => name === "cas-r5-c20")!
    const rows = [
      commands(setup, "53,000 operations on 500 keys", [easy], 0),
      commands(setup, `Porcupine's ${logs.length} test logs`, logs, 1),
      await checks(setup, "100,000 operations on 100 keys", { file: await fileOf(manyKeys), model: "cas" }),
      await checks(setup, "Porcupine's `c50-ok`, 50 clients", { file: join(built.histories, "kv/c50-ok.txt") }),
      await checks(setup, "10,000 operations of 20 clients on one key", { file: await fileOf(hard), model: "cas" })
    ]
    return {
      ...tableOf(["history", "Porcupine, CPU time", "Lockstep", "ratio"], rows),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}
