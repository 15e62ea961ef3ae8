import type { JSX } from "preact"
import { useLayoutEffect, useState } from "preact/hooks"
import { useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { CopyButton, EditsNote } from "./shareParts.tsx"
import { linkTo } from "./share.ts"

export const LinkDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const [link, setLink] = useState("")
  useLayoutEffect(() => {
    linkTo(session).then(setLink, (error: Error) => {
      session.fail(error.message)
      onClose()
    })
  }, [])
  return (
    <Dialog title="Link to this run" onClose={onClose}>
      <p>The link opens this branch at this step. The part from “#” on works with any copy of this page.</p>
      <EditsNote />
      <textarea
        class="share-text"
        aria-label="Link"
        rows={5}
        readOnly
        value={link}
        onClick={({ currentTarget }) => currentTarget.select()}
      />
      <div class="dialog-buttons">
        <CopyButton text={link} />
      </div>
    </Dialog>
  )
}
