/**
 * A watch of one shard. Twin of spec/Watch.tla, which explains the fields. The world holds numbers; a step turns them
 * into a group's state, calls a served rule, and reads the numbers back.
 */
import * as Table from "../../../src/kv/Table.ts"
import { InitGroup, InitShard } from "../../../src/shards/Group.ts"
import type { Content, Group } from "../../../src/shards/Group.ts"
import * as Rules from "../../../src/shards/Watch.ts"

interface State {
  readonly shard: number | null
  readonly leaving: number | null
}

export interface WatchWorld {
  readonly log: ReadonlyArray<ReadonlyArray<State>>
  readonly applied: Readonly<Record<string, number>>
  readonly cut: string | null
  readonly written: number
  readonly at: string | null
  readonly index: number
  readonly due: number | null
  readonly silence: number
  readonly view: number | null
}

type World = WatchWorld

export interface Constants {
  readonly groupOf: Readonly<Record<string, number>>
  readonly patience: number
}

const State = (shard: number | null, leaving: number | null): State => ({ shard, leaving })

const unwatched = { at: null, index: 0, due: null, silence: 0 }

export const InitWorld = ({ groupOf }: Constants): World => ({
  log: [[State(1, null)], [State(null, null)]],
  applied: Object.fromEntries(Object.keys(groupOf).map((s) => [s, 1])),
  cut: null,
  written: 1,
  ...unwatched,
  view: null
})

export const groups = [1, 2]

const contentOf = (n: number): Content => ({
  ...InitShard,
  kv: { ...InitShard.kv, data: Table.set(InitShard.kv.data, "key", String(n)) }
})

const numberOf = ({ kv }: Content): number => Number(Table.get(kv.data, "key") ?? 0)

/** The state of group `i` as the server has it. The shard's number is 1. */
const servedState = ({ leaving, shard }: State, i: number): Group => ({
  ...InitGroup(1),
  config: { ...InitGroup(1).config, groups, holder: [shard === null ? 3 - i : i] },
  shards: shard === null ? Table.empty : Table.set(Table.empty, 1, contentOf(shard)),
  leaving: leaving === null ? [] : [{ shard: 1, num: 0, dest: 3 - i, content: contentOf(leaving) }]
})

export const logOf = (w: World, s: string, c: Constants): ReadonlyArray<State> => w.log[c.groupOf[s]! - 1]!

export const Last = (w: World, i: number): State => w.log[i - 1]!.at(-1)!

const Commit = (w: World, i: number, state: State): World => ({
  ...w,
  log: w.log.with(i - 1, [...w.log[i - 1]!, state])
})

export const Behind = (w: World, s: string, c: Constants): number => logOf(w, s, c).length - w.applied[s]!

const Seen = (w: World, s: string, n: number, c: Constants): Rules.Sighting<Content> => ({
  index: n,
  content: Rules.Visible(servedState(logOf(w, s, c)[n - 1]!, c.groupOf[s]!), c.groupOf[s]!, 1)
})

const End = (w: World): World => ({ ...w, ...unwatched })

const Completes = (w: World, mode: string, s: string, c: Constants): boolean =>
  mode === "stale" || (s !== w.cut && Behind(w, s, c) === 0)

const ProbeFails = (w: World, { patience }: Constants): ReadonlyArray<World> => {
  if (!Rules.Survives(w.silence + 1, patience)) return [End(w)]
  return w.silence < patience ? [{ ...w, silence: w.silence + 1 }] : []
}

export interface Action<By> {
  readonly name: string
  readonly spends?: "writes" | "moves" | "partitions" | "interruptions"
  readonly next: (w: World, by: By, c: Constants) => ReadonlyArray<World>
}

type Next<By> = Action<By>["next"]

const WriteAction: Next<number> = (w, i) =>
  Last(w, i).shard === null ? [] : [Commit({ ...w, written: w.written + 1 }, i, State(w.written + 1, null))]

const FreezeAction: Next<number> = (w, i) =>
  Last(w, i).shard !== null && Last(w, 3 - i).leaving === null ? [Commit(w, i, State(null, Last(w, i).shard))] : []

const InstallAction: Next<number> = (w, i) => {
  const { leaving } = Last(w, 3 - i)
  return Last(w, i).shard === null && leaving !== null ? [Commit(w, i, State(leaving, null))] : []
}

const ForgetAction: Next<number> = (w, i) =>
  Last(w, i).leaving !== null && Last(w, 3 - i).shard !== null ? [Commit(w, i, State(null, null))] : []

const ApplyAction: Next<string> = (w, s, c) =>
  s !== w.cut && Behind(w, s, c) > 0 ? [{ ...w, applied: { ...w.applied, [s]: w.applied[s]! + 1 } }] : []

const CutAction: Next<string> = (w, s, { groupOf }) =>
  w.cut === null && Object.keys(groupOf).some((other) => other !== s && groupOf[other] === groupOf[s])
    ? [{ ...w, cut: s }]
    : []

const OpenAction: Next<string> = (w, s, c) => {
  const index = w.applied[s]!
  if (w.at !== null || !Completes(w, Rules.OpeningRead, s, c)) return []
  return Rules.Open(index, Seen(w, s, index, c)) === "show" ? [{ ...w, at: s, index, due: w.written }] : []
}

const ReportAction: Next<string> = (w, s, c) => {
  if (s !== w.at) return []
  const decide = w.due === null ? Rules.Continue : Rules.Open
  const states = Array.from({ length: w.applied[s]! }, (_, n) => Seen(w, s, n + 1, c))
  const shown = states.filter((seen) => decide(w.index, seen) === "show")
    .map(({ content, index }) => ({ ...w, view: numberOf(content!), index, due: null }))
  return states.some((seen) => decide(w.index, seen) === "end") ? [...shown, End(w)] : shown
}

const ProbeAction: Next<string> = (w, s, c) => {
  if (s !== w.at) return []
  if (Completes(w, Rules.ProbeRead, s, c)) return w.silence > 0 ? [{ ...w, silence: 0 }] : []
  return s === w.cut ? ProbeFails(w, c) : []
}

const ElectionAction: Next<string> = (w, s, c) => s === w.at ? ProbeFails(w, c) : []

const DisconnectAction: Next<string> = (w, s) => s === w.at ? [End(w)] : []

/** By their names in the specification, with the budgets that they use up. */
export const groupActions: ReadonlyArray<Action<number>> = [
  { name: "WriteAction", spends: "writes", next: WriteAction },
  { name: "FreezeAction", spends: "moves", next: FreezeAction },
  { name: "InstallAction", next: InstallAction },
  { name: "ForgetAction", next: ForgetAction }
]

export const serverActions: ReadonlyArray<Action<string>> = [
  { name: "ApplyAction", next: ApplyAction },
  { name: "CutAction", spends: "partitions", next: CutAction },
  { name: "OpenAction", next: OpenAction },
  { name: "ReportAction", next: ReportAction },
  { name: "ProbeAction", next: ProbeAction },
  { name: "ElectionAction", spends: "interruptions", next: ElectionAction },
  { name: "DisconnectAction", spends: "interruptions", next: DisconnectAction }
]
