/** The middle row of a model run: a picture of the state, and the possible steps. */
import type { JSX } from "preact"
import { useErrorBoundary } from "preact/hooks"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import type { Shown } from "../lessons/shown.ts"
import { useSession } from "../session/session.ts"
import { LeasePicture } from "./LeasePicture.tsx"
import { LockPicture } from "./LockPicture.tsx"
import { ModelSettings } from "./ModelSettings.tsx"
import { ShardsPicture } from "./ShardsPicture.tsx"
import { StepList } from "./StepList.tsx"
import { TransactionPicture } from "./TransactionPicture.tsx"

/** The state of a model without a picture of its own: its text, with the last step's changes marked. */
const StateLines = ({ moment }: { readonly moment: ModelMoment }): JSX.Element => {
  const { engine } = useSession()
  const { added } = engine.changesOf(moment)
  return (
    <ul class="model-lines" tabIndex={0}>
      {engine.stateLinesOf(moment).map((line) => <li class={added.includes(line) ? "changed" : undefined}>{line}</li>)}
    </ul>
  )
}

const pictureOf = (moment: ModelMoment): readonly [title: string, JSX.Element] => {
  const { spec } = moment
  switch (spec.layer) {
    case "clocks":
      return ["Clocks and leases", <LeasePicture moment={moment} spec={spec} />]
    case "shards":
      return ["Shard migration", <ShardsPicture moment={moment} />]
    case "transactions":
      return ["Two-phase commit", <TransactionPicture moment={moment} spec={spec} />]
    case "locks":
      return ["A lock", <LockPicture moment={moment} />]
  }
  return ["State", <StateLines moment={moment} />]
}

/** A scenario's settings or an edited rule may produce a state that the picture cannot draw. */
const Guarded = ({ children }: { readonly children: JSX.Element }): JSX.Element => {
  const [error] = useErrorBoundary() as [Error | undefined, unknown]
  return error === undefined ? children : <p class="muted">This state cannot be drawn: {error.message}</p>
}

/** With `shown`, which the simple view gives, the steps appear only as its `actions`. */
export const ModelView = ({ shown }: { readonly shown?: Shown }): JSX.Element | null => {
  const { moment } = useSession().node
  if (moment.kind !== "model") return null
  const [title, picture] = pictureOf(moment)
  return (
    <div class="model-view">
      <section class="panel model-state" aria-label={title}>
        <header>
          <h2>{title}</h2>
          {shown === undefined && <ModelSettings spec={moment.spec} explains={picture.type === StateLines} />}
        </header>
        <Guarded key={moment}>{picture}</Guarded>
      </section>
      {(shown?.has("actions") ?? true) && <StepList moment={moment} />}
    </div>
  )
}
