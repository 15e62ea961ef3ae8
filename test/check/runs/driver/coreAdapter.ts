/** Lockstep's Raft core as an adapter for `lockstep drive`. */
import * as Raft from "../../../../src/raft/index.ts"
import type { Adapter } from "../../../../check/tools/driver/adapter/Adapter.ts"
import { transports } from "../../../../check/tools/driver/adapter/protocol.ts"
import type { Reply, Reset, Sent, Step, Transport } from "../../../../check/tools/driver/adapter/protocol.ts"
import { nameOf } from "../../../../check/tools/driver/run/Violation.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { CoreServer, electionTimeoutMs, heartbeatMs, numberOf } from "./CoreServer.ts"
import type { Message } from "./CoreServer.ts"

export interface CoreOptions extends Partial<Raft.Settings> {
  readonly transport?: Transport
}

/** A served cluster's rules, with limits so small that short logs fill batches, windows and chunks. */
const defaults: Raft.Settings = {
  ...Raft.figure2,
  preVote: true,
  checkQuorum: true,
  maxBatchBytes: 5,
  maxInflight: 4,
  chunkSize: 2
}

/** Each transport, with and without PreVote and CheckQuorum. */
export const variants: ReadonlyArray<CoreOptions> = transports.flatMap((transport) =>
  [true, false].flatMap((preVote) => [true, false].map((checkQuorum) => ({ transport, preVote, checkQuorum })))
)

const describe = ({ dest: _dest, source: _source, type, ...fields }: Message): string => {
  const words = Object.entries(fields).map(([name, value]) => `${name} ${Array.isArray(value) ? value.length : value}`)
  return [type, ...words].join(" ")
}

class Cluster {
  readonly #settings: Raft.Settings
  readonly #transport: Transport
  readonly #members: ReadonlyArray<Raft.ServerId>
  readonly #random: Random
  readonly #servers = new Map<number, CoreServer>()
  /** Every message of the run, by its id. */
  readonly #messages: Array<Message> = []
  #rounds = 0

  constructor({ seed, servers }: Reset, settings: Raft.Settings, transport: Transport) {
    this.#settings = settings
    this.#transport = transport
    this.#members = Array.from({ length: servers }, (_, index) => nameOf(index + 1))
    this.#random = new Random(seed)
  }

  step(step: Step): Reply {
    if (step.op === "start") this.#start(step.server)
    const server = this.#servers.get(step.server)!
    if (step.op === "tick") server.tick(step.ms)
    if (step.op === "deliver") server.receive(this.#messages[step.id]!)
    if (step.op === "propose") server.propose(step.value)
    if (step.op === "read") server.read(step.read)
    if (step.op === "transfer") server.transfer(nameOf(step.to))
    if (step.op === "compact") server.compact()
    const { sends, ...effects } = server.takeEffects()
    return { state: server.state, sent: sends.map((message) => this.#send(message, step)), ...effects }
  }

  #start(id: number): void {
    const saved = this.#servers.get(id)?.server ?? Raft.InitServer(nameOf(id), this.#members, this.#settings)
    this.#servers.set(id, new CoreServer(saved, this.#random, () => ++this.#rounds))
  }

  #send(message: Message, cause: Step): Sent {
    const sent = { id: this.#messages.push(message) - 1, to: numberOf(message.dest), text: describe(message) }
    const isReply = this.#transport === "calls" && cause.op === "deliver" && message.type.endsWith("Response")
    return isReply ? { ...sent, replyTo: cause.id } : sent
  }
}

export const coreAdapter = ({ transport = "datagrams", ...overrides }: CoreOptions = {}): Adapter => {
  const settings = { ...defaults, ...overrides }
  const stickyMs = settings.preVote || settings.checkQuorum ? electionTimeoutMs.min : 0
  const traits = { electionTimeoutMs: electionTimeoutMs.max, heartbeatMs, stickyMs, transport }
  let cluster: Cluster
  return {
    ask: (request) => {
      if (request.op === "reset") {
        cluster = new Cluster(request, settings, transport)
        return {
          traits: { ...traits, restart: true, compact: true, reads: "quorum", followerReads: true, transfer: true }
        }
      }
      try {
        return cluster.step(request)
      } catch (error) {
        return { error: String(error) }
      }
    },
    close: () => {}
  }
}
