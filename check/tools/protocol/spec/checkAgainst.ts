/** What `equal`, `cover` and `follow` share: the checks of their arguments, and the notes on the module and on TLC. */
import { withNotes, withOptions } from "../finding/index.ts"
import type { Finding } from "../finding/index.ts"
import { requireSpec } from "./requireSpec.ts"
import type { Caveats, Description, Doubt, Spec } from "./Spec.ts"
import { withDoubts } from "./withDoubts.ts"

const none: Caveats = { notes: [], doubts: [] }

/** The last notes of a result. The version of TLC comes last. */
export const closingNotes = ({ notes, versionNote }: Description, caveats: Caveats = none): ReadonlyArray<string> => [
  ...new Set([...caveats.doubts.map(({ reason }) => reason), ...notes, ...caveats.notes]),
  ...versionNote === undefined ? [] : [versionNote]
]

export const checkAgainst = async <F extends Finding>(
  spec: Spec,
  tool: "equal" | "cover" | "follow",
  options: object,
  check: () => Promise<F>
): Promise<F> => {
  requireSpec(spec)
  let description: Description | undefined
  const describe = async (): Promise<void> => {
    description = await spec.describe()
  }
  // The check reports a failure. It may also end at a limit before TLC has read the module.
  describe().catch(() => {})
  const finding = await withOptions(tool, options, check)
  if (description === undefined) return finding
  const { doubts, notes } = await spec.caveats?.() ?? none
  // A log and a refinement need not take every step of the module.
  const takesFewer = tool === "follow" || (tool === "equal" && "refines" in options && options.refines === true)
  const voidsPass = ({ lacksSteps }: Doubt): boolean => finding.verdict === "holds" && !(lacksSteps && takesFewer)
  const decisive = doubts.find(voidsPass)
  const noted = withNotes(finding, closingNotes(description, { notes, doubts: doubts.filter((d) => d !== decisive) }))
  return decisive === undefined ? noted : withDoubts(noted, [decisive])
}
