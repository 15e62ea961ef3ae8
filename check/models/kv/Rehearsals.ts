/** The rehearsal of a migration. Counterpart of spec/Rehearsals.tla, which explains the fields. */
import * as Rules from "../../../src/replica/machine/Rehearsals.ts"
import type { Digests, Progress } from "../../../src/replica/machine/Rehearsals.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

export interface RehearsalsWorld {
  readonly code: Readonly<Record<string, string>>
  readonly log: ReadonlyArray<number>
  readonly applied: Readonly<Record<string, number>>
  readonly asked: number
  readonly digests: Readonly<Record<string, ReadonlyArray<number>>>
  readonly upgraded: boolean
}

type World = RehearsalsWorld

const Codes = ["right", "fragile", "other", "random"]

const serversOf = (w: World): ReadonlyArray<string> => Object.keys(w.code)

const byServer = <A>(servers: ReadonlyArray<string>, value: A): Record<string, A> =>
  Object.fromEntries(servers.map((s) => [s, value]))

export const Throws = (w: World, s: string, state: number): boolean => w.code[s] === "fragile" && state > 1

export const Result = (w: World, s: string, state: number, run: number): number =>
  10 * state + (w.code[s] === "random" ? (s === "s1" ? 1 : 3) + run : w.code[s] === "other" ? 1 : 0)

const ProgressOf = (w: World, s: string): Progress => ({ changed: w.log[w.applied[s]! - 1]!, applied: w.applied[s]! })

const digestsOf = (w: World): Digests => Object.fromEntries(serversOf(w).map((s) => [s, w.digests[s]!.map(String)]))

export const InitWorld = (servers: ReadonlyArray<string>): World => ({
  code: byServer(servers, "fragile"),
  log: [1],
  applied: byServer(servers, 1),
  asked: 0,
  digests: byServer(servers, []),
  upgraded: false
})

export interface Action {
  readonly name: string
  readonly spends?: "entries" | "installs" | "questions"
  readonly next: (w: World, s: string) => ReadonlyArray<World>
}

type Next = Action["next"]

const InstallAction: Next = (w, s) =>
  Codes.filter((c) => c !== w.code[s])
    .map((c) => ({ ...w, code: { ...w.code, [s]: c }, digests: { ...w.digests, [s]: [] } }))

const AppendAction: Next = (w, s) =>
  s === "s1" ? [w.log.at(-1)!, w.log.length + 1].map((state) => ({ ...w, log: [...w.log, state] })) : []

const ApplyAction: Next = (w, s) =>
  w.applied[s]! < w.log.length ? [{ ...w, applied: { ...w.applied, [s]: w.applied[s]! + 1 } }] : []

const AskAction: Next = (w, s) =>
  s === "s1" && w.asked < w.log.length ? [{ ...w, asked: w.log.length, digests: byServer(serversOf(w), []) }] : []

const RehearseAction: Next = (w, s) => {
  const progress = ProgressOf(w, s)
  if (w.asked === 0 || w.digests[s]!.length > 0) return []
  if (!Rules.HasStateAt(progress, w.asked) || Throws(w, s, progress.changed)) return []
  const own = Array.from({ length: Rules.RunsOf(serversOf(w)) }, (_, n) => Result(w, s, progress.changed, n + 1))
  return [{ ...w, digests: { ...w.digests, [s]: own } }]
}

const UpgradeAction: Next = (w, s) =>
  s === "s1" && Rules.MayMigrate(digestsOf(w), serversOf(w), w.asked, ProgressOf(w, s), w.log.length)
    ? [{ ...w, upgraded: true }]
    : []

const beforeUpgrade = (action: Action): Action => ({ ...action, next: (w, s) => w.upgraded ? [] : action.next(w, s) })

/** By their names in the specification, with the budgets that they use up. */
export const actions: ReadonlyArray<Action> = ([
  { name: "InstallAction", spends: "installs", next: InstallAction },
  { name: "AppendAction", spends: "entries", next: AppendAction },
  { name: "ApplyAction", next: ApplyAction },
  { name: "AskAction", spends: "questions", next: AskAction },
  { name: "RehearseAction", next: RehearseAction },
  { name: "UpgradeAction", next: UpgradeAction }
] satisfies ReadonlyArray<Action>).map(beforeUpgrade)

// What must hold, and what a model must reach.

type Property = Predicate<World, never, null>

const always = (name: string, holds: (w: World, last: number) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!, w!.log.at(-1)!)
})

export const properties: ReadonlyArray<Property> = [
  always("MigrateSucceeds", (w, last) => !w.upgraded || serversOf(w).every((s) => !Throws(w, s, last))),
  always(
    "MigratedStatesAgree",
    (w, last) =>
      !w.upgraded || new Set(serversOf(w).flatMap((s) => [1, 2].map((n) => Result(w, s, last, n)))).size === 1
  )
]

export const sometimes: ReadonlyMap<string, Property> = new Map([
  always("UpgradedAfterCorrection", (w, last) => w.upgraded && last > 1),
  always("UpgradedPastHarmlessEntry", (w) => w.upgraded && w.asked < w.log.length),
  always("RecordAfterRehearsal", (w, last) => Rules.Agree(digestsOf(w), serversOf(w)) && Throws(w, "s1", last)),
  always("DigestsDiffer", (w) => new Set(Object.values(w.digests).flat()).size > 1),
  always(
    "OnlyLeaderCorrected",
    (w, last) => w.asked >= last && w.digests["s1"]!.length > 0 && serversOf(w).some((s) => Throws(w, s, last))
  )
].map((predicate) => [predicate.name, predicate]))
