/** The fair process to which a step belongs. */
import { labelText } from "../finding/index.ts"
import { withoutChance } from "../twin/chance.ts"
import type { Plain, Protocol } from "../twin/index.ts"
import { numberOf, ProtocolError, show } from "../values/index.ts"

export const nothingIsFair = "no step is fair, so a behaviour may stop in any state (see `fair`)"

/** The name of the process, or undefined if the step is not fair. `call` is the step's action and arguments. */
export const processName = <S extends object>(
  protocol: Protocol<S>,
  plain: Plain<S>,
  key: "fair" | "stronglyFair",
  label: number,
  call: readonly [string, ...Array<unknown>]
): string | undefined => {
  let process: unknown
  try {
    process = plain.guarded(() => withoutChance(() => protocol[key]?.(...call))) ?? false
    numberOf(process, -1, "the result")
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new ProtocolError(`${key} fails for ${labelText(label)}: ${reason}`)
  }
  return process === false ? undefined : process === true ? labelText(label) : `process ${show(process)}`
}
