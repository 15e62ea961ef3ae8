/** What `equal`, `cover` and `follow` share: the checks of their arguments, and the notes on the module and on TLC. */
import { withNotes, withOptions } from "../finding/index.ts"
import type { Finding } from "../finding/index.ts"
import { requireSpec } from "./requireSpec.ts"
import type { Spec } from "./Spec.ts"

export const checkAgainst = async <F extends Finding>(
  spec: Spec,
  tool: "equal" | "cover" | "follow",
  options: object,
  check: () => Promise<F>
): Promise<F> => {
  requireSpec(spec)
  let last: ReadonlyArray<string> = []
  const describe = async (): Promise<void> => {
    const { notes, versionNote } = await spec.describe()
    last = versionNote === undefined ? notes : [...notes, versionNote]
  }
  // The check reports a failure. It may also end at a limit before TLC has read the module.
  describe().catch(() => {})
  const finding = await withOptions(tool, options, check)
  return withNotes(finding, last)
}
