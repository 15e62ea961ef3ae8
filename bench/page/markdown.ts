/** Writes a run into the benchmarks page and the README, between their markers. */
import { isMeasured } from "./Run.ts"
import type { Outcome, Run } from "./Run.ts"
import { figure, times } from "./sections/cells.ts"
import type { Case, Section, Table } from "./sections/Section.ts"

type Sections = ReadonlyArray<Pick<Section, "name" | "headline">>

const line = (cells: ReadonlyArray<string>): string => `| ${cells.join(" | ")} |`
const headText = (head: Table["head"]): string => `${line(head)}\n|${"---|".repeat(head.length)}`
const tableText = ({ head, rows }: Table): string => [headText(head), ...rows.map(line)].join("\n")

const outcomeText = (outcome: Outcome | undefined): string => {
  if (outcome === undefined) return "Not measured yet."
  if (isMeasured(outcome)) return tableText(outcome.table)
  if (outcome.missing.length === 0) return "Not measured: the section failed."
  return `Not measured: the machine lacks ${outcome.missing.join(" and ")}.`
}

const machineText = ({ fsyncMs, machine, outcomes }: Run): string => {
  const measured = Object.values(outcomes).filter(isMeasured)
  if (measured.length === 0) return outcomeText(undefined)
  const distinct = (all: ReadonlyArray<string>) => [...new Set(all)].join(", ")
  return [
    `- **Machine:** ${machine}. An fsync takes ${figure(fsyncMs)} ms.`,
    `- **Date:** ${distinct(measured.map(({ date }) => date).sort())}.`,
    `- **Versions:** ${distinct(measured.flatMap(({ versions }) => versions))}.`
  ].join("\n")
}

/** A section that is measured outside a whole run states its own machine, date and versions. */
const separateText = (outcome: Outcome | undefined, { machine }: Run): string | undefined =>
  isMeasured(outcome)
    ? `${tableText(outcome.table)}\n\nThis table is from a separate run on ${outcome.date}: ${machine}; ${
      outcome.versions.join(", ")
    }.`
    : undefined

/**
 * Replaces the text between the markers of each name, unless its block is undefined. Throws unless `text` has exactly
 * these markers, in this order.
 */
const fill = (text: string, blocks: ReadonlyMap<string, string | undefined>): string => {
  const marked = /^(<!-- bench: (\S+) -->)$[^]*?^(<!-- end -->)$/gm
  const [found, expected] = [Array.from(text.matchAll(marked), ([, , name]) => name), [...blocks.keys()]]
  if (found.join() !== expected.join()) {
    throw new Error(`expected the markers ${expected.join(", ")}, and found ${found.join(", ") || "none"}`)
  }
  return text.replaceAll(
    marked,
    (old, open: string, name: string, close: string) =>
      blocks.get(name) === undefined ? old : `${open}\n${blocks.get(name)}\n${close}`
  )
}

export const pageWith = (page: string, sections: Sections, run: Run): string =>
  fill(
    page,
    new Map([
      ["machine", run.isWhole ? machineText(run) : undefined],
      ...sections.map(({ name }) =>
        [name, run.isWhole ? outcomeText(run.outcomes[name]) : separateText(run.outcomes[name], run)] as const
      )
    ])
  )

/** The worst and the best ratio of all the sections. A section that is not measured could have either. */
const extremes = (sections: Sections, run: Run): ReadonlyArray<string> => {
  const cases: Array<Case> = []
  for (const { name } of sections) {
    const outcome = run.outcomes[name]
    if (!isMeasured(outcome)) return ["not measured", "not measured"]
    cases.push(...outcome.table.cases!)
  }
  cases.sort((a, b) => a.ratio - b.ratio)
  return [cases[0], cases.at(-1)].map((one) => one === undefined ? "not measured" : times(one))
}

export const readmeWith = (readme: string, sections: Sections, run: Run): string => {
  const byRow = Map.groupBy(sections, ({ headline }) => headline?.what)
  const rows = [...byRow].flatMap(([what, shared]) => {
    if (what === undefined) return []
    const old = readme.split("\n").find((row) => row.startsWith(`| ${what} |`))
    const isKept = !run.isWhole && !shared.some(({ name }) => isMeasured(run.outcomes[name]))
    const { by, peer } = shared[0]!.headline!
    return [isKept && old !== undefined ? old : line([what, peer, by, ...extremes(shared, run)])]
  })
  const head = headText(["Task", "Compared with", "Measure", "Worst ratio", "Best ratio"])
  return fill(readme, new Map([["headlines", [head, ...rows].join("\n")]]))
}
