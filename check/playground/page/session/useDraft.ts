import { useState } from "preact/hooks"
import { readStored, store } from "./tabStorage.ts"

/** The text that the student has typed, by the text that it is to replace. */
const drafts = new Map(Object.entries(readStored<Record<string, string>>("drafts") ?? {}))

/** An editor's text, which outlasts the editor and a reload. Setting it to `original` discards the draft. */
export const useDraft = (original: string): [string, (text: string) => void] => {
  const [draft, setDraft] = useState(drafts.get(original) ?? original)
  return [draft, (text) => {
    if (text === original) drafts.delete(original)
    else drafts.set(original, text)
    store("drafts", Object.fromEntries(drafts))
    setDraft(text)
  }]
}
