/** The output of `lockstep conform`, as text and as a picture. */
import { basename } from "node:path"
import { nameOf } from "../linearizability/files/blocks.ts"
import { emptyPicture } from "../pages/emptyPicture.ts"
import type { Picture, StoryStep } from "../pages/Picture.ts"
import { amount, printable } from "../pages/text.ts"
import type { Verdict, Wrong } from "./judge.ts"
import { lessonLine, lessons } from "./lessons.ts"
import type { Observation } from "./Observation.ts"
import { citedTexts, ruleTexts } from "./ruleTexts.ts"

const place = ({ file, line }: Observation): string => `${file}:${line}`

/** `leads in term 5, log up to entry 13 of term 3, commitIndex 4`. */
const stateWords = (
  { applied = 0, commit, last: [index, term], leader, node, restart, term: current, vote }: Observation
): string =>
  [
    `${restart ? "restarts, " : ""}${leader ? "leads" : vote === node ? "campaigned" : "follows"} in term ${current}`,
    ...vote === undefined || vote === node ? [] : [`voted for ${vote}`],
    index === 0 ? "empty log" : `log up to entry ${index} of term ${term}`,
    ...commit === 0 ? [] : [`commitIndex ${commit}`],
    ...applied === 0 ? [] : [`lastApplied ${applied}`]
  ].join(", ")

/** `s1.ndjson:29: s1 leads in term 4, and …` */
const wrongWords = ({ look, why }: Wrong): string => `${place(look)}: ${look.node} ${why}`

const ruleText = ({ cites, rule }: Wrong): string => cites === undefined ? ruleTexts[rule] : citedTexts[cites]

const lessonOf = ({ cites, rule }: Wrong): string => lessons[cites ?? rule]

const counts = ({ committed, lines, servers, terms }: Verdict): string =>
  `${amount(servers.length, "server")}, ${amount(lines, "line")}, ${amount(terms, "term")} with a leader, ${
    amount(committed, "entry")
  } committed`

/** What all these files are called. */
export const nameOfAll = (files: ReadonlyArray<string>): string =>
  files.length === 1 ? nameOf(files[0]!) : amount(files.length, "file")

export const verdictText = (files: ReadonlyArray<string>, verdict: Verdict): string => {
  const { broken, notes, others, status } = verdict
  const name = nameOfAll(files)
  const more = [
    ...status === "accepted"
      ? ["what was logged can be a Raft's; that doesn't say that the implementation is right"]
      : [],
    ...notes
  ].map((note) => `          ${note}`)
  if (broken === undefined) {
    const words = status === "accepted" ? "accepted " : "undecided"
    const why = status === "accepted" ? counts(verdict) : "nobody has come to lead: there is nothing to judge"
    return [`${words} ${name}: ${why}`, ...more].map(printable).join("\n")
  }
  const { against } = broken
  return [
    `REJECTED  ${wrongWords(broken)}`,
    ...against === undefined ? [] : [`          against ${place(against)}: ${against.node} ${stateWords(against)}`],
    `          ${ruleText(broken)}`,
    ...others.map((other) => `          or the mistake is ${wrongWords(other)}`),
    ...more,
    `          ${lessonLine(lessonOf(broken))}`
  ].map(printable).join("\n")
}

const lookData = (look: Observation | undefined) =>
  look === undefined ? undefined : { file: look.file, line: look.line, node: look.node, state: stateWords(look) }

const wrongData = (wrong: Wrong) => ({
  ...lookData(wrong.look),
  rule: wrong.rule,
  text: ruleText(wrong),
  why: wrong.why,
  against: lookData(wrong.against)
})

/** What `--json` has. */
export const verdictData = ({ broken, committed, lines, notes, others, servers, status, terms }: Verdict) => ({
  status,
  servers,
  lines,
  terms,
  committed,
  notes,
  ...broken === undefined ? {} : { broken: wrongData(broken) },
  ...others.length === 0 ? {} : { others: others.map(wrongData) }
})

const changes = (before: Observation | undefined, after: Observation): string => {
  if (before === undefined) return ""
  const parts = (look: Observation) => stateWords(look).split(", ")
  const known = parts(before)
  return parts(after).filter((part) => !known.includes(part)).join(", ")
}

const roleOf = ({ leader, node, vote }: Observation): string =>
  leader ? "leader" : vote === node ? "candidate" : "follower"

/** The lines around the one that can't be, as steps on the lanes of their servers; the line against it is marked. */
export const verdictPicture = (title: string, { broken, recent, servers }: Verdict): Picture => {
  const looks = recent.filter((look) => look !== broken?.look && look !== broken?.against)
  if (broken?.against !== undefined) {
    const at = recent.indexOf(broken.against)
    looks.splice(at < 0 ? 0 : at, 0, broken.against)
  }
  if (broken !== undefined) looks.push(broken.look)
  const states = new Map<string, Observation>()
  const isOneFile = new Set(looks.map(({ file }) => file)).size <= 1
  const steps = looks.map((look): StoryStep => {
    const before = states.get(look.node)
    states.set(look.node, look)
    return {
      server: servers.indexOf(look.node),
      label: isOneFile ? `line ${look.line}` : `${basename(look.file)}:${look.line}`,
      changes: changes(before, look),
      state: stateWords(look),
      role: roleOf(look)
    }
  })
  const reason = broken === undefined
    ? "The last lines of the state logs."
    : `${wrongWords(broken)}. ${ruleText(broken)}`
  return {
    ...emptyPicture(title),
    sheets: [{
      kind: "story",
      name: title,
      reason,
      isAboutLast: broken !== undefined,
      ...broken?.against === undefined ? {} : { against: looks.indexOf(broken.against) },
      servers: servers.map((name) => ({ name, state: "", role: "follower" })),
      steps
    }]
  }
}
