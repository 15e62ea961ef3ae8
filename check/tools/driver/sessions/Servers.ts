/** The student's servers on a run of Raft, whose values stand for requests, and whose snapshots for the store's. */
import { isDeepStrictEqual } from "node:util"
import { lastOf } from "../adapter/protocol.ts"
import type { Run } from "../run/Run.ts"
import type { Call } from "../service/Calls.ts"
import { clientIds, quote, type Reply, replyText, type Request, requestText } from "../service/Client.ts"
import { type Clients, copyOf, type Message } from "../service/Clients.ts"
import type { Breach } from "../service/Fault.ts"
import { Undecided } from "../service/Stage.ts"
import type { Timeline } from "../service/Timeline.ts"
import type { Met } from "./met.ts"
import { type Applying, Reference } from "./Reference.ts"
import { keys, type Server, type ServerHost, type Store } from "./Store.ts"

/** The Raft has done what the stage cannot map to a store. */
export class RaftProblem extends Undecided {
  constructor(problem: string) {
    super(`raft.ts has failed under the store: ${problem}. --stage sessions uses the example's Raft`)
  }
}

interface Snapshot {
  readonly server: number
  readonly index: number
  /** The object that the student has returned, and its copy from that moment. */
  readonly kept: unknown
  readonly copy: unknown
}

/** A server between two restarts. */
interface Life {
  readonly server: Server
  applied: number
  restored: number
  values: ReadonlyArray<unknown>
  snapshot?: Snapshot
  /** The calls that it has proposed, by index. */
  readonly proposed: Map<number, Call | undefined>
}

export class Servers {
  readonly reference = new Reference()
  readonly #store: Store
  readonly #run: Run
  readonly #timeline: Timeline
  readonly #clients: Clients
  readonly #met: Met
  readonly #lives = new Map<number, Life>()
  readonly #commands = new Map<number, Request>()
  readonly #snapshots: Array<Snapshot> = []
  /** A method gets the index of a proposal at once, and Raft gets the proposal when the method has returned. */
  readonly #proposals: Array<{ readonly server: number; readonly request: Request }> = []
  #applying: Applying | undefined
  /** It is blamed after the values, which would explain it. */
  #wrongResult: Breach | undefined
  #seen: number

  constructor(store: Store, run: Run, timeline: Timeline, clients: Clients, met: Met) {
    this.#store = store
    this.#run = run
    this.#timeline = timeline
    this.#clients = clients
    this.#met = met
    this.#seen = run.transcript.length
  }

  start(id: number): void {
    const host: ServerHost = {
      isLeader: () => this.#run.state(id).leader,
      propose: (request) => this.#propose(id, copyOf(request)),
      reply: (client, reply) => this.#reply(id, client, { ...reply })
    }
    this.#timeline.invoke(`s${id}`, "Server.constructor", "", () => {
      const server = new this.#store.Server(host)
      this.#lives.set(id, { server, applied: 0, restored: 0, values: keys.map(() => ""), proposed: new Map() })
    })
  }

  async request({ body, effect, server }: Message<Request>): Promise<void> {
    effect.isDelivered = true
    const { leader, term } = this.#run.state(server)
    const isDeposed = leader && this.#run.servers.some((other) => this.#run.state(other).term > term)
    if (isDeposed && body.operation.op === "get") this.#met.deposedReads++
    this.#invoke(server, "request", requestText(body), (it) => it.request(copyOf(body)))
    await this.follow()
  }

  async compact(id: number): Promise<void> {
    const life = this.#lives.get(id)!
    await this.#run.compact(id)
    const index = life.applied
    if (index === 0) return
    this.#invoke(id, "snapshot", "", (it) => {
      const kept = it.snapshot()
      this.#snapshots.push(life.snapshot = { server: id, index, kept, copy: structuredClone(kept) })
      this.#timeline.effect({ text: `replaces the log up to entry ${index}` })
    })
  }

  /** Gives the servers what Raft has done since the last call, and gives Raft their proposals. */
  async follow(): Promise<void> {
    const run = this.#run
    while (!run.violation && (this.#proposals.length > 0 || this.#seen < run.transcript.length)) {
      for (const { request, server } of this.#proposals.splice(0)) {
        this.#commands.set(run.nextValue, request)
        const [before] = lastOf(run.state(server))
        await run.propose(server)
        if (lastOf(run.state(server))[0] !== before + 1) throw new RaftProblem("a leader did not append a proposal")
      }
      if (run.violation) return
      const { outcome: { applied, state }, step: { op, server } } = run.transcript[this.#seen++]!
      if (op === "start") this.start(server)
      const life = this.#lives.get(server)!
      const [covered] = state!.snapshot
      if (covered > life.applied && applied[0]?.[0] !== life.applied + 1) this.#restore(server, covered, op !== "start")
      for (const [index, value] of applied) {
        // A Raft may keep its no-ops from the state machine.
        while (life.applied < index - 1) this.#apply(server, null)
        if (index > life.applied) this.#apply(server, this.#commands.get(value ?? 0) ?? null)
      }
      while (life.applied < state!.commit && state!.log[life.applied - covered]?.[1] === null) this.#apply(server, null)
    }
  }

  #apply(id: number, request: Request | null): void {
    const life = this.#lives.get(id)!
    const index = ++life.applied
    const call = request === null ? undefined : this.#clients.calls.of(request.client, request.seq)
    const { reference } = this
    const first = reference.indexOf(call) ?? index
    if (first < index && call!.operation.op !== "get") {
      const { key } = call!.operation
      if (index > reference.committed) this.#met.duplicates++
      if (first <= life.restored) this.#met.duplicatesOfSnapshots++
      const isOvertaken = reference.valueAt(first, key) !== reference.valueAt(index - 1, key)
      if (isOvertaken && call!.end === undefined && life.proposed.get(index) === call) this.#met.overtakenRetries++
    }
    if (life.proposed.has(index) && life.proposed.get(index) !== call) this.#met.replacedEntries++
    reference.add(this.#applying = { index, call })
    this.#invoke(id, "apply", `${index}, ${requestText(request)}`, (it) => it.apply(index, request && copyOf(request)))
    this.#applying = undefined
  }

  #restore(id: number, index: number, isSent: boolean): void {
    const taken = this.#snapshots.filter((it) => it.index === index)
    const snapshot = taken.findLast(({ server }) => server === id) ?? taken.at(-1)
    if (snapshot === undefined) throw new RaftProblem(`s${id} has a snapshot up to ${index}, which no server has taken`)
    const life = this.#lives.get(id)!
    life.applied = life.restored = index
    if (isSent) this.#met.installs++
    const text = `the snapshot of s${snapshot.server} up to entry ${index}`
    this.#invoke(id, "restore", text, (it) => it.restore(structuredClone(snapshot.kept)))
  }

  #invoke(id: number, method: keyof Server, text: string, work: (server: Server) => void): void {
    const life = this.#lives.get(id)!
    const timeline = this.#timeline
    const { snapshot, values: before } = life
    timeline.invoke(`s${id}`, `Server.${method}`, text, () => {
      work(life.server)
      life.values = keys.map((key) => life.server.value(key))
      if (snapshot && !timeline.fault && !isDeepStrictEqual(structuredClone(snapshot.kept), snapshot.copy)) {
        const why =
          `returns live state, and not a copy: \`${method}\` has changed the snapshot up to entry ${snapshot.index}`
        timeline.blame({ text: why, section: "snapshots" }, "Server.snapshot")
      }
    })
    timeline.current.change = keys
      .flatMap((key, n) => life.values[n] === before[n] ? [] : [`${key} is ${quote(life.values[n])}`]).join(", ")
    timeline.blame(this.reference.judgeValues(life.values, life.applied, this.#applying))
    timeline.blame(this.#wrongResult)
  }

  #propose(server: number, request: Request): number | undefined {
    const state = this.#run.state(server)
    if (!state.leader) return undefined
    const index = lastOf(state)[0] + 1 + this.#proposals.filter((it) => it.server === server).length
    this.#timeline.effect({ text: `proposes entry ${index}` })
    const call = this.#clients.calls.of(request.client, request.seq)
    if (!isDeepStrictEqual(call?.operation, request.operation)) {
      this.#timeline.blame({ text: `proposes ${requestText(request)}, which no client has sent`, section: "sessions" })
    }
    this.#proposals.push({ server, request })
    this.#lives.get(server)!.proposed.set(index, call)
    return index
  }

  #reply(server: number, client: number, body: Reply): void {
    if (!clientIds.includes(client)) throw new RangeError(`there is no client ${quote(client)}`)
    const { calls, replies } = this.#clients
    const effect = this.#timeline.effect({ text: `replies ${replyText(body)} to c${client}`, isDelivered: false })
    const call = calls.of(client, body.seq)
    replies.push({ call: call ?? calls.latest(client), client, server, body, effect })
    if (!body.ok) return
    if (call === undefined) {
      this.#timeline.blame({ text: `replies to #${body.seq}, which c${client} has not sent`, section: "matching" })
    } else if (call.end === undefined)
      this.#wrongResult ??= this.reference.judgeResult(call, body.value, this.#applying)
  }
}
