/** What a verdict does not cover: fields that are missing or ignored, servers and terms without lines. */
import { amount } from "../pages/text.ts"
import { isField, otherName } from "./fieldNames.ts"
import type { Field } from "./fieldNames.ts"
import { BadFile } from "./LineFile.ts"
import type { Observation } from "./Observation.ts"
import type { RuleText } from "./ruleTexts.ts"
import type { Survey } from "./FirstPass.ts"

const mostNames = 10

const listed = (names: ReadonlyArray<string>): string =>
  names.slice(0, mostNames).join(", ") + (names.length > mostNames ? ` and ${names.length - mostNames} more` : "")

/** `hasLeader`: some term has a leader, so there was something to judge. `unjudged`: lines after a rejection. */
export const notesOf = (run: Survey, hasLeader: boolean, unjudged: number): ReadonlyArray<string> => {
  const { fields, first, has, noVotes, setting: { bootstrap, silent }, torn } = run
  const ignored = [...fields].filter((name) => !isField(name))
  const late = [...first.values()]
    .filter(({ leader, term }) => term > 0 || leader)
    .map(({ node, term }) => `${node} (term ${term})`)
  const [bootstrapped] = bootstrap.at(-1) ?? [0]
  const appliedIsCommit = has.applied && !fields.has("commit")
  const notes: ReadonlyArray<readonly [applies: boolean, note: string]> = [
    [unjudged > 0, `not judged after the rejection: ${amount(unjudged, "line")}`],
    [silent.size > 0, `no lines of ${listed([...silent])}: what they did is taken for granted`],
    [late.length > 0, `not judged: what happened before the first line of ${listed(late)}`],
    [bootstrapped > 0, `not judged: the log up to entry ${bootstrapped}, which is taken as bootstrap entries`],
    [noVotes.size > 0, `a vote for ${listed([...noVotes])} is read as no vote: no server has that name`],
    [ignored.length > 0, `ignored fields: ${listed(ignored)}`],
    [hasLeader && !has.leader, "no line has a leader: who led is known by entries alone"],
    [hasLeader && appliedIsCommit, "no line has a commit: applied is judged in its place"],
    [
      hasLeader && !has.commit && !appliedIsCommit,
      "no line has a commit: whether entries were rightly committed isn't known"
    ],
    [hasLeader && !has.entries, "no line has entries: a follower's log may differ below its last entry"],
    [hasLeader && !has.applied, "no line has applied: whether only committed entries were applied isn't known"]
  ]
  return [
    ...torn.map((place) => `${place} is torn, and left out`),
    ...notes.filter(([applies]) => applies).map(([, note]) => note)
  ]
}

/** By rule: the fields without which a correct Raft seems to break it. */
const reliesOn: Partial<Record<RuleText, ReadonlyArray<Field>>> = {
  "Fig2.C2": ["vote", "members"],
  "Fig2.AE4": ["vote", "leader"],
  "Fig2.AE3": ["restart"],
  "Fig2.L4": ["members"],
  log: ["saved"],
  commitIndex: ["restart"],
  lastApplied: ["restart"]
}

/** Throws a `BadFile` if the line may break the rule only because a field is missing or has another name. */
export const checkFieldNames = ({ fields }: Survey, rule: RuleText, { file, line }: Observation): void => {
  for (const field of reliesOn[rule] ?? []) {
    if (fields.has(field)) continue
    const other = otherName(field, fields)
    const place = `${file}:${line}: no line has "${field}"`
    if (other !== undefined) throw new BadFile(`${place}, and "${other}" is ignored: write it as "${field}"`)
    if (field === "vote" && rule === "Fig2.C2") throw new BadFile(`${place}, so this election can't be judged`)
  }
}
