/** The choice between the simple view and the full view, and what the simple view has at the step on screen. */
import { getSession } from "../session/session.ts"
import type { Session } from "../session/session.ts"
import { positionOf } from "./position.ts"
import { startsWith } from "./routes.ts"
import type { Shown } from "./shown.ts"

export interface Scene {
  readonly shown: Shown
  /** The depth at which the paragraph begins. The stage marks the losses and replies after it. */
  readonly since: number
}

/** The scene that the lesson offers. A run that has left the lesson's text also gets the controls. */
export const offeredScene = (session: Session): Scene | undefined => {
  const position = positionOf(session)
  if (position === undefined) return undefined
  const { index, part, route, routes } = position
  const left = Math.max(0, routes.findLastIndex((other) => startsWith(route, other)))
  const { shown } = part.paragraphs[index < 0 ? left : index]!
  if (shown === undefined) return undefined
  return index < 0
    ? { shown: new Set([...shown, "replies", "messages", "actions"]), since: route.length - 1 }
    : { shown, since: routes[Math.max(0, index - 1)]!.length }
}

/** The scene on screen; `undefined` in the full view. */
export const sceneOf = (session: Session): Scene | undefined =>
  session.prefersFullView ? undefined : offeredScene(session)

export const isSimpleView = (): boolean => sceneOf(getSession()) !== undefined
