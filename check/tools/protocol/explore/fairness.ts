/** The fair processes to which the steps of a graph belong. */
import { labelText } from "../finding/index.ts"
import type { Call } from "../twin/State.ts"
import { numberOf, ProtocolError, show } from "../values/index.ts"
import { objectsIn, partsOf } from "../values/objects.ts"
import { refusals } from "../values/refusal.ts"
import type { ProcessOf } from "./FairCycles.ts"
import type { Graph } from "./Graph.ts"

export const nothingIsFair = "no step is fair, so a behaviour may stop in any state (see `fair`)"

/** The note on fairness names at most so many processes of each kind. */
const namedProcesses = 8

export interface Fairness {
  readonly processOf: ProcessOf
  readonly notes: ReadonlyArray<string>
  /** A result such as 0 may name a process, or may mean "not fair". `processOf` has the first meaning. */
  readonly doubt?: { readonly text: string; readonly otherwise: ProcessOf }
}

const resultOf = (key: string, label: number, ask: () => unknown): unknown => {
  try {
    refusals.first = undefined
    const result = ask() ?? false
    if (refusals.first !== undefined) throw refusals.first
    numberOf(result, "the result")
    return result
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new ProtocolError(`${key} fails for ${labelText(label)}: ${reason}`)
  }
}

const isArgument = (value: unknown, call: Call): boolean =>
  objectsIn(call).values().some((object) => [...partsOf(object)].includes(value))

/** Asks `fair` and `stronglyFair` once about each label of the graph. The twin's guards must be installed. */
export const fairnessOf = <S extends object>({ calls, checks: { protocol } }: Graph<S>): Fairness => {
  const notes: Array<string> = []
  const assumed: Array<string> = []
  let count = 0
  let text: string | undefined
  const [weak, strong] = ([["fair", "weak"], ["stronglyFair", "strong"]] as const).map(([key, adjective]) => {
    const results = Array.from(
      calls,
      ([label, call]) => ({ call, label, result: resultOf(key, label, () => protocol[key]?.(...call)) })
    )
    const isPredicate = results.some(({ result }) => result === true)
    const [byName, byLabel, doubtful] = [new Map<string, number>(), new Map<number, number>(), new Set<number>()]
    for (const { call, label, result } of results) {
      if (result === false) continue
      const name = result === true ? labelText(label) : `process ${show(result)}`
      if (!byName.has(name)) byName.set(name, count++)
      byLabel.set(label, byName.get(name)!)
      if (result || (!isPredicate && isArgument(result, call))) continue
      doubtful.add(label)
      text ??= `the result ${show(result)} of \`${key}\` for ${labelText(label)}`
    }
    const names = [...byName.keys()]
    const more = names.length > namedProcesses ? ` and ${names.length - namedProcesses} more` : ""
    if (names.length > 0)
      assumed.push(`assumes ${adjective} fairness of ${names.slice(0, namedProcesses).join(", ")}${more}`)
    else if (protocol[key] !== undefined) notes.push(`\`${key}\` selects no step: check the names in it`)
    const process = (label: number): number => byLabel.get(label) ?? -1
    return { process, certain: (label: number): number => doubtful.has(label) ? -1 : process(label) }
  })
  return {
    processOf: [weak!.process, strong!.process],
    notes: [...notes, ...count > 0 ? assumed : [nothingIsFair]],
    ...text === undefined ? {} : { doubt: { text, otherwise: [weak!.certain, strong!.certain] } }
  }
}
