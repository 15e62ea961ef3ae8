/** A scripted run of three servers whose leader may send while it saves (src/raft/Unsaved.ts), as the lines of a trace. */
import { Timeout } from "../../../src/raft/Election.ts"
import type { Message, Step } from "../../../src/raft/Message.ts"
import { Handle, Restart } from "../../../src/raft/Raft.ts"
import { ClientRequest } from "../../../src/raft/Replication.ts"
import { InitServer, lastIndex, replaceAfter } from "../../../src/raft/Server.ts"
import type { Index, Server, ServerId, Settings } from "../../../src/raft/Server.ts"
import { CountSaved, Uncounted } from "../../../src/raft/Unsaved.ts"
import { receiveAction } from "../../../src/raft/World.ts"
import { serverIds } from "../../models/scenarios/cluster/Cluster.ts"
import type { Taken } from "../../models/scenarios/cluster/Cluster.ts"
import type { Line } from "./Format.ts"
import { linesOf } from "./TraceWriter.ts"

export class ScriptedRun {
  readonly ids: ReadonlyArray<ServerId> = serverIds(3)
  readonly #servers: Map<ServerId, Server>
  readonly #sent: Array<Message> = []
  readonly #taken: Array<Taken> = []

  constructor(settings: Settings) {
    this.#servers = new Map(this.ids.map((id) => [id, InitServer(id, this.ids, settings)]))
  }

  get lines(): ReadonlyArray<Line> {
    return linesOf(this.#sent, this.#taken)
  }

  /** Applies a rule to the server. `more`: the message that the step consumes, or the mark of an uncounted step. */
  take(
    id: ServerId,
    action: string,
    rule: (s: Server) => Step | undefined,
    more: Partial<Pick<Taken, "consumed" | "uncounted">> = {}
  ): this {
    const before = this.#servers.get(id)!
    const step = rule(before)
    if (step === undefined) throw new Error(`${action} is not enabled on ${id}`)
    this.#taken.push({ action, server: id, before, consumed: undefined, step, firstSent: this.#sent.length, ...more })
    this.#sent.push(...step.sends)
    this.#servers.set(id, step.server)
    return this
  }

  /** Delivers the latest message from `source` to `dest`, and then the latest message in the other direction. */
  exchange(source: ServerId, dest: ServerId): this {
    return this.#deliver(source, dest).#deliver(dest, source)
  }

  #deliver(source: ServerId, dest: ServerId): this {
    const consumed = this.#sent.findLastIndex((m) => m.source === source && m.dest === dest)
    const message = this.#sent[consumed]!
    return this.take(dest, receiveAction(message), (s) => Handle(s, message), { consumed })
  }

  /** Elects `id` with the vote of `voter`, and replicates its no-op to both followers. The settings have no PreVote. */
  elect(id: ServerId, voter: ServerId): this {
    this.take(id, "TimeoutAction", Timeout).exchange(id, voter)
    for (const follower of this.ids) if (follower !== id) this.exchange(id, follower)
    return this
  }

  /** The leader appends and sends a command that it has not saved. */
  proposeUnsaved(id: ServerId, value: string): this {
    return this.appendUnsaved(id, "ClientRequestAction", (s) => ClientRequest(s, [value]))
  }

  /** The leader applies a rule that appends entries, and does not count itself for them. */
  appendUnsaved(id: ServerId, action: string, rule: (s: Server) => Step | undefined): this {
    const uncounted = (s: Server): Step | undefined => {
      const step = rule(s)
      return step && Uncounted(s, step)
    }
    return this.take(id, action, uncounted, { uncounted: true })
  }

  /** The leader has saved its log up to `index`. */
  countSaved(id: ServerId, index: Index): this {
    return this.take(id, "CountSavedAction", (s) => CountSaved(s, index, s.currentTerm))
  }

  /** The server restarts from a disk that lacks the last `lost` entries of its log. */
  restart(id: ServerId, lost: number): this {
    const rule = (s: Server): Step => Restart({ ...s, log: replaceAfter(s.log, lastIndex(s.log) - lost, []) })
    return this.take(id, "RestartAction", rule)
  }
}
