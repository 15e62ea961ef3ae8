/**
 * What the proof of migration assumes of a server, checked on the entries and the states of the logs.
 *
 * - `ConfigsAreDecided`: A group applies only a configuration that the controller has stored, all groups apply the same
 *   one under each number, and none takes a shard from everybody.
 * - `OwnsItsTenure`: A log enters a tenure only if the controller has recorded it as the owner, and no other log does.
 * - `SinceIsLastSkip`: A log's `since` is the configuration to which it has last skipped.
 * - `ChunksGoToTarget`: A chunk reaches only the log of the group to which its configuration assigns the shard.
 * - `ArrivesAsFrozen`: A shard arrives only after its source has frozen it, and with the frozen content.
 * - `DeletedAfterArrival`: `forget` reaches a log only after a log of the target has had the shard.
 */
import { isDeepStrictEqual } from "node:util"
import type { KV, Time } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Config, GroupId } from "../../../../src/shards/Configs.ts"
import type { Arrival, Content } from "../../../../src/shards/Group.ts"
import type { GroupCommand, GroupState } from "../../../../src/shards/Machine.ts"
import type { Reports } from "./ChunkWatch.ts"

const nameOf = ({ num, shard }: Arrival): string => `shard ${shard} of configuration ${num}`

const names = ({ groups, holder }: Config, g: GroupId): boolean => groups.includes(g) || holder.includes(g)

const sinceOf = ({ identity }: GroupState): number => identity?.since ?? 0

/** Whether a log of the target has, or had, the shard. */
const hasHad = (state: GroupState, { num, shard }: Arrival): boolean =>
  sinceOf(state) < num
  && (state.config.num > num || (state.config.num === num && Table.get(state.shards, shard) !== undefined))

/** The parts of a shard, by name. A shard travels with a later log time, so the sessions are those alive at `time`. */
const partsOf = ({ kv, ledger, opened }: Content, time: Time): Readonly<Record<string, unknown>> => ({
  opened,
  epoch: kv.restored?.epoch,
  values: Table.entries(kv.data),
  "expiry times": Table.entries(kv.ends ?? Table.empty),
  sessions: Table.entries(kv.sessions).filter(([, { timeout, used }]) => used + timeout >= time),
  intents: ledger && Table.entries(ledger.intents),
  locks: ledger && Table.entries(ledger.owners),
  records: ledger && Table.entries(ledger.records),
  versions: ledger && Table.entries(ledger.versions),
  barrier: ledger?.barrier
})

const differences = (frozen: Content, arrived: Content): ReadonlyArray<string> => {
  const { time } = arrived.kv
  const [was, is] = [partsOf(frozen, time), partsOf(arrived, time)]
  const parts = Object.keys(was).filter((part) => !isDeepStrictEqual(was[part], is[part]))
  return time < frozen.kv.time ? [...parts, "log time"] : parts
}

export class MigrationWatch {
  readonly #reports: Reports
  /** Every value that the controller has had, by key. A single voter may lose an entry that it has applied. */
  readonly #stored = new Map<string, Set<string>>()
  readonly #seenStores = new WeakSet<object>()
  /** The configurations and the owners of tenures on which a group has acted, by the controller's key. */
  readonly #used = new Map<string, unknown>()
  /** The content of each migration, as each replica of its source has frozen it. */
  readonly #frozen = new Map<string, Set<Content>>()
  /** The furthest state of each group, for each configuration to which one of its logs has skipped. */
  readonly #furthest = new Map<string, { readonly g: GroupId; readonly state: GroupState }>()

  constructor(reports: Reports) {
    this.#reports = reports
  }

  /** Sees a state of one of the controller's replicas. */
  controllerHas({ data }: KV): void {
    if (this.#seenStores.has(data)) return
    this.#seenStores.add(data)
    for (const [key, value] of Table.walk(data)) this.#stored.getOrInsertComputed(key, () => new Set()).add(value)
  }

  /** Sees a state of group `g`. `before` is the state before the entry; `undefined`: the state is from a snapshot. */
  groupHas(g: GroupId, before: GroupState | undefined, after: GroupState): void {
    const { config, leaving, shards } = after
    if (before !== undefined) this.#keepsSince(g, before, after)
    if (before?.config === config && before.leaving === leaving && before.shards.size === shards.size) return
    const log = `${g} ${sinceOf(after)}`
    const known = this.#furthest.get(log)?.state
    if (known === undefined || (config.num - known.config.num || shards.size - known.shards.size) > 0)
      this.#furthest.set(log, { g, state: after })
    for (const l of leaving) this.#frozen.getOrInsertComputed(nameOf(l), () => new Set()).add(l.content)
    if (before === undefined) return
    if (before.config.num !== config.num) return this.#applies(g, before.config, after)
    for (const [shard, content] of Table.walk(shards)) {
      if (Table.get(before.shards, shard) === undefined) this.#arrives({ shard, num: config.num }, content)
    }
  }

  /** Sees a command for the log of group `g`. */
  asked(g: GroupId, command: GroupCommand): void {
    if (command.type === "install") {
      const { piece } = command
      this.#check("ChunksGoToTarget", this.#isTarget(g, piece), `group ${g} gets a chunk of ${nameOf(piece)}`)
    } else if (command.type === "forget") {
      const { arrival } = command
      const hasArrived = this.#furthest.values().some((log) =>
        hasHad(log.state, arrival) && this.#isTarget(log.g, arrival)
      )
      this.#check("DeletedAfterArrival", hasArrived, `group ${g} deletes ${nameOf(arrival)}, which has not arrived`)
    }
  }

  /** A restored cluster goes back to earlier configurations, and may continue them differently. */
  restored(): void {
    for (const facts of [this.#used, this.#frozen, this.#furthest]) facts.clear()
  }

  #applies(g: GroupId, previous: Config, { config, identity }: GroupState): void {
    const keepsShards = previous.holder.every((holder, n) => holder === null || config.holder[n] !== null)
    const isDecided = this.#agrees(`${config.num}`, config) && keepsShards
    this.#check("ConfigsAreDecided", isDecided, `group ${g} applies ${JSON.stringify(config)}`)
    if (names(previous, g) || !names(config, g)) return
    const isOwner = this.#agrees(`tenure ${g} ${config.num}`, identity?.id)
    this.#check("OwnsItsTenure", isOwner, `log ${identity?.id} of group ${g} joins in configuration ${config.num}`)
  }

  /** A skip passes a whole tenure, and so at least one configuration. */
  #keepsSince(g: GroupId, before: GroupState, after: GroupState): void {
    const [{ num }, since] = [after.config, sinceOf(after)]
    const isSkip = num > before.config.num + 1
    if (!isSkip && since === sinceOf(before)) return
    const detail = `group ${g} goes from configuration ${before.config.num} to ${num}, with since ${since}`
    this.#check("SinceIsLastSkip", isSkip && since === num, detail)
  }

  #arrives(arrival: Arrival, content: Content): void {
    const wrong = [...this.#frozen.get(nameOf(arrival)) ?? []].map((frozen) => differences(frozen, content))
    const how = wrong.length === 0 ? "before it is frozen" : `and differs in: ${wrong[0]!.join(", ")}`
    this.#check("ArrivesAsFrozen", wrong.some(({ length }) => length === 0), `${nameOf(arrival)} arrives, ${how}`)
  }

  #isTarget(g: GroupId, { num, shard }: Arrival): boolean {
    return this.#valuesOf(`${num}`).some((config) => (config as Config).holder[shard - 1] === g)
  }

  /** A tenure without an owner has the empty value. */
  #valuesOf(key: string): ReadonlyArray<unknown> {
    return [...this.#stored.get(key) ?? []].filter((text) => text !== "").map((text) => JSON.parse(text))
  }

  /** Whether the controller has had this value, and no group has acted on another. */
  #agrees(key: string, value: unknown): boolean {
    const isSame = (other: unknown): boolean => isDeepStrictEqual(value, other)
    return isSame(this.#used.getOrInsert(key, value)) && this.#valuesOf(key).some(isSame)
  }

  #check(property: string, holds: boolean, detail: string): void {
    if (holds) this.#reports.happens(`held.${property}`)
    else this.#reports.violate(property, detail)
  }
}
