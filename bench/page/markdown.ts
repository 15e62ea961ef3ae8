/** Writes a run into the benchmarks page and the README, between their markers. */
import { isMeasured } from "./Run.ts"
import type { Outcome, Run } from "./Run.ts"
import { figure, times } from "./sections/cells.ts"
import type { Case, Section, Table } from "./sections/Section.ts"

type Sections = ReadonlyArray<Pick<Section, "name" | "headline">>

const tableText = ({ head, rows }: Table): string => {
  const line = (cells: ReadonlyArray<string>) => `| ${cells.join(" | ")} |`
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n")
}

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

/** Replaces the text between the markers of each name. Throws unless `text` has exactly these markers, in this order. */
const fill = (text: string, blocks: ReadonlyMap<string, string>): string => {
  const marked = /^(<!-- bench: (\S+) -->)$[^]*?^(<!-- end -->)$/gm
  const [found, expected] = [Array.from(text.matchAll(marked), ([, , name]) => name), [...blocks.keys()]]
  if (found.join() !== expected.join()) {
    throw new Error(`expected the markers ${expected.join(", ")}, and found ${found.join(", ") || "none"}`)
  }
  return text.replaceAll(
    marked,
    (_, open: string, name: string, close: string) => `${open}\n${blocks.get(name)}\n${close}`
  )
}

export const pageWith = (page: string, sections: Sections, run: Run): string =>
  fill(
    page,
    new Map([
      ["machine", machineText(run)],
      ...sections.map(({ name }) => [name, outcomeText(run.outcomes[name])] as const)
    ])
  )

/** The worst and the best case of all the sections. A section that is not measured could have either. */
const extremes = (sections: Sections, run: Run): ReadonlyArray<string> => {
  const cases: Array<Case> = []
  for (const { headline, name } of sections) {
    const outcome = run.outcomes[name]
    if (!isMeasured(outcome)) return ["not measured", "not measured"]
    const prefix = headline?.setting === undefined ? "" : `${headline.setting}: `
    cases.push(...outcome.table.cases!.map((one) => ({ ...one, name: prefix + one.name })))
  }
  cases.sort((a, b) => a.ratio - b.ratio)
  return [cases[0], cases.at(-1)].map((one) => one === undefined ? "not measured" : `**${times(one)}** (${one.name})`)
}

export const readmeWith = (readme: string, sections: Sections, run: Run): string => {
  const byRow = Map.groupBy(sections, ({ headline }) => headline?.what)
  const rows = [...byRow].flatMap(([what, shared]) =>
    what === undefined ? [] : [[what, shared[0]!.headline!.peer, ...extremes(shared, run)]]
  )
  return fill(
    readme,
    new Map([["headlines", tableText({ head: ["Measurement", "Peer", "Worst case", "Best case"], rows })]])
  )
}
