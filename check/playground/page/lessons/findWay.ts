/** The steps that Hint offers after the run has left the written solution. Each way is tried before it is offered. */
import type { Moment, RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import type { Goal, Outcome } from "../../search/Search.ts"
import type { Engine } from "../cluster/Engine.ts"
import { freshValue } from "../cluster/freshValue.ts"
import { heartbeatCommand } from "../cluster/schedule.ts"
import { isReached, searchTarget } from "./isSolved.ts"
import type { Route } from "./routes.ts"

/** A challenge that is not yet solved. */
export interface Attempt {
  readonly engine: Engine
  readonly goal: string
  /** The end of the student's run. */
  readonly moment: Moment
  /** The routes to the ends of the challenge's paragraphs. */
  readonly routes: ReadonlyArray<Route>
}

/** The commands of the buttons that have the effect of the step to `m`. */
const pressesFor = (engine: Engine, { event: { flights, server, type }, line, parent }: RaftMoment): Route => {
  const m = parent!
  switch (type) {
    case "drop":
      return line === "drop all" ? [line] : flights.map(({ position }) => `drop ${engine.messageName(m, position)}`)
    case "partition":
      return m.partition.length > 0 ? ["heal", line] : [line]
    case "restart":
      return m.down.has(server!) ? [line] : [`crash ${server}`, line]
    case "propose":
      return [`propose ${server} ${freshValue(m)}`]
    case "heartbeat":
      return [heartbeatCommand(m, m.servers.get(server!)!)]
    default:
      return [line]
  }
}

/**
 * The moments of a single command, one for each press of a button; none if the command is impossible, or delivers a
 * message that is not in flight.
 */
const tried = (engine: Engine, from: Moment, command: string): ReadonlyArray<Moment> => {
  try {
    const m = engine.step(from, command)[0]!
    if (m.kind === "model") return [m]
    if (m.event.type === "deliver" && !m.event.flights[0]) return []
    const presses = pressesFor(engine, m)
    let at = from
    return presses.join() === m.line ? [m] : presses.map((line) => at = engine.step(at, line)[0]!)
  } catch (error) {
    if (error instanceof engine.ScriptError) return []
    throw error
  }
}

/** Takes the possible ones of the commands until the goal is reached; `undefined` if it never is. */
export const wayBy = ({ engine, goal, moment }: Attempt, commands: Route): Route | undefined => {
  const lines: Array<string> = []
  let at = moment
  for (const command of commands) {
    for (at of tried(engine, at, command)) {
      lines.push(at.line)
      if (isReached(goal, at, engine)) return lines
    }
  }
  return undefined
}

/** The commands without the numbers of messages, so that each means the latest message of its kind. */
const unnumbered = (commands: Route): Route => commands.map((command) => command.replace(/ #\d+$/, ""))

/** The way without the steps that the goal does not need. */
const shortened = (attempt: Attempt, whole: Route): Route => {
  let way = whole
  for (let n = way.length - 1; n >= 0; n--) {
    const rest = way.toSpliced(n, 1)
    const shorter = wayBy(attempt, rest) ?? wayBy(attempt, unnumbered(rest))
    if (shorter !== undefined && shorter.length < way.length) way = shorter
  }
  return way
}

/** A request and its response. */
const exchange = (call: string, from: string, to: string): Route => [
  `deliver ${call}Request ${from}->${to}`,
  `deliver ${call}Response ${to}->${from}`
]

/** Enough messages for a follower that lacks a few entries. */
const catchUp = (leader: string, follower: string): Route => [
  `heartbeat ${leader}`,
  ...["AppendEntries", "InstallSnapshot", "AppendEntries", "AppendEntries"].flatMap((call) =>
    exchange(call, leader, follower)
  )
]

/** Heals the network, and leaves those servers running that run at `wanted`. */
const repairs = ({ down, ids }: RaftMoment, wanted: RaftMoment): Route => [
  "heal",
  ...ids.filter((id) => down.has(id) !== wanted.down.has(id)).map((id) => `${down.has(id) ? "restart" : "crash"} ${id}`)
]

/** Elects the leader of `wanted` again. Its first campaign may only teach it the current term. */
const campaigns = (m: RaftMoment, wanted: RaftMoment): Route =>
  m.ids.filter((id) => wanted.servers.get(id)!.role === "leader" && !wanted.down.has(id)).flatMap((id) => {
    const others = m.ids.filter((other) => other !== id)
    const campaign = [`timeout ${id}`, ...others.flatMap((other) => exchange("RequestVote", id, other))]
    return [...others.map((other) => `deliver RequestVoteRequest ${other}->${id}`), ...campaign, ...campaign]
  })

const reelection = (m: RaftMoment, wanted: RaftMoment): Route => [...repairs(m, wanted), ...campaigns(m, wanted)]

/** Brings each follower up to date, for each of the servers that leads. */
const catchUpAll = ({ ids }: RaftMoment): Route =>
  ids.flatMap((leader) => ids.filter((id) => id !== leader).flatMap((follower) => catchUp(leader, follower)))

/** A reelection that the logs do not allow yet, or after which the leader must commit an entry of its new term. */
const recovery = (m: RaftMoment, wanted: RaftMoment): Route => [
  ...repairs(m, wanted),
  ...catchUpAll(m),
  ...campaigns(m, wanted),
  ...catchUpAll(m)
]

/** The commands with each timeout twice, and with each follower that replies brought up to date. */
const persistent = (commands: Route): Route =>
  unnumbered(commands).flatMap((command) => {
    const [, follower, leader] = /^deliver AppendEntriesResponse (\w+)->(\w+)/.exec(command) ?? []
    if (leader !== undefined) return [command, ...catchUp(leader, follower!)]
    return command.startsWith("timeout ") ? [command, command] : [command]
  })

/** The ways to take up the solution at one of its steps. The plainest come first, and among those the shortest. */
function* continuations({ engine, moment, routes }: Attempt): Generator<Route> {
  const solution = routes.at(-1)!.slice(routes[0]!.length)
  const moments = [engine.pathTo(moment)[routes[0]!.length]!]
  for (const line of solution) moments.push(engine.step(moments.at(-1)!, line)[0]!)
  const rests = solution.map((_, n) => ({ rest: solution.slice(n), wanted: moments[n] as RaftMoment })).toReversed()
  if (moment.kind === "model") return yield* rests.map(({ rest }) => rest)
  for (const prepare of [repairs, reelection, recovery]) {
    for (const adapt of [unnumbered, (rest: Route): Route => rest, persistent]) {
      for (const { rest, wanted } of rests) yield [...prepare(moment, wanted), ...adapt(rest)]
    }
  }
}

/**
 * Steps that solve the challenge: the rest of the written solution, adapted to the run, or else a result of `search`,
 * the model checker. Neither looks far, so `undefined` does not mean that there is no way. Only the run of a model has
 * the same bounds as its search, which can therefore prove the goal `impossible`.
 */
export const findWay = async (
  attempt: Attempt,
  search: (target: Goal) => Promise<Outcome>
): Promise<Route | "impossible" | undefined> => {
  for (const commands of continuations(attempt)) {
    const way = wayBy(attempt, commands)
    if (way !== undefined) return shortened(attempt, way)
  }
  const target = searchTarget(attempt.goal)
  const outcome = target && await search(target)
  if (outcome?.verdict === "found") return wayBy(attempt, outcome.commands)
  return attempt.moment.kind === "model" && outcome?.explorations[0]?.status === "partial" ? "impossible" : undefined
}
