/**
 * The version change of a user's state machine. Twin of spec/Versions.tla, which explains the fields. The world holds
 * numbers; each step turns them into programs, calls a served rule, and reads the numbers back.
 */
import * as Rules from "../../../src/replica/machine/Versions.ts"
import type { Program, Survey } from "../../../src/replica/machine/Versions.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"

type ByServer = Readonly<Record<string, number>>

interface Letter {
  readonly source: string
  readonly round: number
  readonly program: number
}

export interface VersionsWorld {
  readonly runs: ByServer
  readonly members: ReadonlyArray<string>
  readonly leader: string
  readonly known: number
  readonly survey: { readonly round: number; readonly reports: ByServer }
  readonly rounds: number
  readonly letters: ReadonlyArray<Letter>
  readonly begins: ReadonlyArray<number>
  readonly upgrades: ReadonlyArray<number>
  readonly group: number
  readonly needed: number
  readonly ran: ByServer
  readonly earned: number
}

type World = VersionsWorld

const programOf = (version: number): Program => ({ version, commands: `up to ${version}` })

export const groupOf = (version: number): Program | undefined => version === 0 ? undefined : programOf(version)

const surveyOf = ({ survey: { reports, round } }: World): Survey<number> => ({
  round,
  reports: Object.fromEntries(Object.entries(reports).filter(([, n]) => n > 0).map(([s, n]) => [s, programOf(n)]))
})

const withSurvey = (w: World, { reports, round }: Survey<number>): World => ({
  ...w,
  survey: { round, reports: Object.fromEntries(Object.keys(w.runs).map((s) => [s, reports[s]?.version ?? 0])) }
})

/** A set is an array in the order of its elements' texts. */
const adding = <A>(set: ReadonlyArray<A>, element: A): ReadonlyArray<A> =>
  [...set, element].toSorted((a, b) => canonical(a) < canonical(b) ? -1 : 1)

const Forget = (w: World): World => withSurvey({ ...w, known: 0 }, Rules.NewSurvey(0))

export const InitWorld = (servers: ReadonlyArray<string>, founders: ReadonlyArray<string>): World => {
  const runs = Object.fromEntries(servers.map((s) => [s, 1]))
  const sets = { letters: [], begins: [], upgrades: [] }
  const numbers = { known: 0, rounds: 0, group: 0, needed: 0, earned: 0 }
  return Forget({
    runs,
    members: founders,
    leader: "s1",
    survey: { round: 0, reports: {} },
    ran: runs,
    ...sets,
    ...numbers
  })
}

export interface Action<By> {
  readonly name: string
  readonly spends?: "installs" | "surveys" | "elections" | "proposals"
  /** `versions`: all that exist. */
  readonly next: (w: World, by: By, versions: ReadonlyArray<number>) => ReadonlyArray<World>
}

type Next<By> = Action<By>["next"]

const InstallAction: Next<string> = (w, s, versions) =>
  versions.filter((version) => version !== w.runs[s]).map((version) => ({
    ...s === w.leader ? Forget(w) : w,
    runs: { ...w.runs, [s]: version },
    ran: { ...w.ran, [s]: Math.max(w.ran[s]!, version) }
  }))

const isFollower = (w: World, s: string): boolean => w.members.includes(s) && s !== w.leader

const JoinAction: Next<string> = (w, s) => w.members.includes(s) ? [] : [{ ...w, members: adding(w.members, s) }]

const ElectAction: Next<string> = (w, s) => isFollower(w, s) ? [Forget({ ...w, leader: s })] : []

const LearnAction: Next<string> = (w, s) =>
  s === w.leader && w.known !== w.group && Rules.CanRun(w.runs[s]!, groupOf(w.group)) ? [{ ...w, known: w.group }] : []

const SurveyAction: Next<string> = (w, s) => {
  const [own, rounds] = [programOf(w.runs[s]!), w.rounds + 1]
  if (s !== w.leader || w.known === 0 || Rules.Same(own, groupOf(w.known))) return []
  return [withSurvey({ ...w, rounds, ran: w.runs }, Rules.Record(Rules.NewSurvey(rounds), s, rounds, own))]
}

const ReportAction: Next<string> = (w, s) => {
  const letter = { source: s, round: w.survey.round, program: w.runs[s]! }
  const isNew = w.letters.every((sent) => canonical(sent) !== canonical(letter))
  return isFollower(w, s) && letter.round !== 0 && isNew ? [{ ...w, letters: adding(w.letters, letter) }] : []
}

const HearAction: Next<string> = (w, s) =>
  w.letters.filter(({ source }) => source === s)
    .map(({ program, round }) => withSurvey(w, Rules.Record(surveyOf(w), s, round, programOf(program))))
    .filter(({ survey }) => canonical(survey) !== canonical(w.survey))

const ProposeBeginAction: Next<string> = (w, s) =>
  s === w.leader && w.known === 0 && !w.begins.includes(w.runs[s]!)
    ? [{ ...w, begins: adding(w.begins, w.runs[s]!) }]
    : []

const ProposeUpgradeAction: Next<string> = (w, s) => {
  const own = w.runs[s]!
  if (s !== w.leader || w.known === 0 || w.upgrades.includes(own)) return []
  if (!Rules.MayPropose(surveyOf(w), w.members, programOf(own), programOf(w.known))) return []
  const earned = w.members.every((member) => w.ran[member]! >= own) ? Math.max(w.earned, own) : w.earned
  return [{ ...w, upgrades: adding(w.upgrades, own), earned }]
}

const CommitBeginAction: Next<number> = (w, n) => {
  if (!w.begins.includes(n)) return []
  const group = Rules.Begin(groupOf(w.group), programOf(n)).version
  return [{ ...w, begins: w.begins.filter((other) => other !== n), group, earned: w.group === 0 ? n : w.earned }]
}

const CommitUpgradeAction: Next<number> = (w, n) => {
  if (!w.upgrades.includes(n)) return []
  const group = Rules.Adopt(groupOf(w.group), programOf(n))?.version ?? 0
  return [{ ...w, upgrades: w.upgrades.filter((other) => other !== n), group }]
}

const SubmitAction: Next<number> = (w, n) =>
  n > w.needed && Rules.Admits(programOf(w.runs[w.leader]!), groupOf(w.known), ({ version }) => n <= version)
    ? [{ ...w, needed: n }]
    : []

/** By their names in the specification, with the budgets that they use up. */
export const serverActions: ReadonlyArray<Action<string>> = [
  { name: "InstallAction", spends: "installs", next: InstallAction },
  { name: "JoinAction", next: JoinAction },
  { name: "ElectAction", spends: "elections", next: ElectAction },
  { name: "LearnAction", next: LearnAction },
  { name: "SurveyAction", spends: "surveys", next: SurveyAction },
  { name: "ReportAction", next: ReportAction },
  { name: "HearAction", next: HearAction },
  { name: "ProposeBeginAction", spends: "proposals", next: ProposeBeginAction },
  { name: "ProposeUpgradeAction", spends: "proposals", next: ProposeUpgradeAction }
]

export const versionActions: ReadonlyArray<Action<number>> = [
  { name: "CommitBeginAction", next: CommitBeginAction },
  { name: "CommitUpgradeAction", next: CommitUpgradeAction },
  { name: "SubmitAction", next: SubmitAction }
]

// What must hold, and what a model must reach.

type Property = Predicate<World, never, null>

const state = (name: string, holds: (w: World) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

const step = (name: string, action: string, holds: (s: LocalStep<World, never>) => boolean): Property => ({
  name,
  reads: "step",
  holds: (s) => s.label.startsWith(action) && holds(s)
})

const stops = (w: World, s: string): boolean => !Rules.CanRun(w.runs[s]!, groupOf(w.group))

export const properties: ReadonlyArray<Property> = [
  state(
    "CommandsAreDecodable",
    ({ group, needed }) =>
      Array.from({ length: needed }, (_, n) => n + 1).every((n) => !Rules.CanRun(n, groupOf(group)) || needed <= n)
  ),
  state("NoEarlyUpgrade", (w) => w.group <= w.earned)
]

const isUpgrade = ({ after, before }: LocalStep<World, never>): boolean => after.group > before.group

export const sometimes: ReadonlyMap<string, Property> = new Map([
  step("NewCommandAfterUpgrade", "SubmitAction", ({ after }) => after.needed > 1 && after.rounds > 0),
  step("UpgradedUnderAnotherLeader", "CommitUpgradeAction", (s) => isUpgrade(s) && s.after.leader !== "s1"),
  step(
    "RolledBackTooLate",
    "CommitUpgradeAction",
    ({ after }) => after.members.some((s) => stops(after, s) && after.ran[s]! >= after.group)
  ),
  step(
    "JoinedTooLate",
    "JoinAction",
    ({ after }) => after.upgrades.length > 0 && after.members.some((s) => after.ran[s]! < after.upgrades[0]!)
  ),
  state(
    "StaleReportInFlight",
    (w) => w.letters.some(({ program, round, source }) => round < w.survey.round && program > w.ran[source]!)
  ),
  step(
    "LateUpgradeIgnored",
    "CommitUpgradeAction",
    ({ after, before }) => before.upgrades.some((n) => n < before.group && !after.upgrades.includes(n))
  )
].map((predicate) => [predicate.name, predicate]))
