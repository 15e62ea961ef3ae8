/** The paragraphs of a lesson as the page has them: each with its moment, under the lesson's rules. */
import type { Moment } from "../../../check/models/scenarios/runner/Stepper.ts"
import type { Engine } from "../../../check/playground/page/cluster/Engine.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { playgroundData } from "../../support/Playground.ts"

export interface Played<M> {
  readonly engine: Engine
  readonly text: string
  readonly m: M
  /** The depth at which the paragraph begins. */
  readonly since: number
}

const data = await playgroundData()
const engines = new Map<string | undefined, Engine>()

export const lessonIds: ReadonlyArray<string> = Object.keys(data.lessons)

export const paragraphsOf = <M extends Moment>(id: string): ReadonlyArray<Played<M>> => {
  const { mutant, paragraphs } = parseLesson(id, data.lessons[id]!)
  if (!engines.has(mutant)) engines.set(mutant, linkRules(data, { mutant }).engine)
  const engine = engines.get(mutant)!
  const moments = paragraphs.map(({ scenario }) => engine.runScenario(scenario, id).moment as M)
  return moments.map((m, n) => ({ engine, text: paragraphs[n]!.text, m, since: moments[Math.max(0, n - 1)]!.depth }))
}
