import type { JSX } from "preact"
import { pathTo, useSession } from "../session/session.ts"
import { Bar } from "./Bar.tsx"
import { ChallengeBar } from "./ChallengeBar.tsx"
import { ChapterBar } from "./ChapterBar.tsx"
import { openLesson, partOf } from "./parts.ts"
import { positionOf } from "./position.ts"

const freePlay = "You steer this run. Pick an action, or press Play. Acting in the past starts a new branch."

/** The text above the cluster: a lesson's paragraph, a challenge, or the comment of a scenario. */
export const LessonBar = (): JSX.Element => {
  const session = useSession()
  const position = positionOf(session)
  if (position !== undefined) {
    const { challenge, id } = position.part
    return challenge === undefined
      ? <ChapterBar position={position} />
      : <ChallengeBar key={id} position={position} challenge={challenge} />
  }
  const part = partOf(session.lesson)
  if (part !== undefined) {
    const restore = <button onClick={() => openLesson(part.id)}>Restart the lesson</button>
    return (
      <Bar caption="Other rules" tone="plain" actions={restore}>
        You have changed the rules, so the lesson's text may no longer apply. Step through the same run to see what
        differs, or run the model checker.
      </Bar>
    )
  }
  const comment = pathTo(session.node).findLast((node) => node.comment !== undefined)?.comment
  return <Bar caption={`Step ${session.node.moment.depth}`} tone="plain">{comment ?? freePlay}</Bar>
}
