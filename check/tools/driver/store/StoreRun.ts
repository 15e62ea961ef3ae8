/** One run of the student's store. A move that has lost its purpose does nothing, so any list of moves is a run. */
import { lastOf } from "../adapter/protocol.ts"
import type { Until } from "../moves/Move.ts"
import { loseWhere, play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import type { Call } from "./Calls.ts"
import { Clients, type Message } from "./Clients.ts"
import type { Fault } from "./Fault.ts"
import { type Met, nothingMet } from "./met.ts"
import { RaftProblem, Servers } from "./Servers.ts"
import { type Operation, type Request, serverIds, type Store } from "./Store.ts"
import { noResult, whyStuck } from "./stuck.ts"
import { Halt, Timeline } from "./Timeline.ts"

export type StoreMove =
  | { readonly move: "call"; readonly call: number; readonly client: number; readonly operation: Operation }
  /** Delivers a request of the call, and loses those to other servers. After the call, it delivers a late copy. */
  | { readonly move: "ask"; readonly call: number; readonly server: number }
  /** Delivers a reply to the call. `age` counts them from the newest, which is 0. */
  | { readonly move: "hear"; readonly call: number; readonly age: number }
  /** The third server hears nothing of it. In a `calm`, that server is down, and every call must finish. */
  | { readonly move: "elect" | "calm"; readonly server: number; readonly peer: number }
  | { readonly move: "replicate"; readonly server: number; readonly peer: number; readonly until: Until }
  | { readonly move: "no-op" | "restart" | "compact"; readonly server: number }

const timeoutsToReach = 6
/** Enough for a client that tries each server several times. */
const calmSteps = 120

export class StoreRun {
  readonly met: Met = nothingMet()
  readonly moves: Array<StoreMove> = []
  readonly raft: Run
  readonly timeline: Timeline
  readonly clients: Clients
  /** A call that has not finished in a calm, which began at the event `from`. */
  stuck: {
    readonly call: Call
    readonly from: number
    readonly leader: number
    readonly peer: number
    readonly fault: Fault
  } | undefined
  readonly #store: Store
  readonly #servers: Servers

  constructor(store: Store, raft: Run, hasWatchdog: boolean) {
    this.#store = store
    this.raft = raft
    this.timeline = new Timeline(hasWatchdog)
    this.clients = new Clients(this.timeline)
    this.#servers = new Servers(store, raft, this.timeline, this.clients, this.met)
  }

  /** Call it once. Throws a `RaftProblem`. */
  async playAll(moves: Iterable<StoreMove>): Promise<void> {
    try {
      this.clients.start(this.#store)
      for (const server of serverIds) this.#servers.start(server)
      for (const move of moves) {
        this.moves.push(move)
        await this.#play(move)
        await this.#servers.follow()
        if (this.raft.violation) throw new RaftProblem(this.raft.violation.reason)
        if (this.stuck) break
      }
    } catch (error) {
      if (!(error instanceof Halt)) throw error
    }
    this.met.calls = this.clients.calls.all.filter(({ end }) => end !== undefined).length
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
        if (reply?.body.ok && (calls.pending(reply.client) ?? call) !== call) this.met.lateReplies++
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
        this.met.restarts++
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
        if (!await this.#lead(server, peer)) return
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
        this.stuck = {
          call,
          from,
          leader: server,
          peer,
          fault: whyStuck(call, this.timeline.events, from, server, peer)
        }
        return
      }
      this.met.recoveries++
    }
  }

  /** Delivers a request, and returns whether the leader has committed all that it proposes for it. */
  async #serve(request: Message<Request>, leader: number, peer: number): Promise<boolean> {
    const { replies } = this.clients
    const [before, replied] = [this.raft.state(leader), replies.length]
    await this.#servers.request(request)
    const [index] = lastOf(this.raft.state(leader))
    if (index === lastOf(before)[0]) return true
    for (let left = 3; left > 0 && this.raft.state(leader).commit < index; left--) {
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
