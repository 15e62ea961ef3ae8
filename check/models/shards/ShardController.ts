/**
 * Concurrent admin requests against one store: the served tasks of src/shards/Controller.ts, and the served `execute`.
 * Twin of spec/ShardController.tla, whose comments explain each action.
 */
import { isDeepStrictEqual } from "node:util"
import { execute } from "../../../src/kv/Map.ts"
import type { Operation, Response } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { InitConfig, shardsOf } from "../../../src/shards/Configs.ts"
import type { Config, GroupId, Wish } from "../../../src/shards/Configs.ts"
import { Begin, configIn, Step, Wanted } from "../../../src/shards/Controller.ts"
import type { Task, TaskEvent } from "../../../src/shards/Controller.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

export type AdminId = string

/** The fields are explained in `InitAdmin` of the specification. */
export interface Admin {
  readonly number: number
  readonly task: Task | null
  readonly since: number
}

export const InitAdmin: Admin = { number: 0, task: null, since: 0 }

export interface ControllerWorld {
  /** Those written, by number from 1. */
  readonly configs: ReadonlyArray<Config>
  readonly admins: Readonly<Record<AdminId, Admin>>
  /** Proof only: who asked for each configuration. */
  readonly ghost: ReadonlyArray<{ readonly admin: AdminId; readonly number: number }>
}

/** What bounds a model; the constants of the same names in the specification. */
export interface Bounds {
  readonly shards: number
  readonly admins: ReadonlyArray<AdminId>
  readonly wishes: ReadonlyArray<Wish>
}

export const InitWorld = ({ admins }: Bounds): ControllerWorld => ({
  configs: [],
  admins: Object.fromEntries(admins.map((a) => [a, InitAdmin])),
  ghost: []
})

type Action = (bounds: Bounds, w: ControllerWorld, a: AdminId) => ReadonlyArray<ControllerWorld>

const withAdmin = (w: ControllerWorld, a: AdminId, changed: Partial<Admin>): ControllerWorld => ({
  ...w,
  admins: { ...w.admins, [a]: { ...w.admins[a]!, ...changed } }
})

const WishAction: Action = ({ shards, wishes }, w, a) => {
  const { number, task } = w.admins[a]!
  if (task !== null) return []
  const since = w.configs.length
  const cached = [InitConfig(shards), ...w.configs.slice(-1)]
  return [...wishes, null].flatMap((wish) =>
    cached.map((known) => withAdmin(w, a, { number: number + 1, task: Begin(wish, known), since }))
  )
}

const wanted = (w: ControllerWorld, a: AdminId): Operation | undefined => {
  const { task } = w.admins[a]!
  return task === null ? undefined : Wanted(task)
}

const Report = (w: ControllerWorld, a: AdminId, event: TaskEvent): ControllerWorld =>
  withAdmin(w, a, { task: Step(w.admins[a]!.task!, event) })

const Execute = (eventOf: (response: Response) => TaskEvent): Action => (_, w, a) => {
  const operation = wanted(w, a)
  if (operation === undefined) return []
  const stored = Table.tableOf(w.configs.map((config, n) => [String(n + 1), JSON.stringify(config)] as const))
  const { data, response } = execute(stored, operation)
  const configs = Array.from({ length: data.size }, (_unused, n) => configIn(Table.get(data, String(n + 1))!))
  const ghost = data.size === stored.size ? w.ghost : [...w.ghost, { admin: a, number: w.admins[a]!.number }]
  return [Report({ ...w, configs, ghost }, a, eventOf(response))]
}

const LoseRequestAction: Action = (_, w, a) =>
  wanted(w, a) === undefined ? [] : (["failure", "timeout"] as const).map((type) => Report(w, a, { type }))

const ReturnAction: Action = (_, w, a) =>
  w.admins[a]!.task !== null && wanted(w, a) === undefined ? [withAdmin(w, a, { task: null, since: 0 })] : []

/** The actions by the names that they have in the specification's `Next`, and the budget they use up. */
export const Actions: ReadonlyArray<{
  readonly name: string
  readonly spends?: "changes"
  readonly outcomes: Action
  readonly perMessage?: boolean
}> = [
  { name: "WishAction", spends: "changes", outcomes: WishAction },
  { name: "ReplyAction", outcomes: Execute((response) => ({ type: "reply", response })) },
  { name: "LoseReplyAction", outcomes: Execute(() => ({ type: "timeout" })) },
  { name: "LoseRequestAction", outcomes: LoseRequestAction, perMessage: true },
  { name: "ReturnAction", outcomes: ReturnAction }
]

// What must hold.

type Property = Predicate<ControllerWorld, never, null>

export const Moves = (one: Config["holder"], other: Config["holder"]): number =>
  one.filter((g, n) => g !== other[n]).length

export const IsEven = (holder: Config["holder"], groups: ReadonlyArray<GroupId>): boolean => {
  const sizes = groups.map((g) => shardsOf(holder, g).length)
  return Math.max(...sizes) - Math.min(...sizes) <= 1
}

/** Every way to give so many shards to these. */
export const assignments = <A>(shards: number, groups: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  shards === 0 ? [[]] : assignments(shards - 1, groups).flatMap((rest) => groups.map((g) => [...rest, g]))

const state = (name: string, holds: (w: ControllerWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

/** Each current request, with the configurations that it has written. */
export const requestsOf = ({ admins, configs, ghost }: ControllerWorld) =>
  Object.entries(admins).flatMap(([admin, { number, since, task }]) => {
    const written = configs.filter((_, n) => isDeepStrictEqual(ghost[n], { admin, number }))
    return task === null ? [] : [{ ...task, admin, since, written }]
  })

export const properties: ReadonlyArray<Property> = [
  state("NumberedInOrder", ({ configs }) => configs.every(({ num }, n) => num === n + 1)),
  state(
    "NoDeadHolder",
    ({ configs }) =>
      configs.every(({ groups, holder }) =>
        groups.length === 0 || holder.every((g) => g !== null && groups.includes(g))
      )
  ),
  state("EvenWithFewestMoves", ({ configs }) => {
    const { groups, holder } = configs.at(-1) ?? InitConfig(0)
    const before = configs.at(-2) ?? InitConfig(holder.length)
    if (groups.length === 0 || isDeepStrictEqual(groups, before.groups)) return true
    const moves = Moves(before.holder, holder)
    return IsEven(holder, groups)
      && assignments(holder.length, groups).every((other) =>
        !IsEven(other, groups) || Moves(before.holder, other) >= moves
      )
  }),
  state(
    "OnceEach",
    ({ ghost }) => new Set(ghost.map(({ admin, number }) => `${admin} ${number}`)).size === ghost.length
  ),
  state(
    "OutcomesAreTrue",
    (w) =>
      requestsOf(w).every(({ known, phase, wish, written }) =>
        phase === "done" && wish !== null
          ? isDeepStrictEqual(written, [known])
          : (phase !== "refused" && phase !== "notDone") || written.length === 0
      )
  ),
  state(
    "OutcomesAreFresh",
    (w) =>
      requestsOf(w).every(({ known, phase, since }) => (phase !== "done" && phase !== "refused") || known.num >= since)
  ),
  {
    name: "RefinesReplicatedLog",
    reads: "step",
    holds: ({ after, before }) => isDeepStrictEqual(after.configs.slice(0, before.configs.length), before.configs)
  }
]

const LostTheRace: Property = {
  name: "LostTheRace",
  reads: "step",
  holds: ({ after, before }) =>
    Object.entries(after.admins).some(([a, { task }]) =>
      task?.phase === "read" && before.admins[a]!.task?.phase === "write"
    )
}

/** What a model must reach ("sometimes"), by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map([
  LostTheRace,
  state("NothingToChange", (w) => requestsOf(w).some(({ phase }) => phase === "refused")),
  state(
    "WrittenButUnknown",
    (w) => requestsOf(w).some(({ phase, written }) => phase === "unknown" && written.length > 0)
  ),
  state(
    "LatestIsRead",
    (w) => requestsOf(w).some(({ phase, since, wish }) => phase === "done" && wish === null && since > 1)
  ),
  state("AllHaveLeft", ({ configs }) => configs.at(-1)?.groups.length === 0),
  state(
    "JoinedAfterAllHadLeft",
    ({ configs }) => configs.some(({ groups }, n) => groups.length === 0 && n + 1 < configs.length)
  ),
  state(
    "MovedByHand",
    ({ configs }) => configs.some(({ groups }, n) => n > 0 && isDeepStrictEqual(groups, configs[n - 1]!.groups))
  )
].map((predicate) => [predicate.name, predicate]))
