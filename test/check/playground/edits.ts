/** Ordinary edits of the rules, for the tests of the playground's model checker. */
import { mutate } from "../../../check/zoo/mutants/Mutant.ts"
import type { Edit } from "../../../check/zoo/mutants/Mutant.ts"
import type { Data, Texts } from "../../../check/playground/Data.ts"

export const edit = (file: string, from: string, to: string): Edit => ({ file, from, to })

export const voteIf = (condition: string): Edit =>
  edit("src/raft/Election.ts", "voteGranted = termOk && voteFree && UpToDate(s, m)", `voteGranted = ${condition}`)

export const neverVote = voteIf("false")
export const reordered = voteIf("voteFree && UpToDate(s, m) && termOk")
export const strictlyLonger = edit("src/raft/Election.ts", "m.lastLogIndex >= lastIndex", "m.lastLogIndex > lastIndex")
export const oneCampaign = edit(
  "src/raft/Election.ts",
  `if (s.role === "leader" || !El`,
  `if (s.role !== "follower" || !El`
)

/** Lines of src/raft/Election.ts that tests replace in the page's editor. */
export const voteLines = { free: /const voteFree = .*/, granted: /const voteGranted = termOk.*/ } as const

/** The page's `edits` for this replacement. */
export const editsOf = ({ texts }: Data, ...edits: ReadonlyArray<Edit>): Texts =>
  Object.fromEntries(mutate("edit", edits, (file) => texts[file]!))
