import type { JSX } from "preact"
import { useLayoutEffect, useState } from "preact/hooks"
import { markFinished } from "../progress/store.ts"
import { useSession } from "../session/session.ts"
import { Bar } from "./Bar.tsx"
import { onward } from "./ChapterBar.tsx"
import { Hint } from "./Hint.tsx"
import { isSolved } from "./isSolved.ts"
import type { Challenge } from "./parseLesson.ts"
import { nextPart, openLesson, wayBack } from "./parts.ts"
import type { Position } from "./position.ts"
import { startsWith } from "./routes.ts"
import { isSimpleView } from "./scene.ts"
import { jumpTo, walkTo } from "./walk.ts"

interface Props {
  readonly position: Position
  readonly challenge: Challenge
}

/** A challenge: its task, its hint or its solution, and whether the run has reached the goal. */
export const ChallengeBar = ({ challenge, position }: Props): JSX.Element => {
  const { engine, node } = useSession()
  const [shown, show] = useState<"task" | "hint" | "solution">("task")
  const { index, part, routes } = position
  const start = routes[0]!
  const caption = "Challenge"
  const following = nextPart(part)
  const startOver = (): void => {
    show("task")
    jumpTo(start)
  }
  const restart = <button onClick={startOver}>Start over</button>
  const solutionText = shown === "solution" && index > 0 ? part.paragraphs[index]!.text : undefined
  const solved = isSolved(challenge.goal, node.moment, start, engine)
  // Watching the solution earns no mark.
  useLayoutEffect(() => {
    if (solved && shown !== "solution") markFinished(part.id)
  }, [solved])

  if (solved) {
    return (
      <Bar
        caption={caption}
        tone="solved"
        onNext={following && (() => openLesson(following.id))}
        actions={restart}
      >
        <b>{"✓ Solved. "}</b>
        {solutionText} {challenge.takeaway}
      </Bar>
    )
  }
  if (solutionText !== undefined) {
    const onBack = (): void => jumpTo(routes[index - 1]!)
    return (
      <Bar caption={caption} tone="challenge" onBack={onBack} onNext={onward(position)} actions={restart}>
        <b>{`Solution, ${index} of ${routes.length - 1}. `}</b>
        {solutionText}
      </Bar>
    )
  }
  if (!startsWith(position.route, start)) {
    return (
      <Bar caption={caption} tone="plain" actions={restart}>
        This run does not pass through the start of the challenge. Press Start over.
      </Bar>
    )
  }
  const solve = (): void => {
    show("solution")
    walkTo(routes[1]!, start.length, isSimpleView())
  }
  const isAtStart = position.route.length === start.length && isSimpleView()
  const actions = (
    <>
      <button aria-pressed={shown === "hint"} onClick={() => show(shown === "hint" ? "task" : "hint")}>Hint</button>
      <button onClick={solve}>Solution</button>
      {restart}
      {following && <button onClick={() => openLesson(following.id)}>Skip</button>}
    </>
  )
  return (
    <Bar caption={caption} tone="challenge" onBack={isAtStart ? wayBack(part) : undefined} actions={actions}>
      {shown === "hint"
        ? <Hint challenge={challenge} position={position} />
        : (
          <>
            <b>{"Challenge. "}</b>
            {part.paragraphs[0]!.text}
          </>
        )}
    </Bar>
  )
}
