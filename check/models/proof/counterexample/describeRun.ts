/** A failing run in words, with servers and messages in the notation of the scenarios. */
import type { Message } from "../../../../src/raft/Message.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Server, Settings } from "../../../../src/raft/Server.ts"
import { actionSentences } from "../../scenarios/steps/sentences.ts"
import { contents, serverLine } from "../../scenarios/story/Notation.ts"
import type { Falsehood, RunCounterexample } from "./Counterexample.ts"
import type { Run, Taken } from "./Run.ts"

const line = (s: Server): string => serverLine(s, { down: false, applyAlone: false })

const table = (rows: Readonly<Record<string, number>>): string =>
  Object.entries(rows).map(([id, index]) => `${id}:${index}`).join(" ")

const fullLine = (s: Server): string =>
  s.role === "leader" ? `${line(s)}  matchIndex ${table(s.matchIndex)}  nextIndex ${table(s.nextIndex)}` : line(s)

const messageText = (m: Message): string => `${m.type}(${contents(m)})`

const eventText = ({ event, message }: Taken): string => {
  if (message !== undefined) return `${event.node} receives ${messageText(message)} from ${message.source}`
  const sentence = actionSentences["raft"]![event.action]!.replace("%", event.node)
  return event.action === "Transfer" ? `${sentence} to ${event.to}` : sentence
}

export const describeRun = ({ servers, settings, taken }: Run, falsehood: Falsehood): RunCounterexample => {
  const { before, event, message, step } = taken.at(-1)!
  const rule = message === undefined ? `${event.action}Action` : `Receive${message.type}`
  return {
    kind: "run",
    refutes: [`rule ${rule}`, ...falsehood.within.slice(1).map(({ name }) => name)].join(" / "),
    settings: Object.entries(settings)
      .filter(([name, value]) => figure2[name as keyof Settings] !== value)
      .map(([name, value]) => `${name} = ${value}`),
    steps: taken.map((each) => ({ event: eventText(each), server: line(each.step.server) })),
    before: [...servers.values()].map((s) => fullLine(s.id === before.id ? before : s)),
    after: fullLine(step.server),
    sends: step.sends.map((m) => `${messageText(m)} to ${m.dest}`),
    falsehood
  }
}
