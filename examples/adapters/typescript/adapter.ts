// The adapter holds all servers and their messages, and performs one request of `lockstep drive` at a time.
// To drive your own Raft, change `start`, the calls in `perform`, `stateOf` and `describe`.
import { type Bug, ELECTION_TIMEOUT_MS, type Entry, HEARTBEAT_MS, type Host, type Message, Raft } from "./raft.ts"

type Step =
  | { op: "start" | "compact"; server: number }
  | { op: "tick"; server: number; ms: number }
  | { op: "deliver"; server: number; id: number; keep?: boolean }
  | { op: "lose"; server: number; id: number }
  | { op: "cut"; server: number; peer: number }
  | { op: "propose"; server: number; value: number }
  | { op: "read"; server: number; read: number }
  | { op: "transfer"; server: number; to: number }
export type Request = Step | { op: "reset"; servers: number; seed: number }

interface State {
  term: number
  vote: number | null
  leader: boolean
  commit: number
  snapshot: [index: number, term: number]
  log: Entry[]
  machine: [index: number, sum: number]
}

interface Effects {
  sent: { id: number; to: number; text: string }[]
  applied: [index: number, value: number | null][]
  acked: number[]
  reads: [read: number, index: number][]
}

const TRAITS = {
  electionTimeoutMs: ELECTION_TIMEOUT_MS.max,
  heartbeatMs: HEARTBEAT_MS,
  transport: "datagrams",
  restart: true,
  compact: true,
  reads: "quorum",
  followerReads: true,
  transfer: true
} as const

export type Reply = { traits: typeof TRAITS } | ({ state: State } & Effects) | { error: string }

/** Returns an adapter, which `drive` of `lockstep/drive` also accepts without a process. */
export function createAdapter(bug?: Bug): { ask(request: Request): Reply; close(): void } {
  let cluster = new Cluster(0, 0, bug)
  return {
    ask(request: Request): Reply {
      if (request.op !== "reset") return cluster.step(request)
      cluster = new Cluster(request.servers, request.seed, bug)
      return { traits: TRAITS }
    },
    close(): void {}
  }
}

/** The servers and messages of one run. */
class Cluster {
  private readonly ids: number[]
  private readonly bug: Bug | undefined
  private readonly servers = new Map<number, Raft>()
  private readonly inFlight = new Map<number, string>()
  private messageCount = 0
  private effects: Effects = { sent: [], applied: [], acked: [], reads: [] }
  private seed: number

  private readonly host: Host = {
    send: (to, message) => {
      // A message in flight is a copy, so that later changes to the sender's log do not alter it.
      this.inFlight.set(++this.messageCount, JSON.stringify(message))
      this.effects.sent.push({ id: this.messageCount, to, text: describe(message) })
    },
    apply: (index, value) => this.effects.applied.push([index, value]),
    acknowledge: (value) => this.effects.acked.push(value),
    answer: (read, index) => this.effects.reads.push([read, index]),
    // A run can be replayed only if all randomness comes from the seed.
    random: () => (this.seed = (Math.imul(this.seed, 1664525) + 1013904223) >>> 0) / 2 ** 32
  }

  constructor(size: number, seed: number, bug: Bug | undefined) {
    this.ids = Array.from({ length: size }, (_, index) => index + 1)
    this.seed = seed
    this.bug = bug
  }

  step(step: Step): Reply {
    this.effects = { sent: [], applied: [], acked: [], reads: [] }
    try {
      this.perform(step)
      return { state: stateOf(this.servers.get(step.server)!), ...this.effects }
    } catch (error) {
      const place = error instanceof Error ? /\braft\.ts:\d+/.exec(error.stack ?? "") : null
      return { error: `${String(error)}${place ? ` (${place[0]})` : ""}` }
    }
  }

  private perform(step: Step): void {
    const server = this.servers.get(step.server)!
    switch (step.op) {
      case "start":
        return this.start(step.server)
      case "tick":
        return server.tick(step.ms)
      case "deliver":
        server.receive(JSON.parse(this.inFlight.get(step.id)!))
        if (!step.keep) this.inFlight.delete(step.id)
        return
      case "lose":
        return void this.inFlight.delete(step.id)
      case "propose":
        return server.propose(step.value)
      case "read":
        return server.read(step.read)
      case "transfer":
        return server.transfer(step.to)
      case "compact":
        return server.compact()
      case "cut":
        return // Datagrams have no connections.
    }
  }

  /** Builds a server from its saved state alone, so a second start is a crash and a restart. */
  private start(id: number): void {
    const saved = this.servers.get(id)?.saved() ?? { term: 0, vote: null, snapshot: [0, 0], snapshotSum: 0, log: [] }
    const peers = this.ids.filter((other) => other !== id)
    this.servers.set(id, new Raft(id, peers, saved, this.host, this.bug))
  }
}

function stateOf({ term, vote, role, commit, snapshot, log, sum }: Raft): State {
  return { term, vote, leader: role === "leader", commit, snapshot, log: [...log], machine: [commit, sum] }
}

/** The text of a message in the report of a finding. */
function describe(message: Message): string {
  const head = `${message.type} term ${message.term}`
  switch (message.type) {
    case "RequestVote":
      return `${head} last ${message.last.join("/")}`
    case "Vote":
      return `${head} ${message.granted ? "granted" : "refused"}`
    case "AppendEntries":
      return `${head} prev ${message.prev.join("/")} +${message.entries.length} commit ${message.commit}`
    case "InstallSnapshot":
      return `${head} up to ${message.snapshot.join("/")}`
    case "Appended":
      return `${head} up to ${message.match}`
    case "Rejected":
      return `${head} next ${message.next}`
    case "ReadIndex":
      return `${head} read ${message.read}`
    case "Confirm":
    case "Confirmed":
      return `${head} round ${message.round}`
    case "ReadAt":
      return `${head} read ${message.read} index ${message.index}`
    case "TimeoutNow":
      return head
  }
}
