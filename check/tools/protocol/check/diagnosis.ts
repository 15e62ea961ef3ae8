// What the specification adds to TLC's verdict: the arguments of the steps, and the false conjunct of an invariant.
// The verdict is TLC's alone: if the specification cannot answer, only these are missing.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { withNotes } from "../finding/index.ts"
import type { Finding, Watch } from "../finding/index.ts"
import { sectionsOf } from "../spec/config.ts"
import { conjunctLines } from "../spec/index.ts"
import type { Spec } from "../spec/index.ts"
import type { Model } from "../spec/Model.ts"
import { sourceOf } from "../spec/readable.ts"
import { numberOf } from "../values/index.ts"
import { withArguments } from "./behaviour.ts"

/** Opens the module, with its own configuration or with another. The caller of the diagnosis closes it. */
export type Open = (config?: string) => Spec

export async function withNamedSteps(finding: Finding, open: Open, watch: Watch): Promise<Finding> {
  if ((finding.behaviour?.length ?? 0) < 2) return finding
  const without = (reason: string): Finding =>
    withNotes(finding, [`The steps are shown without their arguments: ${reason}`])
  try {
    const ended = await watch.race(withArguments(finding, open()), () => finding.counts)
    return "stopped" in ended ? without(ended.stopped.title) : ended.value
  } catch (error) {
    return without(error instanceof Error ? error.message : String(error))
  }
}

/** TLC does not load a module with an invariant that is false and has no variables. This configuration has none. */
function withoutProperties(model: Model, dir: string): string {
  const original = sourceOf(model.config)
  const kept = sectionsOf(original).flatMap(({ keyword }, k, sections) =>
    /^(?:INVARIANT|PROPERT)/.test(keyword.text) ? [] : [original.slice(keyword.at, sections[k + 1]?.keyword.at)]
  )
  const config = join(dir, "Lockstep_Unchecked.cfg")
  writeFileSync(config, kept.join("\n"), "latin1")
  return config
}

/** `dir` is the temporary directory of the check. */
export async function withConjunct(
  finding: Finding,
  open: Open,
  watch: Watch,
  model: Model,
  dir: string
): Promise<Finding> {
  const { behaviour, detail = [], loop, property, verdict } = finding
  if (verdict !== "violated" || property === undefined || loop !== undefined) return finding
  try {
    const last = behaviour?.at(-1)
    const spec = last === undefined ? open(withoutProperties(model, dir)) : open()
    const lines = await conjunctLines(spec, property, last && numberOf(last.state), watch)
    return lines.length === 0 ? finding : { ...finding, detail: [...lines, ...detail] }
  } catch {
    return finding
  }
}
