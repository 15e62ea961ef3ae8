import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { fail, open, useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { scenarioText } from "./share.ts"
import { CopyButton, EditsNote } from "./shareParts.tsx"

export const ScenarioDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const [text, setText] = useState(() => scenarioText(session))
  const close = () => {
    fail(undefined)
    onClose()
  }
  return (
    <Dialog title="Scenario text" onClose={close}>
      <p>
        This is the run up to the step on screen. Save it to a file and check it with{" "}
        <code>lockstep scenario FILE</code>, or paste any scenario here and open it.
      </p>
      <EditsNote />
      <textarea
        class="share-text"
        aria-label="Scenario text"
        rows={16}
        wrap="off"
        spellcheck={false}
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <div class="dialog-buttons">
        <span class="share-error" role="alert">{session.error}</span>
        <CopyButton text={text} />
        <button onClick={() => open({ text }) && close()}>Open at the start</button>
        <button class="primary" onClick={() => open({ text, at: "end" }) && close()}>Open at the end</button>
      </div>
    </Dialog>
  )
}
