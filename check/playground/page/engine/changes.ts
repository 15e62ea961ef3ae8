/** Finds the places at which a rule file differs from its correct version. */
import type { Change } from "../../search/Search.ts"
import type { Range, Sites } from "./compile.ts"

interface Version extends Sites {
  readonly text: string
}

const textOf = ({ text }: Version, range: Range | undefined): string => text.slice(range?.start ?? 0, range?.end ?? 0)

/** Each changed rule, and in it each site that is new or holds the first difference. A deletion makes no new site. */
export const changesIn = (file: string, correct: Version, changed: Version): ReadonlyArray<Change> => {
  const lineAt = (position: number): number => changed.text.slice(0, position).split("\n").length
  return Object.keys({ ...correct.functions, ...changed.functions }).flatMap((rule): Array<Change> => {
    const range = changed.functions[rule]
    // A rule that is no longer an arrow function has no probes, so no search can show that it ran.
    if (range === undefined) {
      const position = changed.text.search(new RegExp(`\\b(const|function) ${rule}\\b`))
      return position < 0 ? [] : [{ file, rule, line: lineAt(position) }]
    }
    const [old, now] = [textOf(correct, correct.functions[rule]), textOf(changed, range)]
    if (old === now) return []
    const difference = range.start + now.split("").findIndex((character, n) => character !== old[n])
    const own = changed.sites.filter(({ end, start }) => range.start <= start && end <= range.end)
    const [innermost] = own.filter(({ end, start }) => start <= difference && difference < end)
      .toSorted((a, b) => a.end - a.start - (b.end - b.start))
    const sites = own.filter((site) => site === innermost || !old.includes(textOf(changed, site)))
    return [
      { file, rule, line: lineAt(range.start) },
      ...sites.map((site) => ({ file, rule, line: lineAt(site.start), site: changed.sites.indexOf(site) }))
    ]
  })
}
