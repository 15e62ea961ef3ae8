/** A run of three servers under given rules, one event at a time, with the link checked at each step. */
import type * as raft from "../../../../src/raft/index.ts"
import type { Message, Server, ServerId, Settings, Step } from "../../../../src/raft/index.ts"
import { MachineAt } from "../../../../src/raft/World.ts"
import type { Falsehood } from "./Counterexample.ts"
import { ids } from "./servers.ts"

/** The rules that a run calls, on the values of src/raft, whichever source they were read from. */
export type Rules = Pick<
  typeof raft,
  | "InitServer"
  | "Timeout"
  | "ClientRequest"
  | "HeartbeatTimeout"
  | "Apply"
  | "Restart"
  | "TakeSnapshot"
  | "ChangeMembers"
  | "FinishChange"
  | "TransferLeadership"
  | "LeaderContactLost"
  | "CheckQuorum"
  | "Handle"
>

type PlainAction =
  | "Timeout"
  | "HeartbeatTimeout"
  | "Apply"
  | "Restart"
  | "Snapshot"
  | "FinishChange"
  | "LeaderContactLost"
  | "CheckQuorum"

/** An action of spec/World.tla. An event names a message by its sender's event, so events can be left out. */
export type Event =
  & { readonly node: ServerId }
  & (
    | { readonly action: PlainAction }
    | { readonly action: "ClientRequest"; readonly value: string }
    | {
      readonly action: "Change"
      readonly voters: ReadonlyArray<ServerId>
      readonly learners: ReadonlyArray<ServerId>
    }
    | { readonly action: "Transfer"; readonly to: ServerId }
    | { readonly action: "Receive"; readonly like: Message; readonly sentBy: Event; readonly position: number }
  )

export interface Sent {
  readonly message: Message
  readonly sentBy: Event
  /** The message's place among those that the event sent. */
  readonly position: number
}

export interface Taken {
  readonly event: Event
  readonly before: Server
  readonly message: Message | undefined
  readonly step: Step
}

/** Receives the steps of one run in order, and returns the false condition of a step that the link doesn't explain. */
export type Judge = (taken: Taken) => Falsehood | undefined

export interface Subject {
  readonly rules: Rules
  readonly newJudge: (settings: Settings) => Judge
}

export class Run {
  readonly settings: Settings
  readonly servers: Map<ServerId, Server>
  readonly sent: Array<Sent> = []
  readonly taken: Array<Taken> = []
  /** Set by the step that ends the run. */
  falsehood: Falsehood | undefined
  readonly #rules: Rules
  readonly #judge: Judge

  constructor({ newJudge, rules }: Subject, settings: Settings) {
    this.settings = settings
    this.#judge = newJudge(settings)
    this.servers = new Map(ids.map((id) => [id, rules.InitServer(id, ids, settings)]))
    this.#rules = rules
  }

  /** Takes the event's step. An event without a step, or one whose rule throws, leaves the run as it is. */
  take(event: Event): void {
    const before = this.servers.get(event.node)!
    const message = this.#messageOf(event)
    let step: Step | undefined
    try {
      step = stepOf(this.#rules, event, before, message)
    } catch {
      return
    }
    if (step === undefined) return
    const taken = { event, before, message, step }
    this.falsehood = this.#judge(taken)
    this.taken.push(taken)
    this.servers.set(event.node, step.server)
    this.sent.push(...step.sends.map((sent, position) => ({ message: sent, sentBy: event, position })))
  }

  /** The message that the event names; if that was not sent, the latest of its type between the same servers. */
  #messageOf(event: Event): Message | undefined {
    if (event.action !== "Receive") return undefined
    const { dest, source, type } = event.like
    const alike = this.sent.filter(({ message: m }) => m.type === type && m.source === source && m.dest === dest)
    const ofEvent = alike.filter(({ sentBy }) => sentBy === event.sentBy)
    return (ofEvent.find(({ position }) => position === event.position) ?? ofEvent[0] ?? alike.at(-1))?.message
  }
}

const stepOf = (rules: Rules, event: Event, s: Server, message: Message | undefined): Step | undefined => {
  switch (event.action) {
    case "Receive":
      return message && rules.Handle(s, message)
    case "ClientRequest":
      return rules.ClientRequest(s, [event.value])
    case "HeartbeatTimeout":
      return rules.HeartbeatTimeout(s, 0)
    case "Snapshot":
      return rules.TakeSnapshot(s, s.lastApplied, MachineAt(s, s.lastApplied))
    case "Change":
      return rules.ChangeMembers(s, event.voters, event.learners)
    case "Transfer":
      return rules.TransferLeadership(s, event.to)
    default:
      return rules[event.action](s)
  }
}
