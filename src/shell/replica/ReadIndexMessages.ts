/**
 * The ReadIndex messages between servers (diss. 6.4). A leader asks its peers to confirm its leadership. Any other
 * server asks the leader for the commit index as of the start of the read, and may reply once it has applied that
 * index. These messages are not Raft steps, so they wait neither for the disk nor for the event loop.
 */
import type { Index, Server, ServerId, Term } from "../../raft/Server.ts"
import { Vouches } from "../../raft/Vouch.ts"
import type { Letter, Mail } from "../Transport.ts"
import type { ReadIndexRequest, Reads } from "./Reads.ts"

export interface ReadIndexOptions {
  readonly mail: Mail["Service"]
  /** Identifies this incarnation of the server. A reply to a request of an earlier one would be stale. */
  readonly life: string
  /** The server's in-memory state. */
  readonly server: () => Server
  readonly reads: Pick<Reads<never>, "ticket" | "told" | "vouched">
  /** Advances pending reads at once, after an awaited reply. */
  readonly proceed: () => void
  /** Calls back with the applied index once this server's leadership is confirmed, or else with `undefined`. */
  readonly index: (callback: (index: Index | undefined) => void) => void
  /** Tells `j` that this index is committed, because its reads wait until it has applied the index. */
  readonly announce: (j: ServerId, committed: Index) => void
}

/**
 * A request to confirm the leader of this term and round, or its reply, which repeats both. The text is JSON, but a
 * template and a regular expression are faster.
 */
const confirmationText = (kind: "vouch" | "vouched", term: Term, round: number): string =>
  `{"${kind}":[${term},${round}]}`
const confirmationPattern = /^\{"vouch(ed)?":\[(\d{1,16}),(\d{1,16})\]\}$/

/** The fields of a request for the read index, and of its reply. */
interface IndexMessage {
  /** The id of the request: an incarnation and a round. */
  readonly question?: string
  /** The term whose leader the request confirms. Older versions omit it, and confirm no leader. */
  readonly term?: Term
  readonly answers?: string
  readonly index?: Index
}

const parseIndexMessage = (text: string): IndexMessage => {
  try {
    const parsed = JSON.parse(text) as unknown
    return typeof parsed === "object" && parsed !== null ? parsed : {}
  } catch {
    return {}
  }
}

/** Sends the ReadIndex requests of this incarnation of the server. */
export const readIndexSender = (
  { post, ask = post }: Mail["Service"],
  incarnation: string,
  requests: ReadonlyArray<ReadIndexRequest>
): void => {
  for (const { asks, round, term, to } of requests) {
    ask(
      to,
      asks === "vouch"
        ? confirmationText("vouch", term, round)
        : JSON.stringify({ question: `${incarnation} ${round}`, term } satisfies IndexMessage)
    )
  }
}

/** Replies to the peers' ReadIndex requests, and receives their replies. */
export const serveReadIndex =
  ({ announce, index: ownIndex, life: incarnation, mail, proceed, reads, server }: ReadIndexOptions) =>
  (message: Letter): void => {
    const { source, text, reply = (response) => mail.post(source, response) } = message
    if (!text.startsWith("{")) return
    const match = confirmationPattern.exec(text)
    if (match !== null) {
      const [isReply, term, round] = [match[1] !== undefined, Number(match[2]), Number(match[3])]
      if (!isReply && Vouches(server(), term)) reply(confirmationText("vouched", term, round))
      if (isReply && reads.vouched(source, term, round)) proceed()
      return
    }
    const { answers, index, question, term } = parseIndexMessage(text)
    if (typeof question === "string") {
      const respond = (committed: Index | undefined) => {
        if (committed === undefined) return
        reply(JSON.stringify({ answers: question, index: committed } satisfies IndexMessage))
        announce(source, committed)
      }
      const known = term === undefined ? undefined : reads.ticket(source, term)
      if (known === undefined) ownIndex(respond)
      else respond(known)
    } else if (typeof answers === "string" && answers.startsWith(`${incarnation} `) && Number.isSafeInteger(index)) {
      if (reads.told(Number(answers.slice(incarnation.length + 1)), index!)) proceed()
    }
  }
