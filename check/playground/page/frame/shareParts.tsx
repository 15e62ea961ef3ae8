/** Parts that the dialogs for links and for scenario text have in common. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { useSession } from "../session/session.ts"

export const CopyButton = ({ text }: { readonly text: string }): JSX.Element => {
  const [label, setLabel] = useState("Copy")
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text)
      setLabel("Copied")
    } catch {
      setLabel("No clipboard: select the text and copy it")
    }
  }
  return <button onClick={copy} onBlur={() => setLabel("Copy")}>{label}</button>
}

export const EditsNote = (): JSX.Element | null =>
  Object.keys(useSession().edits).length === 0
    ? null
    : (
      <p class="share-note">
        Your edited rules are only named. Without their code, the run may differ.
      </p>
    )
