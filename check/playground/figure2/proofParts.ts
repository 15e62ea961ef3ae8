/** The definitions of the proof that need a rule of Figure 2. */
import type { Rule } from "./Figure2.ts"

const abstract = "spec/proof/Abstract.tla"
const link = "spec/proof/Link.tla"

/** The file of each definition, and what it demands. */
export const proofParts = {
  MayFollow: { file: abstract, says: "A server's term never falls." },
  MayVote: { file: abstract, says: "A vote goes to a candidate that has asked for it in the voter's current term." },
  HasVoteLeft: { file: abstract, says: "A voter has voted for no other server in its current term." },
  IsUpToDate: { file: abstract, says: "The candidate's log is not behind the voter's." },
  MayWin: { file: abstract, says: "A new leader has the votes of a majority, all cast in the term that it leads." },
  MayAccept: { file: abstract, says: "A follower acknowledges only the log of the leader of its current term." },
  MayCommit: { file: abstract, says: "A leader commits only what a majority has acknowledged in its term." },
  IsOfOwnTerm: { file: abstract, says: "The entry that a leader commits by counting is of the leader's term." },
  Holds: {
    file: link,
    says: "A server's log equals the log that the proof expects. That log changes only when a leader appends to it, "
      + "or when a follower takes over a prefix of its leader's log."
  },
  CommitFits: { file: link, says: "`lastApplied` is at most `commitIndex`, which is at most the end of the log." },
  VoteIsRemembered: { file: link, says: "`votedFor` records any vote that the server has cast in its current term." },
  Means: {
    file: link,
    says: "Every message is true. An AppendEntries comes from the leader of its term, and a rejection points to no "
      + "later index than the rejected one."
  }
} as const

export type ProofPart = keyof typeof proofParts

/** The definitions that fail with the rule's bugs. */
export const proofPartsOf = ({ bugs }: Rule): ReadonlyArray<ProofPart> => [
  ...new Set(bugs.flatMap(({ breaks }) => breaks ?? []))
]

/** The text for a rule without a part of the proof. */
export const notInProof = "The proof is about safety, and safety holds even if this rule never fires."
