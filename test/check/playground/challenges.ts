/** The challenges as the page has them, each under its own rules. */
import type { Moment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { isSolved } from "../../../check/playground/page/lessons/isSolved.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { routesOf } from "../../../check/playground/page/lessons/routes.ts"
import { playgroundData } from "../../support/Playground.ts"

const data = await playgroundData()
const parts = Object.entries(data.lessons).map(([id, text]) => parseLesson(id, text)).filter((part) => part.challenge)
const engines = new Map()

export const challengeIds = parts.map(({ id }) => id)

export const challengeOf = (id: string) => {
  const part = parts.find((other) => other.id === id)!
  if (!engines.has(part.mutant)) engines.set(part.mutant, linkRules(data, { mutant: part.mutant }).engine)
  const engine = engines.get(part.mutant)
  const { goal } = part.challenge!
  const routes = routesOf(part, engine)
  const start: Moment = engine.runScenario(part.paragraphs[0]!.scenario, id).moment
  return {
    engine,
    goal,
    routes,
    solution: routes.at(-1)!.slice(routes[0]!.length),
    /** The moment after these commands, given at the challenge's start. */
    after: (commands: ReadonlyArray<string>): Moment =>
      commands.reduce((at, command) => engine.step(at, command).at(-1), start),
    isSolvedAt: (moment: Moment) => isSolved(goal, moment, routes[0]!, engine)
  }
}
