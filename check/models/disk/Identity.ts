/**
 * The model of wiped, copied and restored data directories. Twin of the second part of spec/Identity.tla, whose
 * comments explain the omissions. An action maps a state to its successors; a disabled action has none.
 */
import type { ServerId } from "../../../src/raft/Server.ts"
import {
  Begin,
  Blank,
  CanVouch,
  Confront,
  Enough,
  IsOutdated,
  KnownOf,
  markLength,
  MayHaveForgotten,
  RecordEnd,
  Renew,
  Unknown,
  Used,
  WriteDown
} from "../../../src/shell/identity/DiskIdentity.ts"
import type { Folder, Known, Position } from "../../../src/shell/identity/DiskIdentity.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

/** The fields are explained in `InitSeat` of the specification. */
export interface Seat {
  readonly up: boolean
  readonly folder: Folder
  readonly promises: number
  readonly heard: number
  readonly found: number
  readonly told: number
  readonly exposed: number
  readonly vouched: ReadonlyArray<ServerId>
  readonly starts: number
  readonly promised: number
}

/** Of nobody's: `NoCopy`. */
export type Copy = Pick<Seat, "folder" | "promises"> & { readonly of: ServerId }

export interface IdentityWorld {
  readonly servers: Readonly<Record<ServerId, Seat>>
  /** Of whose folder there is a copy, and the copy. */
  readonly copy: Copy
}

export const InitSeat: Seat = {
  up: false,
  folder: Blank,
  promises: 0,
  heard: 0,
  found: 0,
  told: 0,
  exposed: 0,
  vouched: [],
  starts: 0,
  promised: 0
}

export const NoCopy: Copy = { of: "", folder: Blank, promises: 0 }

/** The mark of a start: nobody else has it. */
export const markOf = (start: number): string => String(start).padStart(markLength, "0")

export const InitWorld = (servers: ReadonlyArray<ServerId>, restored: boolean): IdentityWorld => {
  const known = KnownOf({ starts: 1, marks: markOf(1) })
  const restoredSeat = (s: ServerId): Seat => ({
    ...InitSeat,
    up: true,
    starts: 1,
    folder: {
      ...Blank,
      starts: 1,
      marks: markOf(1),
      standing: "counts",
      book: Object.fromEntries(servers.filter((j) => j !== s).map((j) => [j, known]))
    }
  })
  return { servers: Object.fromEntries(servers.map((s) => [s, restored ? restoredSeat(s) : InitSeat])), copy: NoCopy }
}

type Action = (w: IdentityWorld, s: ServerId) => ReadonlyArray<IdentityWorld>

const withSeat = (w: IdentityWorld, s: ServerId, changed: Partial<Seat>): IdentityWorld => ({
  ...w,
  servers: { ...w.servers, [s]: { ...w.servers[s]!, ...changed } }
})

const othersOf = (w: IdentityWorld, s: ServerId): ReadonlyArray<ServerId> =>
  Object.keys(w.servers).filter((j) => j !== s)

const isKnown = (known: Known | undefined, of: Folder): boolean =>
  known?.starts === of.starts && known.mark === KnownOf(of).mark

export const talks = ({ folder, promises, up }: Seat): boolean => up && !IsOutdated(folder, promises)

const positionAt = (n: number): Position => ({ term: 1 + Math.floor(n / 2), index: 1 + n % 2 })

/** Whether a peer that can be reached has recorded this start. */
const isHeard = (w: IdentityWorld, s: ServerId): boolean =>
  othersOf(w, s).some((j) => talks(w.servers[j]!) && isKnown(w.servers[j]!.folder.book[s], w.servers[s]!.folder))

const down: Partial<Seat> = { up: false, vouched: [], found: 0, told: 0 }

const StartAction: Action = (w, s) => {
  const { folder, heard, promises, starts, up } = w.servers[s]!
  if (up) return []
  return [withSeat(w, s, {
    up: true,
    starts: starts + 1,
    vouched: [],
    found: promises,
    told: heard,
    exposed: 0,
    folder: RecordEnd(Begin(folder, markOf(starts + 1)), promises)
  })]
}

const StopAction: Action = (w, s) => {
  const { folder, promises, up } = w.servers[s]!
  return up ? [withSeat(w, s, { ...down, exposed: 0, folder: { ...RecordEnd(folder, promises), stopped: true } })] : []
}

const KillAction: Action = (w, s) => w.servers[s]!.up ? [withSeat(w, s, down)] : []

const MeetAction: Action = (w, s) => {
  const { folder } = w.servers[s]!
  if (!talks(w.servers[s]!)) return []
  return othersOf(w, s).flatMap((j) => {
    const other = w.servers[j]!
    const known = other.folder.book[s] ?? Unknown
    if (!talks(other) || isKnown(known, folder) || MayHaveForgotten(folder, known) || !CanVouch(other.folder, known))
      return []
    return [withSeat(w, j, { folder: WriteDown(other.folder, s, KnownOf(folder)) })]
  })
}

const WelcomeAction: Action = (w, s) => {
  const { folder, vouched } = w.servers[s]!
  if (!talks(w.servers[s]!) || folder.standing === "counts") return []
  return othersOf(w, s).flatMap((j) => {
    const other = w.servers[j]!
    if (!talks(other) || vouched.includes(j) || !isKnown(other.folder.book[s], folder)) return []
    const known = folder.book[j] ?? Unknown
    if (MayHaveForgotten(other.folder, known) || !CanVouch(folder, known)) return []
    const all = [...vouched, j].sort()
    return [false, true].map((founder) => {
      const counts = Enough(folder, founder, Object.keys(w.servers).length, all.length)
      return withSeat(w, s, {
        vouched: counts ? [] : all,
        folder: { ...WriteDown(folder, j, KnownOf(other.folder)), standing: counts ? "counts" : folder.standing }
      })
    })
  })
}

const TellAction: Action = (w, s) => {
  const seat = w.servers[s]!
  if (!talks(seat) || !isHeard(w, s)) return []
  const folder = Confront(seat.folder, positionAt(seat.found), positionAt(seat.told))
  const promised = seat.found < seat.told ? seat.promises + 1 : seat.promised
  return folder === seat.folder && promised === seat.promised ? [] : [withSeat(w, s, { folder, promised })]
}

const PromiseAction: Action = (w, s) => {
  const { exposed, folder, heard, promised, promises } = w.servers[s]!
  if (!talks(w.servers[s]!) || folder.standing !== "counts" || !isHeard(w, s)) return []
  return [withSeat(w, s, {
    promised: promised + 1,
    promises: promises + 1,
    exposed: exposed + 1,
    heard: Math.max(heard, promises + 1)
  })]
}

const SegmentAction: Action = (w, s) => {
  const { exposed, folder, promises, up } = w.servers[s]!
  return up && exposed > 0 ? [withSeat(w, s, { exposed: 0, folder: RecordEnd(folder, promises) })] : []
}

const CutAction: Action = (w, s) => {
  const { exposed, promised, promises, up } = w.servers[s]!
  return Array.from({ length: up ? 0 : promises }, (_, n) => n + 1).map((lost) =>
    withSeat(w, s, { promises: promises - lost, promised: promised - (lost <= exposed ? lost : 0), exposed: 0 })
  )
}

const WipeAction: Action = (w, s) => {
  const { folder, up } = w.servers[s]!
  return up || folder.starts === 0 ? [] : [withSeat(w, s, { folder: Blank, promises: 0, heard: 0, exposed: 0 })]
}

const CopyAction: Action = (w, s) => {
  const { folder, promises } = w.servers[s]!
  return folder.starts === 0 ? [] : [{ ...w, copy: { of: s, folder: { ...folder, copied: true }, promises } }]
}

const PutBackAction: Action = (w, s) => {
  const { folder, of, promises } = w.copy
  return w.servers[s]!.up || of !== s
    ? []
    : [{ ...withSeat(w, s, { folder, promises, heard: 0, exposed: 0 }), copy: NoCopy }]
}

const ReplaceAction: Action = (w, s) => {
  const { folder, up } = w.servers[s]!
  if (!up || (folder.standing === "counts" && talks(w.servers[s]!))) return []
  const used = Object.fromEntries(othersOf(w, s).map((j) => [j, Used]))
  const seats = Object.fromEntries(
    Object.entries(w.servers).map(([j, seat]): [ServerId, Seat] => {
      if (j === s) return [j, { ...InitSeat, up, starts: seat.starts, folder: { ...Renew(folder), book: used } }]
      const { [s]: _, ...book } = seat.folder.book
      return [j, { ...seat, folder: { ...seat.folder, book } }]
    })
  )
  return [{ servers: seats, copy: w.copy.of === s ? NoCopy : w.copy }]
}

/** What may still happen, in a model; the budgets of the actions. */
export interface Left {
  readonly starts: number
  readonly promises: number
  readonly wipes: number
  readonly clones: number
  readonly replacements: number
}

/** The actions by the names that they have in the specification's `Next`, and the budgets that they use up. */
export const Actions: ReadonlyArray<{
  readonly name: string
  readonly spends?: keyof Left
  /** Only of servers that promise, stop, and lose or copy their folders. */
  readonly restless?: true
  readonly outcomes: Action
}> = [
  { name: "StartAction", spends: "starts", outcomes: StartAction },
  { name: "StopAction", restless: true, outcomes: StopAction },
  { name: "KillAction", restless: true, outcomes: KillAction },
  { name: "MeetAction", outcomes: MeetAction },
  { name: "WelcomeAction", outcomes: WelcomeAction },
  { name: "TellAction", restless: true, outcomes: TellAction },
  { name: "PromiseAction", spends: "promises", restless: true, outcomes: PromiseAction },
  { name: "SegmentAction", restless: true, outcomes: SegmentAction },
  { name: "CutAction", spends: "wipes", restless: true, outcomes: CutAction },
  { name: "WipeAction", spends: "wipes", restless: true, outcomes: WipeAction },
  { name: "CopyAction", spends: "clones", restless: true, outcomes: CopyAction },
  { name: "PutBackAction", outcomes: PutBackAction },
  { name: "ReplaceAction", spends: "replacements", restless: true, outcomes: ReplaceAction }
]

// What must hold.

type Property = Predicate<IdentityWorld, never, null>

const state = (name: string, holds: (w: IdentityWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

/** `budgets`: what could happen at first. */
export const properties = (budgets: Left): ReadonlyArray<Property> => [
  state(
    "NothingIsForgotten",
    ({ servers }) =>
      Object.values(servers).every((seat) =>
        !talks(seat) || seat.folder.standing !== "counts" || seat.promises === seat.promised
      )
  ),
  {
    name: "OnlyLossIsRefused",
    reads: "world",
    holds: ({ actors: [w], left }) => {
      if (left["wipes"] !== budgets.wipes) return true
      if (Object.values(w!.servers).some(({ folder, promises }) => IsOutdated(folder, promises))) return false
      return (["clones", "replacements"] as const).some((budget) => left[budget] !== budgets[budget])
        || Object.entries(w!.servers).every(([s, { folder, up }]) =>
          !up || Object.values(w!.servers).every((other) => !MayHaveForgotten(folder, other.folder.book[s] ?? Unknown))
        )
    }
  }
]

/** What a model must reach ("sometimes"), by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map(([
  state("AllCount", ({ servers }) => Object.values(servers).every(({ folder }) => folder.standing === "counts")),
  state(
    "WipedIsRefused",
    ({ servers }) =>
      Object.entries(servers).some(([s, { folder, promised, up }]) =>
        up && promised > 0 && folder.starts === 1
        && Object.values(servers).some((other) => MayHaveForgotten(folder, other.folder.book[s] ?? Unknown))
      )
  ),
  state(
    "ShortenedIsRefused",
    ({ servers }) => Object.values(servers).some((seat) => seat.up && !talks(seat) && !seat.folder.outdated)
  ),
  state("PeerShowsLoss", ({ servers }) => Object.values(servers).some(({ folder }) => folder.outdated)),
  state(
    "LossGoesUnnoticed",
    ({ servers }) =>
      Object.values(servers).some((seat) => talks(seat) && seat.found < seat.told && seat.promises > seat.found)
  ),
  {
    name: "MovedCounts",
    reads: "step",
    holds: ({ after, before, label }) =>
      label.startsWith("WelcomeAction")
      && Object.entries(after.servers).some(([s, { folder }]) =>
        folder.standing === "counts" && before.servers[s]!.folder.standing === "moved"
      )
  },
  {
    name: "ReplacedCounts",
    reads: "world",
    holds: ({ actors: [w], left }) =>
      left["replacements"] === 0
      && Object.values(w!.servers).every(({ folder, up }) => up && folder.standing === "counts")
  }
] as const satisfies ReadonlyArray<Property>).map((predicate) => [predicate.name, predicate]))
