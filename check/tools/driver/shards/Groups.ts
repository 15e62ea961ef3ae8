/** The student's servers. A group has one log and two servers, of which the follower catches up when it is elected. */
import { isDeepStrictEqual } from "node:util"
import { clientIds } from "../service/Client.ts"
import type { Clients } from "../service/Clients.ts"
import type { Breach } from "../service/Fault.ts"
import { type Effect, Misuse, type Timeline } from "../service/Timeline.ts"
import { changedPart } from "./changedPart.ts"
import type { Controller } from "./Controller.ts"
import type { Met } from "./met.ts"
import type { Reference } from "./Reference.ts"
import { copyOfEntry, valueText } from "./shapes.ts"
import { appliers, applyEntry, type Config, type Confirmation, type Entry, entryText, groupIds } from "./Sharded.ts"
import { type Migration, migrationText, type Server, type ServerHost, type Sharded, shardOf } from "./Sharded.ts"
import { type Output, outputText, type Step } from "./Step.ts"
import { changeText, difference, stateText, type View, viewOf } from "./View.ts"

/** A message or a proposal, with the effect that shows it in the timeline. */
export interface Sent<Body> {
  readonly to: number
  readonly body: Body
  readonly effect: Effect
}

interface Replica {
  readonly server: Server
  applied: number
  view: View
}

interface Snapshot {
  readonly index: number
  readonly at: number
  /** The object that the student has returned, and its copy from that moment. */
  readonly kept: unknown
  readonly copy: unknown
}

interface Group {
  readonly id: number
  readonly log: Array<Entry>
  /** The state after each number of entries. */
  readonly views: Array<View>
  readonly proposals: Array<Sent<Entry>>
  leader: Replica
  follower?: Replica
  snapshot?: Snapshot
}

export interface Environment {
  readonly timeline: Timeline
  readonly controller: Controller
  readonly clients: Clients
  readonly reference: Reference
  readonly met: Met
}

/** A commit loses any further proposals, so that entries that propose entries cannot fill the memory. */
const mostProposals = 200

export class Groups {
  readonly messages: Array<Sent<Migration | Confirmation>> = []
  /** Without the entries that a server has applied again. */
  readonly steps: Array<Step> = []
  /** The effects that are proposals. */
  readonly proposed = new Set<Effect>()
  readonly #code: Sharded
  readonly #environment: Environment
  readonly #groups = new Map<number, Group>()
  /** Absent while a server applies an entry again, as a follower would have, whose messages are ignored. */
  #step: Step | undefined

  constructor(code: Sharded, environment: Environment) {
    this.#code = code
    this.#environment = environment
  }

  start(): void {
    for (const id of groupIds) {
      const leader = this.#create(id)
      this.#groups.set(id, { id, log: [], views: [leader.view], proposals: [], leader })
    }
  }

  /** The state of the group's leader. */
  view(id: number): View {
    return this.#groups.get(id)!.leader.view
  }

  receive({ body, effect, to }: Sent<Exclude<Entry, Config>>): Step {
    return this.#outsideLog(to, "receive", (server) => server.receive(structuredClone(body)), body, effect)
  }

  tick(id: number): Step {
    return this.#outsideLog(id, "tick", (server) => server.tick())
  }

  /** The leader catches up with the log, and commits and applies its proposals. */
  commit(id: number): void {
    const { reference } = this.#environment
    const group = this.#groups.get(id)!
    this.#catchUp(group)
    for (const { body, effect } of group.proposals.splice(0).slice(0, mostProposals)) {
      const before = group.leader.view
      const step = this.#apply(group, body, effect)
      const after = group.leader.view
      group.leader.applied = group.log.push(body)
      group.views.push(after)
      this.#judge(step, () => reference.apply({ ...step, input: body, before, after }))
    }
  }

  /** The leader loses its uncommitted entries. Then the follower leads, or the leader again, or it restarts. */
  disturb(id: number, how: "replace" | "reelect" | "restart"): void {
    const { met, timeline } = this.#environment
    const group = this.#groups.get(id)!
    met.lostProposals += group.proposals.splice(0).length
    met.leaders++
    if (how === "reelect")
      return timeline.note(`g${id}`, "loses its proposals, and elects the same leader")
    if (how === "restart") {
      timeline.note(`g${id}`, "restarts its leader")
      group.leader = this.#create(id)
      return this.#restore(group)
    }
    const next = group.follower ?? this.#create(id)
    timeline.note(`g${id}`, `elects its other server${next.applied < group.log.length ? ", which lags" : ""}`)
    group.follower = group.leader
    group.leader = next
  }

  compact(id: number): void {
    const group = this.#groups.get(id)!
    const index = group.leader.applied
    if (index <= (group.snapshot?.index ?? 0)) return
    this.#outsideLog(id, "snapshot", (server) => {
      const kept = server.snapshot()
      group.snapshot = { index, at: this.#environment.timeline.now, kept, copy: structuredClone(kept) }
    })
  }

  #create(id: number): Replica {
    const { controller, reference, timeline } = this.#environment
    const host: ServerHost = {
      query: (num) => controller.query(num),
      propose: (entry) => {
        const copy = copyOfEntry("proposes", entry, "request", "config", "migration", "confirmation")
        this.#output({ verb: "proposes", entry: copy })
      },
      send: (to, message) => {
        if (!groupIds.includes(to)) throw new Misuse(`sends to ${valueText(to)}, which is no group`)
        this.#output({ verb: "sends", to, entry: copyOfEntry("sends", message, "migration", "confirmation") })
      },
      reply: (client, reply) => {
        if (!clientIds.includes(client)) throw new Misuse(`replies to ${valueText(client)}, which is no client`)
        if (typeof reply?.seq !== "number") throw new Misuse(`replies ${valueText(reply)}, which is no Reply`)
        this.#output({ verb: "replies", client, reply: { ...reply } })
      }
    }
    let replica!: Replica
    timeline.invoke(`g${id}`, "Server.constructor", "", () => {
      const server = new this.#code.Server(id, host)
      replica = { server, applied: 0, view: viewOf(server) }
    })
    timeline.blame(reference.judgeStart(id, replica.view))
    return replica
  }

  #output(output: Output): void {
    if (this.#step === undefined) return
    const { clients: { calls, replies }, timeline } = this.#environment
    const { group, input, outputs } = this.#step
    const effect = timeline.effect({ text: outputText(output, input), isDelivered: false })
    outputs.push(output)
    if (output.verb === "replies") {
      const { client, reply: body } = output
      const call = calls.of(client, body.seq) ?? calls.latest(client)
      replies.push({ call, client, server: group, body, effect })
    } else if (output.verb === "sends") this.messages.push({ to: output.to, body: output.entry, effect })
    else {
      this.#groups.get(group)!.proposals.push({ to: group, body: output.entry, effect })
      this.proposed.add(effect)
    }
  }

  /** Calls the leader, and reads its state. */
  #call(
    { id, leader }: Group,
    method: Step["method"],
    work: (server: Server) => void,
    input?: Entry,
    cause?: Effect
  ): void {
    const { timeline } = this.#environment
    const before = leader.view
    const argument = input === undefined
      ? ""
      : method === "forget"
      ? migrationText(input as Confirmation)
      : entryText(input)
    timeline.invoke(`g${id}`, `Server.${method}`, argument, () => {
      work(leader.server)
      leader.view = viewOf(leader.server)
    }, cause)
    if (method === "snapshot") timeline.current.change = `the server has ${stateText(leader.view)}`
    if (method === "restore") timeline.current.change = stateText(leader.view)
    else if (difference(before, leader.view)) timeline.current.change = changeText(id, before, leader.view)
  }

  /** Calls the leader, and passes its messages and proposals on. */
  #invoke(group: Group, method: Step["method"], work: (server: Server) => void, input?: Entry, cause?: Effect): Step {
    const step: Step = { at: this.#environment.timeline.now + 1, group: group.id, method, input, outputs: [] }
    this.steps.push(this.#step = step)
    this.#call(group, method, work, input, cause)
    this.#step = undefined
    return step
  }

  #apply(group: Group, entry: Entry, cause: Effect): Step {
    const { timeline } = this.#environment
    const isMisrouted = entry.type === "request" && group.leader.view.shards[shardOf(entry)] === undefined
    try {
      return this.#invoke(group, appliers[entry.type], (server) => applyEntry(server, entry), entry, cause)
    } catch (error) {
      const { fault } = timeline
      if (isMisrouted && fault?.at === timeline.now) {
        timeline.fault = {
          ...fault,
          text: `${fault.text}, for a shard that the group does not serve`,
          section: "routing"
        }
      }
      throw error
    }
  }

  /** After the first fault, the reference no longer describes the groups. */
  #judge(step: Step, judgeState: () => Breach | undefined): void {
    const { reference, timeline } = this.#environment
    if (!timeline.fault) timeline.blame(judgeState())
    for (const output of step.outputs)
      if (!timeline.fault) timeline.blame(reference.judgeOutput(step, this.view(step.group), output))
  }

  /** The member in which the leader differs from the first server that has applied the same entries. */
  #deviation({ leader, views }: Group): string | undefined {
    return difference(views[leader.applied]!, leader.view)
  }

  #outsideLog(id: number, method: Step["method"], work: (server: Server) => void, input?: Entry, cause?: Effect): Step {
    const group = this.#groups.get(id)!
    const step = this.#invoke(group, method, work, input, cause)
    const member = this.#deviation(group)
    const text = `changes \`${member}\` outside the log, so the group's other servers miss the change`
    this.#judge(step, () => member === undefined ? undefined : { text, section: "migration" })
    return step
  }

  #restore(group: Group): void {
    const { met, timeline } = this.#environment
    const { leader, snapshot } = group
    if (snapshot === undefined || snapshot.index <= leader.applied) return
    if (!isDeepStrictEqual(structuredClone(snapshot.kept), snapshot.copy)) {
      const part = changedPart(snapshot.copy, structuredClone(snapshot.kept), "snapshot")
      const text = `returns live state, and not a copy: later entries have changed \`${part}\``
      timeline.blame({ text, section: "snapshots" }, "Server.snapshot", snapshot.at)
    }
    leader.applied = snapshot.index
    if (group.views[snapshot.index]!.frozen.length > 0) met.frozenSnapshots++
    this.#call(group, "restore", (server) => server.restore(structuredClone(snapshot.kept)))
    const member = this.#deviation(group)
    if (member === undefined) return
    timeline.blame({ text: `does not bring back \`${member}\` as it was at the snapshot`, section: "snapshots" })
  }

  #catchUp(group: Group): void {
    const { timeline } = this.#environment
    const { id, leader, log } = group
    this.#restore(group)
    if (leader.applied < log.length) timeline.note(`g${id}`, "replays its log at the new leader")
    while (leader.applied < log.length) {
      const entry = log[leader.applied++]!
      this.#call(group, appliers[entry.type], (server) => applyEntry(server, entry), entry)
      const member = this.#deviation(group)
      if (member === undefined || timeline.fault) delete timeline.current.change
      if (member === undefined) continue
      const text = `leaves \`${member}\` different at two servers that apply the same entry:`
        + " it depends on something outside the log"
      timeline.blame({ text, section: "migration" })
    }
  }
}
