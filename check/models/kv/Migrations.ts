/** The migrations of a user's state machine. Twin of spec/Migrations.tla, which explains the fields. */
import * as Rules from "../../../src/replica/machine/Migrations.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

/** A set of versions, in ascending order. */
type Versions = ReadonlyArray<number>

interface State {
  readonly version: number
  readonly ran: ReadonlyArray<Versions>
}

export interface MigrationsWorld {
  readonly log: ReadonlyArray<number>
  readonly intended: State
  readonly runs: Readonly<Record<string, Versions>>
  readonly migrating: Readonly<Record<string, Versions>>
  readonly saved: Readonly<Record<string, State>>
  readonly state: Readonly<Record<string, State>>
}

type World = MigrationsWorld

const Empty: State = { version: 1, ran: [] }

const Codes = (versions: Versions): ReadonlyArray<Versions> =>
  versions.flatMap((oldest) => versions.slice(oldest - 1).map((newest) => versions.slice(oldest - 1, newest)))

export const InitWorld = (servers: ReadonlyArray<string>): World => {
  const all = <A>(value: A): Record<string, A> => Object.fromEntries(servers.map((s) => [s, value]))
  return { log: [], intended: Empty, runs: all([1]), migrating: all([]), saved: all(Empty), state: all(Empty) }
}

/** `versions`: all that exist. */
type Next<By> = (w: World, by: By, versions: Versions) => ReadonlyArray<World>

const After = (before: State, version: number, ran: Versions): State => ({ version, ran: [...before.ran, ran] })

const OldestVersionAt = (w: World, s: string, code: Versions): number =>
  w.migrating[s]!.includes(code[0]!) ? 1 : code[0] === 2 ? 0 : code[0]!

const Reads = (w: World, s: string, version: number): boolean =>
  Rules.ApplierOf(w.runs[s]!, version) !== 0 && !Rules.IsTooOld(w.runs[s]!, OldestVersionAt(w, s, w.runs[s]!), version)

const CommandAction: Next<number> = (w, n) =>
  n === w.intended.version ? [{ ...w, log: [...w.log, n], intended: After(w.intended, n, [n]) }] : []

const UpgradeAction: Next<number> = (w, n, versions) =>
  n > w.intended.version
    ? [{ ...w, log: [...w.log, n], intended: After(w.intended, n, versions.slice(w.intended.version, n)) }]
    : []

const ApplyAction: Next<string> = (w, s) => {
  const [code, before] = [w.runs[s]!, w.state[s]!]
  const [from, to] = [before.version, w.log[before.ran.length]]
  if (to === undefined || !Reads(w, s, from) || !Reads(w, s, to)) return []
  const ran = to === from ? [Rules.ApplierOf(code, from)] : Rules.MigrationsBetween(code, from, to)
  return [{ ...w, state: { ...w.state, [s]: After(before, to, ran) } }]
}

const SnapshotAction: Next<string> = (w, s) =>
  canonical(w.saved[s]) === canonical(w.state[s]) ? [] : [{ ...w, saved: { ...w.saved, [s]: w.state[s]! } }]

const InstallSnapshotAction: Next<string> = (w, s) =>
  Object.values(w.saved)
    .filter(({ ran, version }) => ran.length > w.state[s]!.ran.length && Reads(w, s, version))
    .map((sent) => ({ ...w, saved: { ...w.saved, [s]: sent }, state: { ...w.state, [s]: sent } }))

export const Refused = (w: World, s: string, code: Versions, oldestVersion: number): boolean =>
  Rules.NeedsPrevious(code, w.migrating[s]!, w.saved[s]!.version)
  || Rules.IsTooOld(code, oldestVersion, w.saved[s]!.version)

const RestartAction: Next<string> = (w, s, versions) =>
  Codes(versions)
    .filter((code) => Rules.ApplierOf(code, w.saved[s]!.version) !== 0)
    .filter((code) => !Refused(w, s, code, OldestVersionAt(w, s, code)))
    .map((code) => ({
      ...w,
      runs: { ...w.runs, [s]: code },
      migrating: { ...w.migrating, [s]: [...new Set([...w.migrating[s]!, ...Rules.Migrating(code)])].sort() },
      state: { ...w.state, [s]: w.saved[s]! }
    }))

const StartEmptyAction: Next<string> = (w, s, versions) =>
  Codes(versions).map((code) => ({
    ...w,
    runs: { ...w.runs, [s]: code },
    migrating: { ...w.migrating, [s]: Rules.Migrating(code) },
    saved: { ...w.saved, [s]: Empty },
    state: { ...w.state, [s]: Empty }
  }))

/** By their names in the specification, with the budgets that they use up. */
export const versionActions = [
  { name: "CommandAction", spends: "commands", next: CommandAction },
  { name: "UpgradeAction", next: UpgradeAction }
] as const

export const serverActions = [
  { name: "ApplyAction", next: ApplyAction },
  { name: "SnapshotAction", spends: "snapshots", next: SnapshotAction },
  { name: "InstallSnapshotAction", next: InstallSnapshotAction },
  { name: "RestartAction", spends: "restarts", next: RestartAction },
  { name: "StartEmptyAction", spends: "restarts", next: StartEmptyAction }
] as const

type Property = Predicate<World, never, null>

const at = (servers: "every" | "some", name: string, holds: (w: World, s: string) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => Object.keys(w!.runs)[servers]((s) => holds(w!, s))
})

const mayDelete = ({ intended, saved }: World): boolean =>
  Rules.MayDeletePrevious(intended.version, Object.values(saved).map(({ version }) => version))

export const upTo = (version: number): Versions => Array.from({ length: version }, (_, n) => n + 1)

export const properties: ReadonlyArray<Property> = [
  at("every", "PastIsKept", (w, s) => w.state[s]!.ran.every((ran, n) => ran.join() === w.intended.ran[n]!.join())),
  at("every", "DeletionIsSafe", (w, s) => !mayDelete(w) || !Refused(w, s, [w.intended.version], 0)),
  at("every", "PreviousCanReturn", (w, s) => !Refused(w, s, upTo(w.intended.version), w.intended.version))
]

export const sometimes: ReadonlyMap<string, Property> = new Map([
  at("some", "OldCommandUnderNewCode", (w, s) => w.runs[s]!.length > 1 && w.state[s]!.ran[0]?.[0] === 1),
  at("some", "TwoMigrationsAtOnce", (w, s) => w.state[s]!.ran.some((ran) => ran.length > 1)),
  at("some", "MigratedWithoutSnapshot", (w, s) => Refused(w, s, [w.state[s]!.version], 1)),
  at("some", "RefusedOnlyByOldestVersion", (w, s) => {
    const { version } = w.intended
    return Refused(w, s, [version], 0) && !Refused(w, s, [version], 1)
  }),
  at("some", "EmptyServerRefusesLog", (w, s) => w.log.length > 0 && !Reads(w, s, w.state[s]!.version)),
  at("some", "PreviousDeleted", (w, s) => mayDelete(w) && w.runs[s]![0]! > 1)
].map((predicate) => [predicate.name, predicate]))
