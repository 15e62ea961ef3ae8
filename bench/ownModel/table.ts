/** Formats the results, with the geometric mean and the worst case of each column. */
import { mean } from "../../check/tools/support/statistics.ts"
import { isDecided } from "../Checker.ts"
import { duration, times } from "../page/sections/cells.ts"
import type { Case, Table } from "../page/sections/Section.ts"
import type { Result, Side, Time } from "./measure.ts"

const phases = ["warm", "cold"] as const

const timeText = (time: Time): string => `${isDecided(time) ? "" : "undecided after "}${duration(time.cpuMs / 1000)}`

const ratioOf = (name: string, theirs: Time, ours: Time): Case | undefined =>
  isDecided(theirs) || isDecided(ours)
    ? { name, ratio: theirs.cpuMs / ours.cpuMs, isLowerBound: !isDecided(theirs), isUpperBound: !isDecided(ours) }
    : undefined

/** Only the cases that Porcupine decides count, so that its time limit cannot raise the mean. */
const counted = (all: ReadonlyArray<Case>): ReadonlyArray<Case> => all.filter(({ isLowerBound }) => !isLowerBound)

const geometricMean = (all: ReadonlyArray<Case>): Omit<Case, "name"> => ({
  ratio: Math.exp(mean(counted(all).map((one) => Math.log(one.ratio)))),
  isUpperBound: all.some((one) => one.isUpperBound)
})

const summary = (all: ReadonlyArray<Case>): ReadonlyArray<string> => {
  const [worst] = counted(all).toSorted((a, b) => a.ratio - b.ratio)
  return worst === undefined ? ["none", "none"] : [times(geometricMean(all)), `${times(worst)} (${worst.name})`]
}

export const tableOf = (results: ReadonlyArray<Result>, sides: ReadonlyArray<Pick<Side, "name">>): Table => {
  const columns = [[
    "history",
    ...results.map(({ description, name }) => `\`${name}\`: ${description}`),
    "geometric mean",
    "worst case"
  ]]
  const cases: Array<Case> = []
  for (const phase of phases) {
    columns.push([`Porcupine, ${phase}`, ...results.map(({ theirs }) => timeText(theirs[phase])), "", ""])
    for (const [n, side] of sides.entries()) {
      const ratios = results.map(({ name, ours, theirs }) => ratioOf(`\`${name}\``, theirs[phase], ours[n]![phase]))
      const cells = ratios.map((ratio, row) =>
        `${ratio === undefined ? "no ratio" : times(ratio)} (${timeText(results[row]!.ours[n]![phase])})`
      )
      const known = ratios.filter((ratio) => ratio !== undefined)
      columns.push([`${side.name}, ${phase}`, ...cells, ...summary(known)])
      if (phase === "warm") cases.push(...known)
    }
  }
  const [head, ...rows] = columns[0]!.map((_, row) => columns.map((column) => column[row]!))
  return { head: head!, rows, cases }
}
