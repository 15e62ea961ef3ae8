/** The middle row of a model run: a picture of the state, and the possible steps. */
import type { JSX } from "preact"
import type { ModelMoment } from "../../../models/ModelRun.ts"
import { useSession } from "../session/session.ts"
import { LeasePicture } from "./LeasePicture.tsx"
import { ModelSettings } from "./ModelSettings.tsx"
import { ShardsPicture } from "./ShardsPicture.tsx"
import { StateLines } from "./StateLines.tsx"
import { StepList } from "./StepList.tsx"
import { TransactionPicture } from "./TransactionPicture.tsx"

const pictureOf = (moment: ModelMoment): readonly [title: string, JSX.Element] => {
  const { spec } = moment
  switch (spec.layer) {
    case "clocks":
      return ["Clocks and leases", <LeasePicture moment={moment} spec={spec} />]
    case "shards":
      return ["Shard migration", <ShardsPicture moment={moment} />]
    case "transactions":
      return ["Two-phase commit", <TransactionPicture moment={moment} spec={spec} />]
    default:
      return ["State", <StateLines moment={moment} />]
  }
}

export const ModelView = (): JSX.Element | null => {
  const { moment } = useSession().node
  if (moment.kind !== "model") return null
  const [title, picture] = pictureOf(moment)
  return (
    <div class="model-view">
      <section class="panel model-state" aria-label={title}>
        <header>
          <h2>{title}</h2>
          <ModelSettings spec={moment.spec} explains={picture.type === StateLines} />
        </header>
        {picture}
      </section>
      <StepList moment={moment} />
    </div>
  )
}
