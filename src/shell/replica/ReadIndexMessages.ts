/**
 * The ReadIndex messages between servers (diss. 6.4). A leader asks its peers to confirm its leadership. Any other
 * server asks the leader for the commit index as of the start of the read, and may reply once it has applied that
 * index. These messages are not Raft steps, so they wait neither for the disk nor for the event loop.
 */
import type { Index, Server, ServerId, Term } from "../../raft/Server.ts"
import { Vouches } from "../../raft/Vouch.ts"
import { controlMessages } from "../control/ControlMessages.ts"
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

/** The text is JSON, but a template is faster. */
const confirmationText = (kind: "vouch" | "vouched", term: Term, round: number): string =>
  `{"${kind}":[${term},${round}]}`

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
        : JSON.stringify({ question: `${incarnation} ${round}`, term })
    )
  }
}

/** Replies to the peers' ReadIndex requests, and receives their replies. */
export const serveReadIndex =
  ({ announce, index: ownIndex, life: incarnation, mail, proceed, reads, server }: ReadIndexOptions) =>
  (letter: Letter): void => {
    const { source, text, reply = (response) => mail.post(source, response) } = letter
    const message = controlMessages.readIndex.decode(text)
    switch (message?.type) {
      case undefined:
        return
      case "vouch":
        if (Vouches(server(), message.term)) reply(confirmationText("vouched", message.term, message.round))
        return
      case "vouched":
        if (reads.vouched(source, message.term, message.round)) proceed()
        return
      case "question": {
        const { question, term } = message
        const respond = (committed: Index | undefined) => {
          if (committed === undefined) return
          reply(JSON.stringify({ answers: question, index: committed }))
          announce(source, committed)
        }
        const known = reads.ticket(source, term)
        return known === undefined ? ownIndex(respond) : respond(known)
      }
      case "answer": {
        const { answers, index } = message
        if (answers.startsWith(`${incarnation} `) && reads.told(Number(answers.slice(incarnation.length + 1)), index))
          proceed()
      }
    }
  }
