/** The challenges as the page has them, each under its own rules. */
import type { Moment, RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { arrivalCommand } from "../../../check/playground/page/cluster/schedule.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { isSolved } from "../../../check/playground/page/lessons/isSolved.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { routesOf } from "../../../check/playground/page/lessons/routes.ts"
import { Random } from "../../../check/tools/support/Random.ts"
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

/** The single steps that the page's buttons give at this moment. */
export const stepsAt = (id: string, m: Moment): Array<string> => {
  const { engine } = challengeOf(id)
  if (m.kind === "model") return engine.choicesOf(m)
  const ofServers = m.ids.flatMap((s) => [
    ...["heartbeat", "timeout", "read", "snapshot", "partition", m.down.has(s) ? "restart" : "crash"]
      .map((verb) => `${verb} ${s}`),
    `propose ${s} y`,
    `client 3 open at ${s}`,
    `client 2 get k at ${s}`
  ])
  const ofMessages = m.inFlight.flatMap(({ position }) =>
    ["deliver", "drop", "duplicate"].map((verb) => `${verb} ${engine.messageName(m, position)}`)
  )
  return [...ofServers, ...ofMessages, "heal", "drop all"].filter((step) => engine.whyNot(m, step) === undefined)
}

/** The commands that one press of Deliver all gives. */
export const deliverAll = (id: string, m: RaftMoment): Array<string> =>
  m.inFlight.map((flight) => arrivalCommand(challengeOf(id).engine, m, flight))

/** Up to `count` presses after the commands `first`, chosen by `seed`. A run ends before a press that would solve it. */
export const randomSteps = (id: string, seed: number, count: number, first: Array<string> = []): Array<string> => {
  const { after, engine, isSolvedAt } = challengeOf(id)
  const random = new Random(seed)
  const commands = [...first]
  let m = after(first)
  for (let n = 0; n < count; n++) {
    const steps = stepsAt(id, m)
    if (steps.length === 0) break
    const press = m.kind === "raft" && random.percent(25) ? deliverAll(id, m) : [steps[random.below(steps.length)]!]
    m = press.reduce((at, command) => engine.step(at, command).at(-1), m)
    if (isSolvedAt(m)) break
    commands.push(...press)
  }
  return commands
}
