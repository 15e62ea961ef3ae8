/**
 * The ReadIndex messages between servers (diss. 6.4). A leader asks its peers to confirm its leadership. Any other
 * server asks the leader for the commit index as of the start of the read, and may reply once it has applied that
 * index. These messages are not Raft steps, so they wait neither for the disk nor for the event loop.
 */
import type { Index, Server, ServerId, Term } from "../../raft/Server.ts"
import { Vouches } from "../../raft/Vouch.ts"
import type { Letter, Mail } from "../Transport.ts"
import type { Question, Reads } from "./Reads.ts"

export interface ReadIndexOptions {
  readonly mail: Mail["Service"]
  /** Tells the questions of this life from all others: an answer to an earlier one would be too old. */
  readonly life: string
  /** As it is in memory. */
  readonly server: () => Server
  readonly reads: Pick<Reads<never>, "ticket" | "told" | "vouched">
  /** Lets reads go on at once: an answer was waited for. */
  readonly proceed: () => void
  /** Tells how much is applied here, if this server leads, once that is confirmed. */
  readonly index: (tell: (index: Index | undefined) => void) => void
  /** Reads of `j` wait until it has applied so much: it has to hear that this is committed. */
  readonly announce: (j: ServerId, committed: Index) => void
}

/** Does the receiver vouch for who leads this term, in this round? The answer repeats them. It is JSON, too, but read and written sooner so. */
const ofRound = (word: "vouch" | "vouched", term: Term, round: number): string => `{"${word}":[${term},${round}]}`
const aboutRound = /^\{"vouch(ed)?":\[(\d{1,16}),(\d{1,16})\]\}$/

/** All else that is said. */
interface Words {
  /** Of a life, and a round of it. */
  readonly question?: string
  /** For whose leader the question vouches; absent, from older programs: for nobody's. */
  readonly term?: Term
  readonly answers?: string
  readonly index?: Index
}

const wordsIn = (text: string): Words => {
  try {
    const words = JSON.parse(text) as unknown
    return typeof words === "object" && words !== null ? words : {}
  } catch {
    return {}
  }
}

/** Sends the ReadIndex requests of this incarnation of the server. */
export const readIndexSender = ({ post, ask = post }: Mail["Service"], life: string, questions: ReadonlyArray<Question>): void => {
  for (const { asks, round, term, to } of questions) {
    ask(to, asks === "vouch" ? ofRound("vouch", term, round) : JSON.stringify({ question: `${life} ${round}`, term } satisfies Words))
  }
}

/** Replies to the peers' ReadIndex requests, and receives their replies. */
export const serveReadIndex = ({ announce, index: ownIndex, life, mail, proceed, reads, server }: ReadIndexOptions) => (letter: Letter): void => {
  const { source, text, reply = (answer) => mail.post(source, answer) } = letter
  const found = aboutRound.exec(text)
  if (found !== null) {
    const [isAnswer, term, round] = [found[1] !== undefined, Number(found[2]), Number(found[3])]
    if (!isAnswer && Vouches(server(), term)) reply(ofRound("vouched", term, round))
    if (isAnswer && reads.vouched(source, term, round)) proceed()
    return
  }
  const { answers, index, question, term } = wordsIn(text)
  if (typeof question === "string") {
    const answer = (committed: Index | undefined) => {
      if (committed === undefined) return
      reply(JSON.stringify({ answers: question, index: committed } satisfies Words))
      announce(source, committed)
    }
    const known = term === undefined ? undefined : reads.ticket(source, term)
    if (known === undefined) ownIndex(answer)
    else answer(known)
  } else if (typeof answers === "string" && answers.startsWith(`${life} `) && Number.isSafeInteger(index)) {
    if (reads.told(Number(answers.slice(life.length + 1)), index!)) proceed()
  }
}
