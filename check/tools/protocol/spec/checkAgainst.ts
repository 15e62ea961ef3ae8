/** What `equal`, `cover` and `follow` share: the checks of their arguments, and a last note with the version of TLC. */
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
  let version: string | undefined
  const describe = async (): Promise<void> => void (version = (await spec.describe()).versionNote)
  // The check reports a failure. It may also end at a limit before TLC has read the module.
  describe().catch(() => {})
  const finding = await withOptions(tool, options, check)
  return withNotes(finding, version === undefined ? [] : [version])
}
