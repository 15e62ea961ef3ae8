import type { JSX } from "preact"
import { partOf } from "../lessons/parts.ts"
import { maxEarlier, restore, useSession } from "../session/session.ts"
import type { Work } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"

const summaryOf = ({ edits, mutant, steps }: Work): string => {
  const branches = steps.length - new Set(steps.map(({ parent }) => parent)).size + 1
  const count = steps.filter(({ parent }) => parent >= 0).length
  return [
    count === 1 ? "1 step" : `${count} steps`,
    ...(branches > 1 ? [`${branches} branches`] : []),
    ...(mutant === undefined ? [] : [`bug ${mutant}`]),
    ...Object.keys(edits).map((file) => `your edit of ${file}`)
  ].join(", ")
}

const titleOf = ({ lesson, steps }: Work): string =>
  partOf(lesson)?.title ?? steps[0]!.comment?.split(/[.(]/)[0]!.trim() ?? "Your own run"

/** The runs and edited rules that something else has replaced. */
export const EarlierDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => (
  <Dialog title="Earlier work" onClose={onClose}>
    <p>This tab keeps the last {maxEarlier} runs and edits that you have left, with the newest first.</p>
    {useSession().earlier.map((work) => (
      <p>
        <button
          onClick={() => {
            restore(work)
            onClose()
          }}
        >
          Open
        </button>{" "}
        <b>{titleOf(work)}</b>: {summaryOf(work)}
      </p>
    ))}
  </Dialog>
)
