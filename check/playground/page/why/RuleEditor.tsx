/** Edits one rule. A worker tries the edit first, so a rule that throws or never ends cannot freeze the page. */
import type { JSX } from "preact"
import { useEffect, useRef, useState } from "preact/hooks"
import { tryEdit } from "../checker/index.ts"
import { getSession } from "../session/session.ts"
import { useDraft } from "../session/useDraft.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { placeError } from "./placeError.ts"
import type { Listing } from "./ruleView.ts"

interface Props {
  readonly name: string
  readonly listing: Listing
  readonly onClose: () => void
}

export const RuleEditor = ({ listing: { end, file, start, text }, name, onClose }: Props): JSX.Element => {
  const [draft, setDraft] = useDraft(text.slice(start, end))
  const [error, setError] = useState<string>()
  const [isTrying, setTrying] = useState(false)
  const isOpen = useRef(true)
  useEffect(() => () => void (isOpen.current = false), [])

  /** Escape and ✕ only close the editor, and keep the draft. */
  const discardDraft = (): void => {
    setDraft(text.slice(start, end))
    onClose()
  }

  const apply = async (): Promise<void> => {
    if (isTrying) return
    if (draft === text.slice(start, end)) return onClose()
    const after = text.slice(0, start) + draft + text.slice(end)
    const edits = { ...getSession().edits, [file]: after }
    setTrying(true)
    setError(undefined)
    const failure = await tryEdit(edits)
    if (!isOpen.current) return
    setTrying(false)
    if (failure === undefined && getSession().setRules({ edits })) discardDraft()
    else setError(placeError({ file, before: text, after }, failure ?? getSession().error))
  }

  const first = text.slice(0, start).split("\n").length
  const numbers = draft.split("\n").map((_, n) => first + n)
  return (
    <Dialog title={`Edit ${name}`} onClose={onClose}>
      <p class="why-editor-help muted">
        Change the rule in <code>{file}</code>{" "}
        and replay the run. Then run the model checker to see what breaks. Links and scenarios do not contain your edit.
      </p>
      <div class="why-editor">
        <pre aria-hidden="true">{numbers.join("\n")}</pre>
        <textarea
          aria-label={`TypeScript of ${name}`}
          aria-invalid={error !== undefined}
          autoFocus
          autoCapitalize="off"
          spellcheck={false}
          wrap="off"
          rows={numbers.length + 1}
          value={draft}
          onInput={(event) => setDraft(event.currentTarget.value)}
          onKeyDown={(event) => void (event.key === "Enter" && (event.ctrlKey || event.metaKey) && apply())}
        />
      </div>
      <div class="why-editor-actions">
        <button class="primary" disabled={isTrying} title="Ctrl+Enter" onClick={apply}>
          {isTrying ? "Trying the edit…" : "Apply and replay"}
        </button>
        <button onClick={discardDraft}>Cancel</button>
        {error !== undefined && <span role="alert">✗ {error}</span>}
      </div>
    </Dialog>
  )
}
