/** Common mistakes of students, as changes to the methods of the TypeScript example. */
import type { Adapter } from "../../../../../entries/drive.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"
import { type Entry, type Position, Raft } from "../../../../../examples/adapters/typescript/raft.ts"

/** The methods that a mistake may replace, private ones too. */
interface Methods extends Pick<Raft, "compact" | "receive" | "saved"> {
  append(prev: Position, entries: Array<Entry>, commit: number): { type: string }
  install(snapshot: Position, sum: number): unknown
  grantVote(candidate: number, last: Position): boolean
}

type Server = Pick<Raft, keyof Raft>

const prototype = Raft.prototype as unknown as Methods
const { append, compact, grantVote, install, receive, saved } = prototype

const example = (methods: Partial<Methods> & ThisType<Server>): Adapter => {
  const adapter: Adapter = createAdapter()
  return {
    ...adapter,
    ask: (request) => {
      Object.assign(prototype, methods)
      try {
        return adapter.ask(request)
      } finally {
        Object.assign(prototype, { append, compact, grantVote, install, receive, saved })
      }
    }
  }
}

const obeyingAny = (type: string): Adapter =>
  example({
    receive(message) {
      const isStale = message.type === type && message.term < this.term && this.role === "follower"
      receive.call(this, isStale ? { ...message, term: this.term } : message)
    }
  })

export const mistakes = {
  "an unsaved vote": createAdapter("unsaved-vote"),
  "a commit of an earlier term": createAdapter("figure-8"),
  "a reply of an earlier term": createAdapter("old-reply"),
  "a snapshot that is compared by its index alone": createAdapter("stale-tail"),
  "entries from a deposed leader": obeyingAny("AppendEntries"),
  "two votes in a term": example({
    grantVote(candidate, last) {
      if (this.role === "follower") this.vote = null
      return grantVote.call(this, candidate, last)
    }
  }),
  "a vote for any log": example({
    grantVote(candidate) {
      return grantVote.call(this, candidate, [Infinity, Infinity])
    }
  }),
  "a truncation at every request": example({
    append(prev, entries, commit) {
      const reply = append.call(this, prev, entries, commit)
      const end = Math.max(this.commit, prev[0] + entries.length)
      if (reply.type === "Appended") this.log = this.log.slice(0, end - this.snapshot[0])
      return reply
    }
  }),
  "no truncation at a conflict": example({
    append(prev, entries, commit) {
      const { log } = this
      const reply = append.call(this, prev, entries, commit)
      this.log = [...this.log, ...log.slice(this.log.length)]
      return reply
    }
  }),
  "a conflicting tail after a snapshot": example({
    install(snapshot, sum) {
      const [before, tail] = [this.snapshot, this.log.slice(snapshot[0] - this.snapshot[0])]
      const reply = install.call(this, snapshot, sum)
      if (this.snapshot !== before) this.log = tail
      return reply
    }
  }),
  "a snapshot that always empties the log": example({
    install(snapshot, sum) {
      if (snapshot[0] >= this.commit) this.log = this.log.slice(0, snapshot[0] - this.snapshot[0])
      return install.call(this, snapshot, sum)
    }
  }),
  "a snapshot that replaces a newer one": example({
    install(snapshot, sum) {
      if (snapshot[0] < this.snapshot[0]) this.commit = 0
      return install.call(this, snapshot, sum)
    }
  }),
  "a snapshot that the state machine never gets": example({
    install(snapshot) {
      return install.call(this, snapshot, this.sum)
    }
  }),
  "a snapshot with the current term": example({
    compact() {
      compact.call(this)
      if (this.commit > 0) this.snapshot = [this.commit, this.term]
    }
  }),
  "a compaction of one entry too many": example({
    compact() {
      const [before] = this.snapshot
      compact.call(this)
      if (this.commit > before) this.log = this.log.slice(1)
    }
  }),
  "an unsaved snapshot": example({
    saved() {
      return { ...saved.call(this), snapshot: [0, 0], snapshotSum: 0 }
    }
  }),
  "a refused snapshot": example({ install: () => ({ type: "Rejected", next: 1 }) })
}
