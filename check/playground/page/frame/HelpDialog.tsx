import type { JSX } from "preact"
import { firstLesson, openLesson } from "../lessons/parts.ts"
import { noProgress } from "../progress/Progress.ts"
import { updateProgress } from "../progress/store.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { shortcutButtons, shortcuts } from "./keyboard.ts"

const marks = [
  ["●", "A step of a server, in the colour of its term. Click to go there."],
  ["╲", "A message, from the step that sent it to its delivery."],
  ["▬", "The server is the leader."],
  ["✕", "A crash. The line is dotted until the restart."],
  ["○", "A message or request that the server ignored."],
  ["┆", "A partition. The lanes of a minority are shaded until the network heals."],
  ["⊘", "A lost message."],
  ["≈", "Folded heartbeats and lost messages."],
  ["◆", "A fork: acting in the past starts a branch, and keeps the old one."]
] as const

const Rows = ({ rows }: { readonly rows: typeof shortcuts }): JSX.Element => (
  <dl>
    {rows.map(([keys, effect]) => (
      <>
        <dt>{keys.split(" ").map((key) => key === "…" ? key : <kbd>{key}</kbd>)}</dt>
        <dd>{effect}</dd>
      </>
    ))}
  </dl>
)

const confirmReset = (): void => {
  if (!confirm("Clear the marks of all chapters and challenges, and return to the first lesson?")) return
  updateProgress(noProgress)
  openLesson(firstLesson)
}

const ResetProgress = (): JSX.Element => <button onClick={confirmReset}>Reset progress</button>

export const HelpDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const buttons = shortcutButtons()
    .map((button) => [button.getAttribute("aria-keyshortcuts")!, button.ariaLabel ?? button.textContent] as const)
    .filter(([key]) => key.length === 1)
  return (
    <Dialog title="Help" onClose={onClose}>
      <p>
        This page runs Lockstep’s own Raft code. Follow a lesson with Next, or take over at any step: deliver or drop a
        message, crash a server, inject a bug.
      </p>
      <p>
        A ✓ in the lesson menu marks what you have finished. This browser keeps your place. <ResetProgress />
      </p>
      <div class="help">
        <section>
          <h3>Keys</h3>
          <Rows rows={shortcuts} />
        </section>
        <section class="help-buttons">
          <h3>Buttons on screen</h3>
          <Rows rows={buttons} />
        </section>
        <section class="help-timeline">
          <h3>Timeline</h3>
          <Rows rows={marks} />
        </section>
      </div>
    </Dialog>
  )
}
