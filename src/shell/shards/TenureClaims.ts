/**
 * A group leader's side of group identity (`src/shards/GroupIdentity.ts`): it gives the log an identity, claims its
 * tenures at the controller, and decides whether the group applies the next configuration, skips it, or waits.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Config, GroupId } from "../../shards/Configs.ts"
import { answersFor, isNamed, joins, MayTake } from "../../shards/GroupIdentity.ts"
import type { Identity } from "../../shards/GroupIdentity.ts"
import type { IdentityRequest, LogIdentity } from "../../shards/IdentityEntries.ts"
import type { GroupState } from "../../shards/Machine.ts"
import type { ConfigCache } from "./ConfigCache.ts"
import type { Owner, TenureClaim } from "./TenureRecords.ts"

export interface TenureClaimsOptions {
  readonly group: GroupId
  readonly catalogue: ConfigCache
  /** Sends the claim to the controller's servers. */
  readonly send: (claim: TenureClaim) => void
}

/** A leader's decision about the next configuration: apply it, wait, propose an identity entry first, or refuse. */
export type ConfigDecision =
  | { readonly type: "take" | "wait" }
  | { readonly type: "enter"; readonly request: IdentityRequest }
  | { readonly type: "refuse"; readonly reason: string }

const retryMs = 100

const foreignText = (group: GroupId, num: number): string =>
  `group ${group} has started empty, but it joined in configuration ${num} with other data, so it serves no shard. `
  + "Start its servers on their original data directories. If those are lost, restore a backup: lockstep restore"

const unlistedText = (group: GroupId): string =>
  `group ${group} takes no shard, because the controller knows other servers under that number. If the group was `
  + "created anew, put its servers into every cluster file, with a rolling restart. Otherwise stop these servers"

export class TenureClaims {
  readonly #options: TenureClaimsOptions
  /** The controller's replies, by the first configuration of the tenure. An owner never changes. */
  readonly #owners = new Map<number, Identity>()
  /** The configuration up to which `#present` is known, and the start of the group's tenure in it. */
  #present: { readonly at: number; readonly num: number | undefined } = { at: 0, num: undefined }
  #retryAt = -Infinity
  /** Whether the controller's latest reply was that it does not know this server as one of the group. */
  #isUnlisted = false

  constructor(options: TenureClaimsOptions) {
    this.#options = options
  }

  hear(num: number, owner: Owner): void {
    this.#isUnlisted = owner === "unlisted"
    if (owner === "unlisted") return
    this.#owners.set(num, owner)
    this.#retryAt = -Infinity
  }

  /** Sends the claims that have no reply yet: for the next tenure, and for one that the log entered without a claim. */
  claim({ config, identity }: GroupState, now: number): void {
    if (identity === undefined || now < this.#retryAt) return
    const { group, send } = this.#options
    const pending = [this.#presentTenure(config), this.#nextTenure(config)?.num]
      .filter((num) => num !== undefined).filter((num) => !this.#owners.has(num))
    if (pending.length > 0) this.#retryAt = now + retryMs
    const { id, inherited } = identity
    for (const num of pending) send({ group, num, identity: id, inherited })
  }

  /** `next`: the next configuration, if it is known and the group awaits no shard. */
  course(state: GroupState, next: Config | undefined): Effect.Effect<ConfigDecision> {
    const { config, identity } = state
    if (identity !== undefined)
      return Effect.succeed(next === undefined ? { type: "wait" } : this.#decide(state, identity, next))
    // A log that has applied a configuration without an identity was begun by an earlier version.
    const inherited = config.num > 0
    if (!inherited && next === undefined) return Effect.succeed({ type: "wait" })
    return Effect.map(
      Random.nextIntBetween(1, 2 ** 48),
      (id) => ({ type: "enter", request: { type: "identify", id, inherited } })
    )
  }

  /** Whether the log may reply to an offer or store a chunk for configuration `num`. */
  receives({ config, identity }: GroupState, num: number): boolean {
    if (!answersFor(identity?.since ?? 0, num)) return false
    if (num <= config.num) return true
    // A skip drops the chunks that were copied ahead, and their sender would not send them again.
    const { catalogue, group } = this.#options
    for (let before = config; before.num < num;) {
      const after = catalogue.at(before.num + 1)
      if (after === undefined) return isNamed(before, group) && before.num + 1 === num
      if (joins(before, after, group) && (identity === undefined || this.#owners.get(after.num) !== identity.id))
        return false
      before = after
    }
    return true
  }

  #decide(state: GroupState, { id }: LogIdentity, next: Config): ConfigDecision {
    const { group } = this.#options
    const owner = this.#owners.get(next.num) ?? null
    if (MayTake(state, group, next, owner, id)) return { type: "take" }
    if (owner === null && this.#isUnlisted) return { type: "refuse", reason: unlistedText(group) }
    if (owner === null) return { type: "wait" }
    const end = this.#endOf(next)
    if (end === undefined) return { type: "refuse", reason: foreignText(group, next.num) }
    return { type: "enter", request: { type: "skip", config: end } }
  }

  /** The first configuration of the group's first tenure after `config`, if one is known. */
  #nextTenure(config: Config): Config | undefined {
    const { catalogue, group } = this.#options
    for (let before = config, after; (after = catalogue.at(before.num + 1)) !== undefined; before = after) {
      if (joins(before, after, group)) return after
    }
    return undefined
  }

  /** The configuration that ends the tenure, if one is known. */
  #endOf(first: Config): Config | undefined {
    const { catalogue, group } = this.#options
    let config: Config | undefined = first
    while (config !== undefined && isNamed(config, group)) config = catalogue.at(config.num + 1)
    return config
  }

  /** The number of the first configuration of the tenure in which the group is. */
  #presentTenure(config: Config): number | undefined {
    const { catalogue, group } = this.#options
    if (this.#present.at !== config.num && catalogue.at(config.num) !== undefined) {
      let num = config.num + 1
      while (isNamed(catalogue.at(num - 1)!, group)) num--
      this.#present = { at: config.num, num: num > config.num ? undefined : num }
    }
    return this.#present.num
  }
}
