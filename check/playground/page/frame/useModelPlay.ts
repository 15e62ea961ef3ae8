import { useLayoutEffect } from "preact/hooks"
import { act, forward, getSession, setPlaying } from "../session/session.ts"
import type { Session } from "../session/session.ts"

const millisecondsPerStep = 1200

/** A random step that changes its actor, unless the run has violated an invariant. */
const randomLine = ({ engine, node: { moment } }: Session): string | undefined => {
  if (moment.kind !== "model" || moment.violated.length > 0) return undefined
  const steps = engine.stepsOf(moment).filter(({ step }) => JSON.stringify(step.before) !== JSON.stringify(step.after))
  return steps[Math.floor(Math.random() * steps.length)]?.line
}

/** Plays a model's recorded steps to their end; started at the end, it takes random steps. */
export const useModelPlay = ({ node, playing }: Session): void => {
  const isOn = playing && node.moment.kind === "model"
  useLayoutEffect(() => {
    if (!isOn) return undefined
    const isReplay = getSession().node.next !== undefined
    const timer = setInterval(() => {
      const session = getSession()
      if (session.node.next !== undefined) return forward()
      const line = isReplay ? undefined : randomLine(session)
      if (line === undefined) setPlaying(false)
      else act(line)
    }, millisecondsPerStep)
    return () => clearInterval(timer)
  }, [isOn])
}
