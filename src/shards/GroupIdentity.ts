/**
 * The rules of group identity. Configurations name a group by its number, and a group that starts again empty is
 * another log with the same number. Each log therefore has an identity. A tenure is a run of configurations that name
 * the number, and the controller records which log owns each tenure. Twin of spec/GroupIdentity.tla.
 */
import * as Table from "../kv/Table.ts"
import type { Config, GroupId } from "./Configs.ts"
import type { Group } from "./Group.ts"

/** A random positive number, which the log's leader draws once. */
export type Identity = number

/** The last group to leave stays the holder of its shards, so its tenure goes on. */
export const isNamed = (config: Config, i: GroupId): boolean => config.groups.includes(i) || config.holder.includes(i)

/** Whether a tenure of group `i` begins with `config`, the successor of `before`. */
export const joins = (before: Config, config: Config, i: GroupId): boolean => isNamed(config, i) && !isNamed(before, i)

/** The owner of a tenure after a log has claimed it. The first claim wins (SKV.Claim). */
export const Claim = (owner: Identity | null, identity: Identity): Identity => owner ?? identity

/** Whether the log may apply the next configuration. Only the owner enters a tenure (SKV.Owner). */
export const MayTake = (g: Group, i: GroupId, config: Config, owner: Identity | null, identity: Identity): boolean =>
  !joins(g.config, config, i) || owner === identity

/**
 * The log skips another log's tenure, to the configuration that ends it. Chunks that were copied ahead for that tenure
 * are dropped (SKV.Skip).
 */
export const Skip = (g: Group, i: GroupId, config: Config): Group =>
  config.num <= g.config.num || isNamed(g.config, i) || isNamed(config, i) ? g : { ...g, config, arriving: Table.empty }

/**
 * Whether a log that has skipped to configuration `since` may reply to a migration of configuration `num`. An earlier
 * shard went to another log, and a false report of its arrival would delete the only copy (SKV.Since).
 */
export const answersFor = (since: number, num: number): boolean => since === 0 || num > since
