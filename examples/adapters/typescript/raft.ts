// A small Raft with snapshots, after Figures 2 and 13 of the paper. It stands in for your implementation.

/** The bugs that can be injected. Search for a name to see its line. */
export const BUGS = ["unsaved-vote", "figure-8", "stale-tail"] as const
export type Bug = (typeof BUGS)[number]

export const HEARTBEAT_MS = 50
export const ELECTION_TIMEOUT_MS = { min: 150, max: 300 }

export type Entry = [term: number, value: number]
export type Position = [index: number, term: number]

/** The state that survives a crash. `log` has the entries after `snapshot`. */
export interface Saved {
  term: number
  vote: number | null
  snapshot: Position
  snapshotSum: number
  log: Entry[]
}

type Body =
  | { type: "RequestVote"; last: Position }
  | { type: "Vote"; granted: boolean }
  | { type: "AppendEntries"; prev: Position; entries: Entry[]; commit: number }
  | { type: "InstallSnapshot"; snapshot: Position; sum: number }
  | { type: "Appended"; match: number }
  | { type: "Rejected"; next: number }
export type Message = Body & { from: number; term: number }

/** The network, the state machine, the clients and the source of randomness of one server. */
export interface Host {
  send(to: number, message: Message): void
  apply(index: number, value: number): void
  acknowledge(value: number): void
  random(): number
}

export class Raft {
  role: "follower" | "candidate" | "leader" = "follower"
  term: number
  vote: number | null
  snapshot: Position
  log: Entry[]
  commit: number
  /** The state machine: the sum of the values up to `commit`. */
  sum: number

  private readonly id: number
  private readonly peers: number[]
  private readonly host: Host
  private readonly bug: Bug | undefined
  private snapshotSum: number
  private timerMs = 0
  private votes = new Set<number>()
  private next = new Map<number, number>()
  private match = new Map<number, number>()
  /** The values whose clients wait for this server's reply. */
  private waiting = new Set<number>()

  constructor(id: number, peers: number[], saved: Saved, host: Host, bug?: Bug) {
    this.id = id
    this.peers = peers
    this.host = host
    this.bug = bug
    this.term = saved.term
    this.vote = saved.vote
    this.snapshot = saved.snapshot
    this.log = saved.log
    this.commit = saved.snapshot[0]
    this.sum = this.snapshotSum = saved.snapshotSum
    this.resetElectionTimer()
  }

  saved(): Saved {
    const vote = this.bug === "unsaved-vote" ? null : this.vote
    return { term: this.term, vote, snapshot: this.snapshot, snapshotSum: this.snapshotSum, log: this.log }
  }

  tick(ms: number): void {
    this.timerMs -= ms
    if (this.timerMs > 0) return
    if (this.role === "leader") this.broadcast()
    else this.campaign()
  }

  propose(value: number): void {
    if (this.role !== "leader") return
    this.log.push([this.term, value])
    this.waiting.add(value)
    this.broadcast()
  }

  compact(): void {
    const snapshot = this.position(this.commit)
    this.log = this.entriesAfter(this.commit)
    this.snapshot = snapshot
    this.snapshotSum = this.sum
  }

  receive(message: Message): void {
    if (message.term > this.term) {
      if (this.role === "leader") this.resetElectionTimer()
      this.role = "follower"
      this.term = message.term
      this.vote = null
    }
    const { from } = message
    const current = message.term === this.term
    switch (message.type) {
      case "RequestVote":
        return this.send(from, { type: "Vote", granted: current && this.grantVote(from, message.last) })
      case "Vote":
        if (current && message.granted && this.role === "candidate") this.countVote(from)
        return
      case "AppendEntries":
      case "InstallSnapshot":
        if (!current) return this.send(from, { type: "Rejected", next: this.lastIndex() + 1 })
        this.role = "follower"
        this.resetElectionTimer()
        if (message.type === "InstallSnapshot") return this.send(from, this.install(message.snapshot, message.sum))
        return this.send(from, this.append(message.prev, message.entries, message.commit))
      case "Appended":
        if (current && this.role === "leader") this.recordMatch(from, message.match)
        return
      case "Rejected":
        if (current && this.role === "leader") this.retry(from, message.next)
    }
  }

  // Elections

  private resetElectionTimer(): void {
    const { min, max } = ELECTION_TIMEOUT_MS
    this.timerMs = min + this.host.random() * (max - min)
  }

  private campaign(): void {
    this.role = "candidate"
    this.term += 1
    this.vote = this.id
    this.votes = new Set()
    this.resetElectionTimer()
    for (const peer of this.peers) this.send(peer, { type: "RequestVote", last: this.position(this.lastIndex()) })
    this.countVote(this.id)
  }

  private grantVote(candidate: number, [index, term]: Position): boolean {
    const [ownIndex, ownTerm] = this.position(this.lastIndex())
    const upToDate = term > ownTerm || (term === ownTerm && index >= ownIndex)
    if (!upToDate || (this.vote ?? candidate) !== candidate) return false
    this.vote = candidate
    this.resetElectionTimer()
    return true
  }

  private countVote(voter: number): void {
    if (!this.isMajority(this.votes.add(voter).size)) return
    this.role = "leader"
    this.next = new Map(this.peers.map((peer) => [peer, this.lastIndex() + 1]))
    this.match = new Map(this.peers.map((peer) => [peer, 0]))
    this.broadcast()
  }

  // The leader's side of replication

  private broadcast(): void {
    this.timerMs = HEARTBEAT_MS
    for (const peer of this.peers) this.replicate(peer)
  }

  private replicate(peer: number): void {
    const prev = this.next.get(peer)! - 1
    const { snapshot, snapshotSum: sum } = this
    if (prev < snapshot[0]) return this.send(peer, { type: "InstallSnapshot", snapshot, sum })
    const entries = this.entriesAfter(prev)
    this.send(peer, { type: "AppendEntries", prev: this.position(prev), entries, commit: this.commit })
  }

  private retry(peer: number, next: number): void {
    if (next >= this.next.get(peer)! || next <= this.match.get(peer)!) return
    this.next.set(peer, next)
    this.replicate(peer)
  }

  private recordMatch(peer: number, index: number): void {
    if (index <= this.match.get(peer)!) return
    this.match.set(peer, index)
    this.next.set(peer, index + 1)
    const copies = 1 + [...this.match.values()].filter((match) => match >= index).length
    if (index <= this.commit || !this.isMajority(copies)) return
    if (this.termAt(index) === this.term || this.bug === "figure-8") this.commitUpTo(index)
  }

  // The follower's side of replication

  private append([prev, prevTerm]: Position, entries: Entry[], leaderCommit: number): Body {
    if (prev < this.snapshot[0]) return { type: "Appended", match: this.snapshot[0] }
    if (this.termAt(prev) !== prevTerm) return { type: "Rejected", next: this.commit + 1 }
    const fresh = entries.findIndex(([term], offset) => this.termAt(prev + 1 + offset) !== term)
    if (fresh >= 0) this.log = [...this.log.slice(0, prev + fresh - this.snapshot[0]), ...entries.slice(fresh)]
    const match = prev + entries.length
    this.commitUpTo(Math.min(leaderCommit, match))
    return { type: "Appended", match }
  }

  private install([index, term]: Position, sum: number): Body {
    const inLog = this.bug === "stale-tail" ? index <= this.lastIndex() : this.termAt(index) === term
    if (inLog) this.commitUpTo(index)
    else if (index > this.commit) {
      this.snapshot = [index, term]
      this.log = []
      this.commit = index
      this.sum = this.snapshotSum = sum
    }
    return { type: "Appended", match: index }
  }

  // The log

  private commitUpTo(index: number): void {
    while (this.commit < Math.min(index, this.lastIndex())) {
      const [, value] = this.log[this.commit - this.snapshot[0]]!
      this.sum += value
      this.host.apply(++this.commit, value)
      if (this.waiting.delete(value)) this.host.acknowledge(value)
    }
  }

  private lastIndex(): number {
    return this.snapshot[0] + this.log.length
  }

  private termAt(index: number): number | undefined {
    return index === this.snapshot[0] ? this.snapshot[1] : this.log[index - this.snapshot[0] - 1]?.[0]
  }

  private position(index: number): Position {
    return [index, this.termAt(index)!]
  }

  private entriesAfter(index: number): Entry[] {
    return this.log.slice(index - this.snapshot[0])
  }

  private isMajority(count: number): boolean {
    return 2 * count > this.peers.length + 1
  }

  private send(to: number, body: Body): void {
    this.host.send(to, { ...body, from: this.id, term: this.term })
  }
}
