// Further runs of TLC on the same copy, with other properties, without VIEW and SYMMETRY, and to a bounded depth.
// The bound is a constraint, which can hide a violation but cannot create one.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { TlcReport } from "../../tlc/Report.ts"
import { sectionsOf } from "../spec/config.ts"
import { sourceOf } from "../spec/readable.ts"
import { tokensOfModule } from "../spec/tokens.ts"
import type { Model } from "../spec/Model.ts"

/** The result is undefined if TLC fails. */
export type Rerun = (properties: ReadonlyArray<string>, depth: number) => Promise<TlcReport | undefined>

/** A temporal property that every behaviour violates. */
export const impossible = "Lockstep_Impossible"

const config = "Lockstep_Bounded.cfg"
/** A further run ends after so many states, or after `growth` times those of the first run if that is more. */
const enoughStates = 100_000
const growth = 3

/** The definitions go before the closing line, so that no other line moves. */
function extended(module: string, depth: number): string {
  const end = tokensOfModule(module).at(-1)!.at
  const definitions = [
    "Lockstep_TLC == INSTANCE TLC",
    "Lockstep_Naturals == INSTANCE Naturals",
    `Lockstep_Bound == Lockstep_Naturals!\\leq(Lockstep_TLC!TLCGet("level"), ${depth + 1})`,
    `${impossible} == <>(ENABLED FALSE)`
  ]
  return [module.slice(0, end), ...definitions, module.slice(end)].join("\n")
}

function bounded(original: string, properties: ReadonlyArray<string>): string {
  const kept = sectionsOf(original).flatMap(({ keyword }, k, sections) =>
    /^(?:CONSTANT|INIT|NEXT|SPECIFICATION)|CONSTRAINT/.test(keyword.text)
      ? [original.slice(keyword.at, sections[k + 1]?.keyword.at)]
      : []
  )
  return [...kept, "CONSTRAINT Lockstep_Bound", "CHECK_DEADLOCK FALSE", `PROPERTIES ${properties.join(" ")}`].join("\n")
}

/** `dir` has the copy of the `first` run. `search` runs TLC there with a configuration and a limit of states. */
export function rerunsOf(
  first: TlcReport,
  model: Model,
  dir: string,
  search: (config: string, maxStates: number) => Promise<TlcReport | undefined>
): Rerun {
  const [root] = model.readable.files.keys()
  const [module, original] = [sourceOf(join(dir, `${root}.tla`)), sourceOf(join(dir, `${root}.cfg`))]
  return (properties, depth) => {
    writeFileSync(join(dir, `${root}.tla`), extended(module, depth), "latin1")
    writeFileSync(join(dir, config), bounded(original, properties), "latin1")
    return search(config, Math.max(enoughStates, growth * first.distinct))
  }
}
