/** The state of a model without a picture of its own: its text, with the last step's changes marked. */
import type { JSX } from "preact"
import type { ModelMoment } from "../../../models/scenario/ModelRun.ts"
import { useSession } from "../session/session.ts"

export const StateLines = ({ moment }: { readonly moment: ModelMoment }): JSX.Element => {
  const { engine } = useSession()
  const { added } = engine.changesOf(moment)
  return (
    <ul class="model-lines" tabIndex={0}>
      {engine.stateLinesOf(moment).map((line) => <li class={added.includes(line) ? "changed" : undefined}>{line}</li>)}
    </ul>
  )
}
