import type { JSX } from "preact"
import { useLayoutEffect } from "preact/hooks"
import { markFinished } from "../progress/store.ts"
import { pathTo, showAdvice, useSession } from "../session/session.ts"
import { Bar } from "./Bar.tsx"
import { onward } from "./ChapterBar.tsx"
import { Hint } from "./Hint.tsx"
import { isSolved, whyUnreachable } from "./isSolved.ts"
import type { Challenge } from "./parseLesson.ts"
import { nextPart, openLesson, wayBack } from "./parts.ts"
import type { Position } from "./position.ts"
import { forgetRoute, startsWith } from "./routes.ts"
import { isSimpleView } from "./scene.ts"
import { jumpTo, walkTo } from "./walk.ts"

interface Props {
  readonly position: Position
  readonly challenge: Challenge
}

/** A challenge: its task, its hint or its solution, and whether the run has reached the goal. */
export const ChallengeBar = ({ challenge, position }: Props): JSX.Element => {
  const { advice, engine, node, root } = useSession()
  const { index, part, routes } = position
  const start = routes[0]!
  const caption = "Challenge"
  const following = nextPart(part)
  const startOver = (): void => {
    showAdvice(undefined)
    forgetRoute(root, routes.at(-1)!, start.length)
    jumpTo(start)
  }
  const restart = <button onClick={startOver}>Start over</button>
  const solutionText = advice === "solution" && index > 0 ? part.paragraphs[index]!.text : undefined
  const solved = isSolved(challenge.goal, node.moment, start, engine)
  // Only a step of the student's own earns the mark: the solution or a link must not have reached the goal already.
  useLayoutEffect(() => {
    if (!solved) return
    const given = pathTo(node).findLast(({ isOwn }) => !isOwn)!
    if (!isSolved(challenge.goal, given.moment, start, engine)) markFinished(part.id)
  }, [solved, node])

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
  const obstacle = startsWith(position.route, start)
    ? whyUnreachable(challenge.goal, node.moment, engine)
    : "it does not pass through the start"
  if (obstacle !== undefined) {
    return (
      <Bar caption={caption} tone="plain" actions={restart}>
        This run cannot solve the challenge, because {obstacle}. Press Start over.
      </Bar>
    )
  }
  const solve = (): void => {
    showAdvice("solution")
    walkTo(routes[1]!, start.length, isSimpleView())
  }
  const isAtStart = position.route.length === start.length && isSimpleView()
  const actions = (
    <>
      <button aria-pressed={advice === "hint"} onClick={() => showAdvice(advice === "hint" ? undefined : "hint")}>
        Hint
      </button>
      <button onClick={solve}>Solution</button>
      {restart}
      {following && <button onClick={() => openLesson(following.id)}>Skip</button>}
    </>
  )
  return (
    <Bar caption={caption} tone="challenge" onBack={isAtStart ? wayBack(part) : undefined} actions={actions}>
      {advice === "hint"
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
