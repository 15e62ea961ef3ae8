import type { JSX } from "preact"
import { useEffect, useState } from "preact/hooks"
import { search } from "../checker/index.ts"
import { act, useSession } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { findWay } from "./findWay.ts"
import { instructionFor } from "./instructionFor.ts"
import type { Challenge } from "./parseLesson.ts"
import type { Position } from "./position.ts"

/** The commands from `node` to the goal; none if the search found no way. */
interface Way {
  readonly node: Node
  readonly commands: ReadonlyArray<string>
}

interface Props {
  readonly challenge: Challenge
  readonly position: Position
}

/** The written hint, and the next step: of the solution while the run follows it, otherwise from a search. */
export const Hint = ({ challenge: { goal, hint }, position: { index, route, routes } }: Props): JSX.Element => {
  const { engine, node, playing } = useSession()
  const [found, setFound] = useState<Way>()
  const commands = index >= 0
    ? routes.at(-1)!.slice(route.length)
    : found?.node === node
    ? found.commands
    : found !== undefined && found.node === node.parent && found.commands[0] === node.moment.line
    ? found.commands.slice(1)
    : undefined

  useEffect(() => {
    if (commands !== undefined) return setFound({ node, commands })
    if (playing) return undefined
    let stop: (() => void) | undefined
    let wanted = true
    void findWay({ engine, goal, moment: node.moment, routes }, (target) => {
      const job = search({ from: node.moment, goal: target })
      stop = job.stop
      return job.result
    }).then((way) => {
      if (wanted) setFound({ node, commands: way ?? [] })
    })
    return () => {
      wanted = false
      stop?.()
    }
  }, [node, playing])

  const next = commands?.[0]
  const remaining = commands?.length === 1 ? "Last step" : `${commands?.length} steps to go`
  return (
    <>
      <b>{"Hint. "}</b>
      {hint}{" "}
      <span class="lesson-hint">
        {commands === undefined
          ? playing ? "Pause to get a next step." : "Searching from here…"
          : next === undefined
          ? "A short search found no way from here, but one may exist. Go on, go back, or start over."
          : (
            <>
              {remaining}: <button onClick={() => act(next)}>{instructionFor(engine, node.moment, next)}</button>
            </>
          )}
      </span>
    </>
  )
}
