/** Times Porcupine and Lockstep on the cases. Each side has a new process for each case. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { median } from "../../check/tools/support/statistics.ts"
import { Checker, isDecided } from "../Checker.ts"
import type { Answer, Request } from "../Checker.ts"
import { Missing, progress } from "../cluster/commandLine.ts"
import { buildPorcupine } from "../Contest.ts"
import type { OwnCase } from "./cases.ts"
import { isRead } from "./models.ts"

export interface Side {
  readonly name: string
  readonly command: ReadonlyArray<string>
}

/** Without a verdict, the time is what the side has spent before it gave up. */
export type Time = Pick<Answer, "verdict" | "cpuMs">
export type Times = Readonly<Record<"warm" | "cold", Time>>

export interface Result extends Pick<OwnCase, "name" | "description"> {
  readonly theirs: Times
  /** In the order of the sides. */
  readonly ours: ReadonlyArray<Times>
}

const root = join(import.meta.dirname, "../..")
const directory = join(root, "node_modules/.cache/lockstep/own-model")

/** A model with choices has only the form `sequential`. */
export const sidesOf = (
  checkout = root,
  prefix = "",
  forms: ReadonlyArray<string> = ["step", "sequential"]
): ReadonlyArray<Side> =>
  forms.map((form) => ({
    name: `${prefix}\`${form}\``,
    command: [process.execPath, join(import.meta.dirname, "ours.ts"), checkout, form]
  }))

export const sidesWithChoices: ReadonlyArray<Side> = sidesOf(root, "", ["sequential"])

/** The answers to the first check, to the warm-up, and to the rounds. A slow side has fewer rounds. */
const answersOf = async ({ command }: Side, request: Omit<Request, "batchMs">): Promise<ReadonlyArray<Answer>> => {
  const checker = new Checker(command)
  const answers: Array<Answer> = []
  try {
    for (const batchMs of [0, 500, 100, 100, 100]) {
      const answer = await checker.ask({ ...request, batchMs })
      answers.push(answer)
      if (!isDecided(answer) || (answers.length > 1 && answer.cpuMs > 1000)) break
    }
    return answers
  } finally {
    checker.end()
  }
}

const timesOf = (answers: ReadonlyArray<Answer>): Times => {
  const [cold, last, rounds] = [answers[0]!, answers.at(-1)!, answers.slice(2)]
  if (!isDecided(last) || rounds.length === 0) return { cold, warm: last }
  return { cold, warm: { verdict: last.verdict, cpuMs: median(rounds.map(({ cpuMs }) => cpuMs)) } }
}

/** Writes the histories without failed calls and reads that timed out, which Porcupine's users leave out. */
const write = async ({ histories, name }: OwnCase, testData: string): Promise<string> => {
  const file = join(directory, `${name}.json`)
  // A key's name includes its history, so that the illegal keys also identify the illegal histories.
  const kept = (await histories(testData)).map((history, n) =>
    history.filter((x) => x.applied !== false && (x.return !== null || !isRead(x))).map((x) => ({
      ...x,
      key: `${n}/${x.key}`
    }))
  )
  mkdirSync(directory, { recursive: true })
  writeFileSync(file, JSON.stringify(kept))
  return file
}

/** Throws if a side crashes, has a wrong verdict, or finds other illegal keys than an earlier side. */
export const measure = async (
  cases: ReadonlyArray<OwnCase>,
  sides: ReadonlyArray<Side>,
  timeoutMs = 10_000
): Promise<ReadonlyArray<Result>> => {
  const built = buildPorcupine()
  if ("missing" in built) throw new Missing(built.missing)
  const results: Array<Result> = []
  for (const one of cases) {
    const request = { file: await write(one, built.histories), model: one.model, timeoutMs, bytes: 2 ** 32 }
    const times: Array<Times> = []
    let expected: string | undefined
    for (const side of [{ name: "Porcupine", command: [built.program] }, ...sides]) {
      const who = `${one.name}, ${side.name}`
      progress(who)
      const answers = await answersOf(side, request)
      for (const { bad = [], verdict } of answers) {
        if (verdict === "time" || verdict === "memory") continue
        if (verdict !== one.verdict) throw new Error(`${who}: expected ${one.verdict}, and found ${verdict}`)
        const found = bad.toSorted().join(", ")
        expected ??= found
        if (found !== expected) throw new Error(`${who}: expected the illegal keys ${expected}, and found ${found}`)
      }
      times.push(timesOf(answers))
    }
    results.push({ name: one.name, description: one.description, theirs: times[0]!, ours: times.slice(1) })
  }
  progress("")
  return results
}
