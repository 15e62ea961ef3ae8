import type { JSX } from "preact"
import { useEffect, useMemo, useState } from "preact/hooks"
import { search } from "../checker/index.ts"
import { isOffered } from "../cluster/actionsOn.ts"
import { act, preferFullView, useSession } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { findWay, wayBy } from "./findWay.ts"
import { instructionFor } from "./instructionFor.ts"
import type { Challenge } from "./parseLesson.ts"
import type { Position } from "./position.ts"
import type { Route } from "./routes.ts"
import { sceneOf } from "./scene.ts"

/** The commands from `node` to the goal, or the words for their absence. */
interface Found {
  readonly node: Node
  readonly way: Route | string
}

const impossible =
  "The model checker has tried every step from here, and none leads to the goal. Go back, or start over."
const notFound = "A short search found no way from here. The goal may be out of reach: go back, or start over."

interface Props {
  readonly challenge: Challenge
  readonly position: Position
}

/** The control to press. If the simple view lacks the control of the next step, that is the button Full view. */
const NextStep = ({ way }: { readonly way: Route }): JSX.Element => {
  const session = useSession()
  const { needs, text } = instructionFor(session.engine, session.node.moment, way[0]!)
  const isVisible = needs === undefined || isOffered(needs, sceneOf(session)?.shown)
  return (
    <>
      {way.length === 1 ? "Last step" : `${way.length} steps to go`}:{" "}
      <button onClick={() => isVisible ? act(way[0]!) : preferFullView(true)}>
        {isVisible ? text : "Press Full view, which has the next control"}
      </button>
    </>
  )
}

/** The written hint, and the next step: of the solution while the run follows it, otherwise from a search. */
export const Hint = ({ challenge: { goal, hint }, position: { index, route, routes } }: Props): JSX.Element => {
  const { engine, node, playing } = useSession()
  const attempt = { engine, goal, moment: node.moment, routes }
  const [found, setFound] = useState<Found>()
  const written = useMemo(() => index < 0 ? undefined : wayBy(attempt, routes.at(-1)!.slice(route.length)), [node])
  const way = written ?? (found?.node === node
    ? found.way
    : found !== undefined && found.node === node.parent && found.way[0] === node.moment.line
    ? found.way.slice(1)
    : undefined)

  useEffect(() => {
    if (way !== undefined) return setFound({ node, way })
    if (playing) return undefined
    let stop: (() => void) | undefined
    let wanted = true
    void findWay(attempt, (target) => {
      const job = search({ from: node.moment, goal: target })
      stop = job.stop
      return job.result
    }).then((result) => {
      if (wanted) setFound({ node, way: result === "impossible" ? impossible : result ?? notFound })
    })
    return () => {
      wanted = false
      stop?.()
    }
  }, [node, playing])

  return (
    <>
      <b>{"Hint. "}</b>
      {hint}{" "}
      <span class="lesson-hint">
        {typeof way === "object"
          ? <NextStep way={way} />
          : way ?? (playing ? "Pause to get a next step." : "Searching from here…")}
      </span>
    </>
  )
}
