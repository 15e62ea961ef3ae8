/** The rules on what one leader sends, and on what it concludes from the replies. */
import { author, committer, dispatcher, entry, handler, nonCommitter } from "./blame.ts"
import { type Context, isMajority } from "./Context.ts"
import { type Fault, fault } from "./Fault.ts"
import { progressOf } from "./members.ts"
import { entryAt, holds, isSame, lastIndexOf, shown, termAt, wins } from "./Turn.ts"
import type { Call, MessageOf, Sending, Turn } from "./Turn.ts"

/** A leader may ignore a reply, or wait before it sends again. So many round trips without progress are a fault. */
const mostRejections = 3
const mostIdleRounds = 10

/** What the replies of one peer have told the leader. */
class Peer {
  match = 0
  /** The last two Appended, unless a Rejected has followed, and the method that has handled the last. */
  recent: ReadonlyArray<number> = []
  recorder: Call | undefined
  /** The step of the last reply that has ended a round trip. */
  roundAt = -1
  rejected: { readonly prev: number; readonly next: number } | undefined
  rejections = 0
  idleRounds = 0
  /** The `prev` of the last AppendEntries. */
  prev = 0
  /** The calls since which the leader's own matchIndex and nextIndex are impossible. */
  badMatch: Call | undefined
  badNext: Call | undefined
}

export class Leadership {
  readonly #context: Context
  readonly #peers: ReadonlyMap<number, Peer>
  /** The first reply of an earlier term that has changed the leader. */
  #misled: Call | undefined
  /** The last index, which a majority has confirmed: the peers that have done so again after a heartbeat. */
  #owed: { readonly index: number; readonly call: Call; again?: Set<number> } | undefined

  constructor(context: Context) {
    this.#context = context
    this.#peers = new Map(context.peers.map((peer) => [peer, new Peer()]))
  }

  judge(turn: Turn): Fault | undefined {
    const { after, input } = turn
    let found: Fault | undefined
    if (input?.type === "Appended" || input?.type === "Rejected") {
      if (input.term === after.term) found = this.#hear(turn, input)
      else if (turn.isMisled) this.#misled ??= dispatcher(turn)
    }
    this.#inspect(turn)
    found ??= this.#commitFault(turn) ?? this.#delayFault(turn)
    for (const sending of turn.sent) found ??= this.#requestFault(turn, sending)
    return found
  }

  #copies(index: number): number {
    return 1 + [...this.#peers.values()].filter(({ match }) => match >= index).length
  }

  #hear(turn: Turn, reply: MessageOf<"Appended" | "Rejected">): Fault | undefined {
    const peer = this.#peers.get(reply.from)!
    const answer = turn.origin!.turn
    const request = answer.origin!
    const endsRound = request.message.term === reply.term && request.turn.at >= peer.roundAt
    if (endsRound) peer.roundAt = turn.at
    if (reply.type === "Appended") {
      peer.match = Math.max(peer.match, reply.match)
      peer.recent = [...peer.recent.slice(-1), reply.match]
      peer.recorder = handler(turn)
      peer.rejected = undefined
      if (!endsRound || peer.match >= lastIndexOf(request.turn.after) || ++peer.idleRounds < mostIdleRounds) {
        return undefined
      }
      const action = `never sends its entry ${peer.match + 1} to s${reply.from}, which has only the entries before it`
      return fault("Fig2.L3", peer.badMatch ?? author(request.turn, request), action)
    }
    peer.recent = []
    if (!endsRound || request.message.type !== "AppendEntries") return undefined
    const [prev] = request.message.prev
    peer.rejections = peer.rejected === undefined ? 1 : peer.rejections + 1
    peer.rejected = { prev, next: reply.next }
    if (peer.rejections <= mostRejections) return undefined
    const action = `does not go back, although s${reply.from} has rejected prev ${shown(request.message.prev)} `
      + `again and again, with next ${reply.next}`
    if (peer.badMatch)
      return fault("Fig2.L3a", peer.badMatch, `${action}: its matchIndex of s${reply.from} is too high`)
    if (reply.next <= prev) return fault("Fig2.L3b", handler(turn), action)
    return fault("Fig2.L3b", author(answer, turn.origin!), `${action}: a rejection's next must not be above the prev`)
  }

  /** Notes where the leader's private tables go wrong. Only a wrong message or commit makes that a fault. */
  #inspect(turn: Turn): void {
    const { after, input, op, origin } = turn
    if (op === "tick" && turn.sent.length === 0) return
    const culprit = (): Call =>
      wins(turn)
        ? turn.changers.role ?? entry(turn)
        : input === undefined
        ? turn.sent[0] ? author(turn, turn.sent[0]) : entry(turn)
        : input.term < after.term
        ? dispatcher(turn)
        : handler(turn)
    for (const [id, peer] of this.#peers) {
      const match = progressOf(this.#context.instance, "match", id) as number
      const next = progressOf(this.#context.instance, "next", id) as number
      peer.badMatch = match > peer.match ? peer.badMatch ?? culprit() : undefined
      if (next === null || next >= 1 && next <= lastIndexOf(after) + 1) peer.badNext = undefined
      else if (input?.type === "Rejected" && input.next === next && !(next >= 1)) {
        peer.badNext ??= author(origin!.turn, origin!)
      } else peer.badNext ??= culprit()
    }
  }

  #commitFault(turn: Turn): Fault | undefined {
    const { after, before, input } = turn
    const { commit, term } = after
    if (commit <= before.commit) return undefined
    const copies = commit > lastIndexOf(after) ? 0 : this.#copies(commit)
    if (!isMajority(this.#context, copies)) {
      const action = `commits index ${commit}, but in term ${term} only ${copies} of ${this.#peers.size + 1} servers `
        + "are known to have it, the leader included"
      const stale = input !== undefined && input.term < term ? dispatcher(turn) : this.#misled
      if (stale) return fault("Fig2.L4", stale, `${action}: it has counted a reply of an earlier term`, "late-reply")
      const [id, peer] = [...this.#peers].find(([, { badMatch }]) => badMatch) ?? []
      if (peer === undefined) return fault("Fig2.L4", committer(turn), action, "replication")
      return fault("Fig2.L3a", peer.badMatch!, `${action}: its matchIndex of s${id} is above what s${id} has confirmed`)
    }
    const own = termAt(after, commit)
    if (own === term) return undefined
    return fault(
      "Fig2.L4",
      committer(turn),
      `leads term ${term}, and commits entry ${commit} of term ${own} by counting`
    )
  }

  #delayFault(turn: Turn): Fault | undefined {
    const { after, input, op, sent } = turn
    if (this.#owed !== undefined && this.#owed.index <= after.commit) this.#owed = undefined
    const owed = this.#owed
    if (input?.type === "Appended" && input.term === after.term) {
      const index = lastIndexOf(after)
      if (owed !== undefined) {
        if (input.match === index) owed.again?.add(input.from)
      } else if (index > after.commit && termAt(after, index) === after.term) {
        const call = this.#peers.get(input.from)!.badMatch ?? nonCommitter(turn, index)
        if (isMajority(this.#context, this.#copies(index))) this.#owed = { index, call }
      }
    }
    if (owed === undefined || op !== "tick" || sent.length === 0) return undefined
    if (!isMajority(this.#context, 1 + (owed.again ??= new Set()).size)) return undefined
    const action = `does not commit its entry ${owed.index}, although a majority has confirmed it twice`
    return fault("Fig2.L4", owed.call, action, "replication")
  }

  #requestFault(turn: Turn, sending: Omit<Sending, "turn">): Fault | undefined {
    const { after, before, input } = turn
    const { message, to } = sending
    const peer = this.#peers.get(to)!
    const broken = (action: string, call: Call = author(turn, sending), lesson?: string): Fault =>
      fault("Fig2.L3", call, `sends s${to} ${action}`, lesson)
    if (message.type === "InstallSnapshot") {
      peer.rejected = undefined
      peer.idleRounds = 0
      const { snapshot } = message
      if (!holds(after, snapshot) || snapshot[0] > after.commit) {
        const action = `a snapshot up to ${shown(snapshot)}, but its own ends at ${shown(after.snapshot)}`
        return broken(action, undefined, "snapshots")
      }
      if (snapshot[0] === 0) return peer.badNext && broken("an empty snapshot: its nextIndex is below 1", peer.badNext)
      return this.#repetitionFault(turn, sending, snapshot[0] - 1)
    }
    if (message.type !== "AppendEntries") return undefined
    const { commit, entries, prev } = message
    const log = prev[0] < after.snapshot[0] ? before : after
    if (!holds(log, prev)) {
      const own = termAt(log, prev[0])
      const isCompacted = prev[0] >= 0 && prev[0] < log.snapshot[0]
      const has = own !== undefined
        ? `that entry has term ${own}`
        : isCompacted
        ? "its snapshot has replaced that entry"
        : `its log ends at index ${lastIndexOf(log)}`
      const call = own === undefined ? peer.badNext : undefined
      const cause = call ? `: its nextIndex of s${to} is outside its log` : ""
      return broken(`prev ${shown(prev)}, but ${has}${cause}`, call, isCompacted ? "snapshots" : undefined)
    }
    const wrong = entries.findIndex((sent, n) => sent === undefined || !isSame(sent, entryAt(log, prev[0] + 1 + n)))
    if (wrong >= 0) return broken(`an entry for index ${prev[0] + 1 + wrong} that its log does not have there`)
    // A leader may limit the index to what the follower has confirmed.
    const least = peer.recent.length < 2 ? 0 : Math.min(before.commit, ...peer.recent, prev[0] + entries.length)
    if (!(commit <= after.commit && commit >= least)) {
      return broken(`commit ${commit}, but its commit index is ${after.commit}`)
    }
    if (entries.length > 0 && prev[0] + entries.length > peer.match) peer.idleRounds = 0
    if (input?.type === "Rejected" && input.from === to && input.term < after.term && prev[0] < peer.prev) {
      const action = `leads term ${after.term}, and goes back for s${to} because of a rejection of term ${input.term}`
      return fault("Fig2.L3b", dispatcher(turn), action, "late-reply")
    }
    peer.prev = prev[0]
    const { rejected } = peer
    if (rejected && (prev[0] < rejected.prev || prev[0] > rejected.prev && prev[0] === rejected.next - 1)) {
      peer.rejected = undefined
    }
    return entries.length === 0 ? undefined : this.#repetitionFault(turn, sending, prev[0])
  }

  #repetitionFault(turn: Turn, sending: Omit<Sending, "turn">, prev: number): Fault | undefined {
    const { message, to } = sending
    const { recent, recorder } = this.#peers.get(to)!
    if (recent.length < 2 || prev >= Math.min(...recent)) return undefined
    const next = progressOf(this.#context.instance, "next", to) as number
    const call = next > Math.min(...recent) ? author(turn, sending) : recorder!
    const action = `sends s${to} index ${prev + 1} again, which s${to} has confirmed twice`
    return fault("Fig2.L3a", call, action, message.type === "InstallSnapshot" ? "snapshots" : undefined)
  }
}
