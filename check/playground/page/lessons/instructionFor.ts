/** A scenario command in the words of the page's buttons. */
import type { Moment, RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import { actionsOn } from "../cluster/actionsOn.ts"
import type { Engine } from "../cluster/Engine.ts"
import { messageTitle } from "../cluster/labels.ts"
import { newestFirst } from "../cluster/schedule.ts"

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

export interface Instruction {
  readonly text: string
  /** The control's name for `isOffered`. Absent: the control is in every view of a challenge. */
  readonly needs?: string
}

const ordinal = (n: number): string => `${n}${n % 100 - n % 10 !== 10 && ["th", "st", "nd", "rd"][n % 10] || "th"}`

/** The message's row in the list. Its place is counted from the top, among the rows with the same title. */
const rowOf = (m: RaftMoment, position: number): string => {
  const title = messageTitle(m.sent[position]!)
  const alike = newestFirst(m).map((flight) => flight.position).filter((n) => messageTitle(m.sent[n]!) === title)
  return alike.length === 1 ? title : `${ordinal(alike.indexOf(position) + 1)} ${title} in the list`
}

const forRaft = (engine: Engine, m: RaftMoment, command: string): Instruction => {
  const [verb = "", first = "", ...rest] = command.split(" ")
  const name = nameOf(verb)
  const flight = m.inFlight.find(({ position }) => command === `${verb} ${engine.messageName(m, position)}`)
  if (flight !== undefined) return { text: `Press ${name} on the ${rowOf(m, flight.position)}` }
  const at = (button: string, needs = button.toLowerCase(), selected = first): Instruction => ({
    text: `Select ${selected}, and press ${button}`,
    needs
  })
  switch (verb) {
    case "heal":
      return { text: "Press Heal", needs: "isolate" }
    case "drop":
      return { text: "Press Drop all" }
    case "partition":
      return at("Isolate")
    case "client":
      return at(nameOf(rest[0]!), "clients", `c${first} and ${/ at (\w+)/.exec(command)![1]}`)
    case "change":
      return at(`${name} for the voters ${rest.slice(1).join(" ")}`, "members")
    case "finish-change":
      return at(name, "members")
    case "read":
      return rest.length === 0 ? at(name) : at(`${name} ${rest[0]}`, "clients")
    default:
      return at(actionsOn(m, m.servers.get(first)!).find((each) => each.command.startsWith(`${verb} `))?.name ?? name)
  }
}

/** What the student does to give the command at this moment. The command is a step of `wayBy`: one press. */
export const instructionFor = (engine: Engine, m: Moment, command: string): Instruction =>
  m.kind === "raft"
    ? forRaft(engine, m, command)
    : { text: engine.describeChoice(m.spec, engine.stepsOf(m).find(({ line }) => line === command)!.step) }
