/** One run of the student's store: its clients and servers, on a run of Raft. */
import type { Random } from "../../support/Random.ts"
import { entryAt, lastOf } from "../adapter/protocol.ts"
import type { Until } from "../moves/Move.ts"
import { loseWhere, play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import type { Call, Calls } from "../service/Calls.ts"
import { operationText, type Request } from "../service/Client.ts"
import { Clients, type Message } from "../service/Clients.ts"
import type { Stuck, World } from "../service/Stage.ts"
import type { Timeline } from "../service/Timeline.ts"
import { type Met, nothingMet } from "./met.ts"
import { schedule, type StoreMove } from "./schedule.ts"
import { RaftProblem, Servers } from "./Servers.ts"
import { serverIds, type Store } from "./Store.ts"
import { noResult, whyStuck } from "./stuck.ts"

const timeoutsToReach = 6
const replications = 3
/** Enough for a client that tries each server several times. */
const calmSteps = 120
/** Of a call that never finishes. */
const shownAttempts = 9

export class StoreRun implements World<StoreMove> {
  readonly raft: Run
  readonly timeline: Timeline
  readonly clients: Clients
  stuck: Stuck | undefined
  readonly #met: Met = nothingMet()
  readonly #store: Store
  readonly #servers: Servers

  constructor(store: Store, raft: Run, timeline: Timeline) {
    this.#store = store
    this.raft = raft
    this.timeline = timeline
    this.clients = new Clients(timeline, { kind: "server", ids: serverIds })
    this.#servers = new Servers(store, raft, timeline, this.clients, this.#met)
  }

  get calls(): Calls {
    return this.clients.calls
  }

  get met(): Met {
    return { ...this.#met, calls: this.calls.finishedCount }
  }

  start(): void {
    this.clients.start((id, host) => new this.#store.Client(id, [...serverIds], host))
    for (const server of serverIds) this.#servers.start(server)
  }

  schedule(random: Random, number: number): Iterable<StoreMove> {
    return schedule(this.raft, this.calls, random, number)
  }

  /** Throws a `RaftProblem`. */
  async play(move: StoreMove): Promise<void> {
    await this.#play(move)
    await this.#servers.follow()
    if (this.raft.violation) throw new RaftProblem(this.raft.violation.reason)
  }

  /** Leaves out the constructors, and the entries that a server applies after its last part in the run. */
  shown(last: number, faultAt: number | undefined): ReadonlyArray<number> {
    const events = this.timeline.events.slice(0, last + 1)
    const matters = (at: number): boolean =>
      at === faultAt || !events[at]!.effects.every(({ text }) => text.startsWith("prints"))
    return [...events.keys()].filter((at) => {
      const { actor, method } = events[at]!
      return matters(at)
        || !method?.endsWith("constructor")
          && (method !== "Server.apply"
            || events.some((it, later) => later > at && it.actor === actor && matters(later)))
    })
  }

  async #play(move: StoreMove): Promise<unknown> {
    const { calls, replies } = this.clients
    const call = "call" in move ? calls.all.find(({ id }) => id === move.call) : undefined
    switch (move.move) {
      case "call":
        return this.clients.call(move.call, move.client, move.operation, this.#servers.reference.committed)
      case "ask":
        return call && this.#ask(call, move.server)
      case "hear": {
        const own = replies.filter((it) => it.call === call)
        const reply = own.at(-1 - move.age) ?? own[0]
        if (reply?.body.ok && (calls.pending(reply.client) ?? call) !== call) this.#met.lateReplies++
        return reply && this.clients.receive(reply)
      }
      case "elect":
        return this.#lead(move.server, move.peer)
      case "calm":
        return this.#calm(move.server, move.peer)
      case "replicate":
        return this.#replicate(move.server, move.peer, move.until)
      case "no-op":
        return this.raft.state(move.server).leader && this.raft.propose(move.server)
      case "restart":
        this.#met.restarts++
        this.timeline.note(`s${move.server}`, "crashes, and restarts")
        return this.raft.restart(move.server)
      case "compact":
        return this.#servers.compact(move.server)
    }
  }

  async #ask(call: Call, server: number): Promise<void> {
    const { requests } = this.clients
    for (let left = timeoutsToReach; call.end === undefined && left > 0; left--) {
      const fresh = requests.findLast((it) => it.call === call && it.server === server && !it.effect.isDelivered)
      if (fresh !== undefined) return this.#servers.request(fresh)
      this.clients.timeout(call.client)
    }
    const late = requests.findLast((it) => it.call === call && it.server === server)
    if (late !== undefined) await this.#servers.request(late)
  }

  async #replicate(server: number, peer: number, until: Until): Promise<boolean> {
    if (!this.raft.state(server).leader) return false
    const isReached = await play(this.raft, { move: "replicate", server, peers: [peer], until })
    await loseWhere(this.raft, () => true)
    await this.#servers.follow()
    return isReached
  }

  #leads(server: number, peer: number): boolean {
    return this.raft.state(server).leader && this.raft.state(server).term >= this.raft.state(peer).term
  }

  /** If the peer has the better log, the peer first leads, and brings the server up to date. */
  async #lead(server: number, peer: number): Promise<boolean> {
    if (this.#leads(server, peer)) return true
    const [[index, term], [peerIndex, peerTerm]] = [lastOf(this.raft.state(server)), lastOf(this.raft.state(peer))]
    if (peerTerm > term || peerTerm === term && peerIndex > index) {
      if (await this.#lead(peer, server)) await this.#replicate(peer, server, "stored")
    }
    const isElected = await play(this.raft, { move: "elect", server, voters: [peer] })
    await this.#servers.follow()
    if (!isElected) return false
    const rival = serverIds.find((it) => it !== server && this.raft.state(it).leader)
    const aside = rival === undefined ? "" : `, and s${rival} still believes that it leads`
    this.timeline.note(`s${server}`, `is elected in term ${this.raft.state(server).term}${aside}`)
    return true
  }

  async #calm(server: number, peer: number): Promise<void> {
    const { calls, replies, requests } = this.clients
    for (const call of calls.all.filter(({ end }) => end === undefined)) {
      const from = this.timeline.now + 1
      // Of the earlier messages, only the call's latest request is still in flight.
      const latest = requests.findLast((it) => it.call === call)
      const queue = latest?.effect.isDelivered === false ? [latest] : []
      let [sent, replied] = [requests.length, replies.length]
      for (let left = calmSteps; left > 0 && call.end === undefined; left--) {
        // A Raft that does not follow the script proves nothing against the store.
        if (!await this.#lead(server, peer) || !await this.#rest(server, peer)) return
        queue.push(...requests.slice(sent).filter(({ client }) => client === call.client))
        sent = requests.length
        const reply = replies[replied]
        if (reply !== undefined) {
          replied++
          if (reply.client === call.client && [server, peer].includes(reply.server)) this.clients.receive(reply)
          else left++
          continue
        }
        const request = queue.shift()
        if (request === undefined) this.clients.timeout(call.client)
        else if ([server, peer].includes(request.server) && !await this.#serve(request, server, peer)) return
      }
      if (call.end === undefined) {
        const although = `although s${server} leads, s${peer} follows, and only the third server is down`
        this.stuck = {
          from,
          last: from + shownAttempts,
          consequence: `The call ${operationText(call.operation)} of c${call.client} never finishes, ${although}.`,
          fault: whyStuck(call, this.timeline.events, from, server, peer)
        }
        return
      }
      this.#met.recoveries++
    }
  }

  /**
   * Replicates until the peer has the leader's log and commit index, and returns whether Raft has got there. The leader
   * must commit its log, unless that ends in an earlier term: only a further proposal commits such an entry.
   */
  async #rest(leader: number, peer: number): Promise<boolean> {
    const [index, term] = lastOf(this.raft.state(leader))
    const isAtRest = (): boolean => {
      const [own, other] = [this.raft.state(leader), this.raft.state(peer)]
      const isStored = other.commit >= index || entryAt(other, index)?.[0] === term
      return other.commit >= Math.min(own.commit, index) && isStored && (own.commit >= index || term < own.term)
    }
    for (let left = replications; left > 0 && !isAtRest(); left--) await this.#replicate(leader, peer, "quiet")
    return isAtRest()
  }

  /** Delivers a request, and returns whether the leader has committed all that it proposes for it. */
  async #serve(request: Message<Request>, leader: number, peer: number): Promise<boolean> {
    const { replies } = this.clients
    const [before, replied] = [this.raft.state(leader), replies.length]
    await this.#servers.request(request)
    const [index] = lastOf(this.raft.state(leader))
    if (index === lastOf(before)[0]) return true
    for (let left = replications; left > 0 && this.raft.state(leader).commit < index; left--) {
      await this.#replicate(leader, peer, "committed")
    }
    if (this.raft.state(leader).commit < index) return false
    // With other entries in between, a correct server may have given up on the request, and count on a retry.
    const isAlone = index === before.commit + 1 && request.call?.end === undefined
    const hasResult = replies.slice(replied).some(({ body, call }) => body.ok && call === request.call)
    if (isAlone && !hasResult) this.timeline.blame(noResult, noResult.method)
    return true
  }
}
