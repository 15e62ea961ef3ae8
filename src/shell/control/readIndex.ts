/** The decoder of the ReadIndex messages (`replica/ReadIndexMessages.ts`). Reads wait for it, so it uses no Schema. */
import type { Index, Term } from "../../raft/Server.ts"

export type ReadIndexMessage =
  /** A request to confirm the leader of this term and round, or its reply, which repeats both. */
  | { readonly type: "vouch" | "vouched"; readonly term: Term; readonly round: number }
  /**
   * A request for the read index. `question` is its id: an incarnation and a round. `term` is the term whose leader the
   * request confirms.
   */
  | { readonly type: "question"; readonly question: string; readonly term: Term }
  | { readonly type: "answer"; readonly answers: string; readonly index: Index }

/** The text is JSON, but a regular expression is faster. */
const confirmationPattern = /^\{"vouch(ed)?":\[(\d{1,16}),(\d{1,16})\]\}$/

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value)

export const decodeReadIndex = (text: string): ReadIndexMessage | undefined => {
  const match = confirmationPattern.exec(text)
  if (match !== null)
    return { type: match[1] === undefined ? "vouch" : "vouched", term: Number(match[2]), round: Number(match[3]) }
  const { answers, index, question, term } = JSON.parse(text) as Readonly<Record<string, unknown>>
  if (typeof question === "string" && isInteger(term))
    return { type: "question", question, term }
  return typeof answers === "string" && isInteger(index) ? { type: "answer", answers, index } : undefined
}
