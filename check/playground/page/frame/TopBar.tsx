import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { BugPicker, CheckerButton } from "../checker/index.ts"
import { LessonPicker, ViewButton } from "../lessons/index.ts"
import { setPlaying } from "../session/session.ts"
import { HelpDialog } from "./HelpDialog.tsx"
import { LinkDialog } from "./LinkDialog.tsx"
import { NewClusterDialog } from "./NewClusterDialog.tsx"
import { ScenarioDialog } from "./ScenarioDialog.tsx"

const dialogs = [
  { label: "New cluster", key: "n", Dialog: NewClusterDialog },
  { label: "Link", key: "l", Dialog: LinkDialog },
  { label: "Scenario text", key: "x", Dialog: ScenarioDialog },
  { label: "Help", key: "?", Dialog: HelpDialog }
] as const

export const TopBar = ({ view }: { readonly view: "simple" | "full" }): JSX.Element => {
  const [shown, show] = useState<typeof dialogs[number] | undefined>(undefined)
  return (
    <>
      <header class="top-bar" data-view={view}>
        <h1>
          Lockstep <span>Playground</span>
        </h1>
        <div class="top-bar-rules">
          <LessonPicker />
          <BugPicker />
          <CheckerButton />
        </div>
        <ViewButton />
        <nav>
          {dialogs.map((dialog) => (
            <button
              aria-keyshortcuts={dialog.key}
              onClick={() => {
                setPlaying(false)
                show(dialog)
              }}
            >
              {dialog.label}
            </button>
          ))}
        </nav>
      </header>
      {shown !== undefined && <shown.Dialog onClose={() => show(undefined)} />}
    </>
  )
}
