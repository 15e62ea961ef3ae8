/** Selects the rows that the arguments of `lockstep check` name. */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as Data from "effect/Data"
import * as Result from "effect/Result"
import * as Runtime from "effect/Runtime"
import { layerName, slugOf } from "./layerNames.ts"
import type { Planned } from "./plan.ts"
import { nameOf } from "./rows/Row.ts"
import type { Check } from "./rows/Row.ts"

export class UnknownRow extends Data.TaggedError("UnknownRow")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 2
}

const namesOf = ({ check, section }: Planned): ReadonlyArray<string> =>
  ["all", section, layerName(section), check, nameOf({ section, check })].map(slugOf)

const quickNamesOf = ({ quick }: Planned): ReadonlyArray<string> =>
  quick === undefined ? [] : ["quick", ...namesOf(quick)]

/** The check that runs for each selected row. A name is `quick`, `all`, a layer, or a row with or without its layer. */
export const select = (
  rows: ReadonlyArray<Planned>,
  names: ReadonlyArray<string>
): Result.Result<ReadonlyMap<Planned, Check<NodeServices>>, UnknownRow> => {
  const known = new Set(rows.flatMap((row) => [...namesOf(row), ...quickNamesOf(row)]))
  const unknown = names.find((name) => !known.has(slugOf(name)))
  if (unknown !== undefined) {
    const layers = [...new Set(rows.map(({ section }) => slugOf(section)))].join(", ")
    const message = `no layer or row ${JSON.stringify(unknown)}: the layers are ${layers}; --list names the rows`
    return Result.fail(new UnknownRow({ message }))
  }
  const isWanted = (name: string): boolean => names.map(slugOf).includes(name)
  const selected = new Map<Planned, Check<NodeServices>>()
  for (const row of rows) {
    const check = namesOf(row).some(isWanted) ? row : quickNamesOf(row).some(isWanted) ? row.quick : undefined
    if (check === undefined) continue
    for (const needed of row.needs ?? []) selected.set(needed, needed)
    selected.set(row, check)
  }
  return Result.succeed(selected)
}
