import type { JSX } from "preact"
import { preferFullView, useSession } from "../session/session.ts"
import { offeredScene } from "./scene.ts"

/** Switches between the two views, in a lesson that has both. */
export const ViewButton = (): JSX.Element | null => {
  const session = useSession()
  if (offeredScene(session) === undefined) return null
  return (
    <button class="view-button" aria-keyshortcuts="v" onClick={() => preferFullView(!session.prefersFullView)}>
      {session.prefersFullView ? "Simple view" : "Full view"}
    </button>
  )
}
