/** Where the step on screen is in the open lesson. */
import { pathTo } from "../session/session.ts"
import type { Session } from "../session/session.ts"
import type { Part } from "./parseLesson.ts"
import { partOf } from "./parts.ts"
import { routesOf, startsWith } from "./routes.ts"
import type { Route } from "./routes.ts"

export interface Position {
  readonly part: Part
  readonly routes: ReadonlyArray<Route>
  /** The route to the step on screen. */
  readonly route: Route
  /** The paragraph to which the step belongs; -1 if the run has left the lesson. */
  readonly index: number
  /** Whether the step is the last of its paragraph. */
  readonly arrived: boolean
}

/** `undefined` without a lesson, and while the rules are not those that the lesson's text describes. */
export const positionOf = ({ edits, engine, lesson, mutant, node }: Session): Position | undefined => {
  const part = partOf(lesson)
  if (part === undefined || mutant !== part.mutant || Object.keys(edits).length > 0) return undefined
  const routes = routesOf(part, engine)
  const route = pathTo(node).slice(1).map(({ moment }) => moment.line)
  const index = routes.findIndex((other) => startsWith(other, route))
  return { part, routes, route, index, arrived: routes[index]?.length === route.length }
}

/** The rule that the lesson's text is about. */
export const suggestedRule = (session: Session): string | undefined => {
  const position = positionOf(session)
  return position?.part.paragraphs[position.index]?.rule
}
