import type { JSX } from "preact"
import { withoutChecksum } from "../session/editNotes.ts"
import { endOf, missingEdits, useSession } from "../session/session.ts"

/** Tells the reader of a link or a scenario that its author ran other code. */
export const MissingEdits = (): JSX.Element | null => {
  const session = useSession()
  const names = new Set(missingEdits(session).map(withoutChecksum))
  if (names.size === 0) return null
  const { moment, refused: [refused] } = endOf(session.node)
  return (
    <p class="panel missing-edits" role="status">
      <b>This run was made with edited rules: {[...names].join("; ")}.</b>{" "}
      This page replays it without that edit, so the result may differ.
      {refused && ` These rules refuse “${refused.line}”, so the run ends at step ${moment.depth}.`}
    </p>
  )
}
