/** A scenario command in the words of the page's buttons. */
import type { Moment, RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import { actionsOn } from "../cluster/actionsOn.ts"
import type { Engine } from "../cluster/Engine.ts"
import { messageTitle } from "../cluster/labels.ts"

/** The buttons that are not named after the command's verb. */
const names: Readonly<Record<string, string>> = {
  "again": "Retry",
  "echo": "Repeat",
  "open": "Open a session",
  "finish-change": "Finish change",
  "change": "Members…",
  "duplicate": "×2"
}

const nameOf = (verb: string): string => names[verb] ?? verb[0]!.toUpperCase() + verb.slice(1)

const forRaft = (engine: Engine, m: RaftMoment, command: string): string => {
  const [verb = "", first = "", ...rest] = command.split(" ")
  const name = nameOf(verb)
  const flight = m.inFlight.find(({ position }) => command === `${verb} ${engine.messageName(m, position)}`)
  if (flight !== undefined) return `Press ${name} on the ${messageTitle(m.sent[flight.position]!)}`
  const at = (button: string): string => `Select ${first}, and press ${button}`
  switch (verb) {
    case "heal":
      return "Press Heal"
    case "drop":
      return first === "all" ? "Press Drop all" : `Press Drop on each message ${[first, ...rest].join(" ")}`
    case "partition":
      return /^partition \w+( \|[^|]+)?$/.test(command) ? at("Isolate") : `Press Partition… for ${command.slice(10)}`
    case "client":
      return `Select c${first} and ${/ at (\w+)/.exec(command)![1]}, and press ${nameOf(rest[0]!)}`
    case "change":
      return `${at(name)} for the voters ${rest.slice(1).join(" ")}`
    case "read":
      return at([name, ...rest].join(" "))
    case "restart":
      return at(m.down.has(first) ? name : "Crash, then Restart")
    default: {
      const server = m.servers.get(first)
      const action = server && actionsOn(m, server).find((each) => each.command.startsWith(`${verb} `))
      return at(action?.name ?? name)
    }
  }
}

/** What the student does to give the command at this moment. */
export const instructionFor = (engine: Engine, m: Moment, command: string): string => {
  if (m.kind === "raft") return forRaft(engine, m, command)
  const choice = engine.stepsOf(m).find(({ line }) => line === command)
  return choice === undefined ? command : engine.describeChoice(m.spec, choice.step)
}
