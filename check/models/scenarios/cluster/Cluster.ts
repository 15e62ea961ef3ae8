/**
 * Servers, their disks and every message they ever sent: executes one event after the other. Random executions,
 * scenarios and the roots of models are all runs of it; it calls the same rules as every other part.
 */
import { perform, persistent } from "../../../../src/shell/replica/Perform.ts"
import type { Persistent } from "../../../../src/shell/Storage.ts"
import { Apply } from "../../../../src/raft/Commit.ts"
import { LeaderContactLost, Timeout } from "../../../../src/raft/Election.ts"
import { ChangeMembers, FinishChange } from "../../../../src/raft/Membership.ts"
import type { Message, Step } from "../../../../src/raft/Message.ts"
import { Handle, Restart } from "../../../../src/raft/Raft.ts"
import { CheckQuorum, ClientRequest, HeartbeatTimeout } from "../../../../src/raft/Replication.ts"
import { ReadIndex } from "../../../../src/raft/Read.ts"
import { InitServer, NoConfiguration } from "../../../../src/raft/Server.ts"
import type { Server, ServerId, Settings } from "../../../../src/raft/Server.ts"
import { TakeSnapshot } from "../../../../src/raft/Snapshot.ts"
import { TransferLeadership } from "../../../../src/raft/Transfer.ts"
import { InitGhost, MachineAt, receiveAction } from "../../../../src/raft/World.ts"
import type { Ghost } from "../../../../src/raft/World.ts"
import { remembered } from "../../raft/Ghost.ts"

/**
 * What can happen. `message` is a position in `Cluster.sent`. With `cut`, the server crashes once it has carried out
 * that many effects of the step (`perform`). With `unsynced`, its record is under way to the disk, together with those of
 * the steps before that are so; a crash `keeps` as many of them as it says, by default none.
 */
export type Event =
  & (
    | {
      readonly type: "timeout" | "apply" | "restart" | "snapshot" | "contact-lost" | "check-quorum" | "finish-change" | "read"
      readonly server: ServerId
    }
    // `now`: what the leader's clock shows, where rounds are told apart.
    | { readonly type: "heartbeat"; readonly server: ServerId; readonly now?: number }
    // An operator wants another configuration, or another leader.
    | {
      readonly type: "change"
      readonly server: ServerId
      readonly voters: ReadonlyArray<ServerId>
      readonly learners: ReadonlyArray<ServerId>
    }
    | { readonly type: "transfer"; readonly server: ServerId; readonly to: ServerId }
    // The sync of all that is under way succeeds; a bit flips on the disk of a server that is down.
    | { readonly type: "sync" | "damage"; readonly server: ServerId }
    // It fails, or the disk is full: the server stops.
    | { readonly type: "crash" | "sync-fails"; readonly server: ServerId; readonly keeps?: number }
    // Commands that have come together.
    | { readonly type: "propose"; readonly server: ServerId; readonly values: ReadonlyArray<string> }
    | { readonly type: "deliver"; readonly message: number }
  )
  & { readonly cut?: number; readonly unsynced?: true }

/** One step that was taken, as observers see it. */
export interface Taken {
  /** The world's action in spec/World.tla. */
  readonly action: string
  /** The values that a client has proposed. */
  readonly args?: ReadonlyArray<string> | undefined
  readonly server: ServerId
  readonly before: Server
  /** Position in `Cluster.sent` of the message consumed. */
  readonly consumed: number | undefined
  readonly step: Step
  /** Position in `Cluster.sent` of the first message sent; the others follow it, as far as they were sent. */
  readonly firstSent: number
  /** Present if `Uncounted` has changed the step: the leader does not count itself for the new entries yet. */
  readonly uncounted?: true
}

/** A step in memory, whose record isn't durable yet. */
interface UnderWay {
  readonly action: string
  readonly args?: Taken["args"]
  readonly consumed: number | undefined
  readonly step: Step
}

/** What is known of servers at work, whoever carries out their steps: the properties are about this. */
export type Known = Pick<Cluster, "ids" | "servers" | "disks" | "sent" | "ghost">

export const serverIds = (count: number): ReadonlyArray<ServerId> =>
  Array.from({ length: count }, (_, n) => `s${n + 1}`)

export class Cluster {
  ids: ReadonlyArray<ServerId>
  /** As others may know them, and as they are found after a crash: up to the last sync. */
  readonly servers = new Map<ServerId, Server>()
  /** What each server's disk holds. */
  readonly disks = new Map<ServerId, Persistent>()
  /** Crashed and not yet restarted. */
  readonly down = new Set<ServerId>()
  /** Their disks are damaged, which is noticed when they start: they won't, for ever. */
  readonly damaged = new Set<ServerId>()
  /** Every message ever sent, in order; delivering one doesn't remove it. */
  sent: Array<Message> = []
  ghost: Ghost = InitGhost
  /** Of each server: nobody has heard of these steps, and a crash may take them back. */
  readonly #underWay = new Map<ServerId, Array<UnderWay>>()
  readonly #observe: (taken: Taken) => void
  readonly #machine: (s: Server) => ReadonlyArray<string>

  /**
   * `machine`: what the entries that `s` has applied have made of its state machine, in pieces. `first`: the first configuration; who
   * isn't in it waits to be added.
   */
  constructor(
    ids: ReadonlyArray<ServerId>,
    settings: Settings,
    observe: (taken: Taken) => void = () => {},
    machine: (s: Server) => ReadonlyArray<string> = (s) => MachineAt(s, s.lastApplied),
    first: ReadonlyArray<ServerId> = ids
  ) {
    this.ids = ids
    this.#observe = observe
    this.#machine = machine
    for (const id of ids) {
      const server = InitServer(id, first.includes(id) ? first : NoConfiguration, settings)
      this.servers.set(id, server)
      this.disks.set(id, persistent(server))
    }
  }

  /** An independent cluster in the same state, with an observer of its own. */
  fork(observe?: (taken: Taken) => void): Cluster {
    const fork = new Cluster([], this.servers.get(this.ids[0]!)!.settings, observe, this.#machine)
    fork.ids = this.ids
    fork.sent = this.sent.slice()
    fork.ghost = this.ghost
    for (const id of this.ids) {
      fork.servers.set(id, this.servers.get(id)!)
      fork.disks.set(id, this.disks.get(id)!)
    }
    for (const id of this.down) fork.down.add(id)
    for (const id of this.damaged) fork.damaged.add(id)
    for (const [id, steps] of this.#underWay) fork.#underWay.set(id, [...steps])
    return fork
  }

  /** The server as it is itself: its memory may be ahead of its disk. */
  memory(id: ServerId): Server {
    return this.#underWay.get(id)?.at(-1)?.step.server ?? this.servers.get(id)!
  }

  /** How many of the server's steps aren't durable yet. */
  unsynced(id: ServerId): number {
    return this.#underWay.get(id)?.length ?? 0
  }

  /** Whether the event could happen now; if so, it has. */
  execute(event: Event): boolean {
    switch (event.type) {
      case "sync":
        return this.#sync(event.server)
      case "sync-fails":
        return this.unsynced(event.server) > 0 && this.#crash(event.server, event.keeps ?? 0)
      case "crash":
        return this.#crash(event.server, event.keeps ?? 0)
      case "damage":
        if (!this.down.has(event.server) || this.damaged.has(event.server)) return false
        this.damaged.add(event.server)
        return true
      case "restart": {
        if (this.damaged.has(event.server)) return false
        this.#crash(event.server, 0)
        const crashed = this.servers.get(event.server)!
        this.down.delete(crashed.id)
        // What the rule must not keep is still there; what it keeps is what the disk has.
        const found = { ...crashed, ...this.disks.get(crashed.id)! }
        return this.#take({ action: "RestartAction", consumed: undefined, step: Restart(found) }, event.cut)
      }
      case "deliver": {
        const m = this.sent[event.message]
        if (m === undefined || this.down.has(m.dest)) return false
        return this.#begin(receiveAction(m), Handle(this.memory(m.dest), m), event, event.message)
      }
      default: {
        if (this.down.has(event.server)) return false
        // The machine, which a snapshot is taken of, has applied no more than what is durable.
        if (event.type === "snapshot" && this.unsynced(event.server) > 0) return false
        const s = this.memory(event.server)
        switch (event.type) {
          case "timeout":
            return this.#begin("TimeoutAction", Timeout(s), event)
          case "propose":
            return this.#begin("ClientRequestAction", ClientRequest(s, event.values), event)
          case "heartbeat":
            return this.#begin("HeartbeatTimeoutAction", HeartbeatTimeout(s, event.now), event)
          case "contact-lost":
            return this.#begin("LeaderContactLostAction", LeaderContactLost(s), event)
          case "check-quorum":
            return this.#begin("CheckQuorumAction", CheckQuorum(s), event)
          case "snapshot":
            return this.#begin("SnapshotAction", TakeSnapshot(s, s.lastApplied, this.#machine(s)), event)
          case "apply":
            return this.#begin("ApplyAction", Apply(s), event)
          case "change":
            return this.#begin("ChangeAction", ChangeMembers(s, event.voters, event.learners), event)
          case "finish-change":
            return this.#begin("FinishChangeAction", FinishChange(s), event)
          case "transfer":
            return this.#begin("TransferAction", TransferLeadership(s, event.to), event)
          case "read":
            return this.#begin("ReadAction", ReadIndex(s) && { server: s, sends: [], resetElectionTimer: false }, event)
        }
      }
    }
  }

  #begin(action: string, step: Step | undefined, event: Event, consumed?: number): boolean {
    const { cut, unsynced } = event
    if (step === undefined) return false
    const { id } = step.server
    const taken: UnderWay = { action, args: event.type === "propose" ? event.values : undefined, consumed, step }
    if (unsynced !== true) {
      this.#sync(id)
      return this.#take(taken, cut)
    }
    const underWay = this.#underWay.get(id)
    if (underWay === undefined) this.#underWay.set(id, [taken])
    else underWay.push(taken)
    return true
  }

  /** What was under way is durable, and its messages leave; false when nothing was. */
  #sync(server: ServerId): boolean {
    const underWay = this.#underWay.get(server)
    this.#underWay.delete(server)
    for (const taken of underWay ?? []) this.#take(taken)
    return underWay !== undefined
  }

  /** Of what was under way, the first ones are found on the disk; the rest has never happened. */
  #crash(server: ServerId, keeps: number): boolean {
    if (this.down.has(server)) return false
    const underWay = this.#underWay.get(server) ?? []
    this.#underWay.delete(server)
    for (const taken of underWay.slice(0, keeps)) this.#take(taken, 1)
    this.down.add(server)
    return true
  }

  /** Carries out the step's effects, or the first `cut` of them. */
  #take({ action, args, consumed, step }: UnderWay, cut?: number): boolean {
    const server = step.server.id
    const before = this.servers.get(server)!
    const firstSent = this.sent.length
    const effects = perform(step)
    for (const effect of cut === undefined ? effects : effects.slice(0, cut)) {
      if (effect.type === "save") this.disks.set(server, effect.state)
      else this.sent.push(effect.message)
    }
    if (cut !== undefined) this.down.add(server)
    // A step that crashed before its first effect never happened.
    if (cut === 0) return true
    this.servers.set(server, step.server)
    this.ghost = remembered(this.ghost, step.server, action)
    this.#observe({ action, args, server, before, consumed, step, firstSent })
    return true
  }
}
