/** The TypeScript example with deadlocks, and with behaviour that is unusual but correct. */
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Traits } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { type Message, Raft } from "../../../../../examples/adapters/typescript/raft.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

/** A server, with the private members that the variants need. */
interface Server extends Pick<Raft, "commit" | "log" | "role" | "snapshot" | "term" | "tick" | "propose" | "receive"> {
  id: number
  timerMs: number
  compact(): void
  campaign(): void
  resetElectionTimer(): void
}

type Methods = Pick<Server, "tick" | "propose" | "receive" | "campaign" | "resetElectionTimer">

const prototype = Raft.prototype as unknown as Methods
const { tick, propose, receive, campaign, resetElectionTimer } = prototype
export const original: Methods = { tick, propose, receive, campaign, resetElectionTimer }

export type Variant = Partial<Methods> & ThisType<Server>

/** The methods are replaced only during a request. */
export const exampleAs = (variant: Variant, traits: Partial<Traits> = {}, example?: Adapter): Adapter => {
  example ??= exampleWith({ traits })
  return {
    ...example,
    ask: (request) => {
      Object.assign(prototype, variant)
      try {
        return example.ask(request)
      } finally {
        Object.assign(prototype, original)
      }
    }
  }
}

/** A server drops requests for votes of earlier terms, so a candidate with the better log never catches up. */
export const unansweredCandidate: Variant = {
  receive(message: Message) {
    const [index, term] = [this.snapshot[0] + this.log.length, this.log.at(-1)?.[0] ?? this.snapshot[1]]
    if (message.type === "RequestVote") {
      const isWorse = message.last[1] < term || message.last[1] === term && message.last[0] < index
      if (isWorse || message.term < this.term) return
    }
    original.receive.call(this, message)
  },
  // As with pre-votes, a candidate stays in its term.
  campaign() {
    if (this.role === "candidate") this.term--
    original.campaign.call(this)
  }
}

/** A follower drops a snapshot that ends within its log, so its leader sends that snapshot for ever. */
export const refusedSnapshot: Variant = {
  receive(message: Message) {
    const isWithin = message.type === "InstallSnapshot" && message.snapshot[0] > this.commit
      && message.snapshot[0] < this.snapshot[0] + this.log.length
    if (isWithin) this.resetElectionTimer()
    else original.receive.call(this, message)
  }
}
