/** A copy of a server's public members. */
import { clientIds, quote } from "../service/Client.ts"
import { Misuse } from "../service/Timeline.ts"
import { isEntry, isShard, valueText } from "./shapes.ts"
import { isSameMigration, keys, type Migration, migrationText, type Server, type Session } from "./Sharded.ts"
import { type Shard, shardIds } from "./Sharded.ts"

export interface Content {
  /** Of the shard's key. */
  readonly value: string
  /** In the order of `clientIds`. */
  readonly sessions: ReadonlyArray<Session | undefined>
}

export interface Frozen extends Omit<Migration, "type" | "content"> {
  readonly content: Content
}

export interface View {
  readonly num: number
  readonly owners: ReadonlyArray<number>
  /** By shard. */
  readonly shards: ReadonlyArray<Content | undefined>
  readonly frozen: ReadonlyArray<Frozen>
}

const contentOf = (shard: number, { data, sessions }: Shard): Content => ({
  value: data.get(keys[shard]!) ?? "",
  sessions: clientIds.map((client) => {
    const session = sessions.get(client)
    return session && { seq: session.seq, value: session.value }
  })
})

export const frozenOf = ({ content, from, num, shard, to }: Migration): Frozen => ({
  shard,
  num,
  from,
  to,
  content: contentOf(shard, content)
})

const wrongType = (member: string, value: unknown, type: string): Misuse =>
  new Misuse(`leaves \`${member}\` as ${valueText(value)}, which is no ${type}`)

export const viewOf = ({ config, frozen, shards }: Server): View => {
  if (!isEntry(config, "config")) throw wrongType("config", config, "Config")
  if (!(shards instanceof Map && [...shards].every(([id, shard]) => shardIds.includes(id) && isShard(shard)))) {
    throw wrongType("shards", shards, "Map from a shard's number to a Shard")
  }
  if (!(Array.isArray(frozen) && frozen.every((it) => isEntry(it, "migration")))) {
    throw wrongType("frozen", frozen, "array of Migration")
  }
  return {
    num: config.num,
    owners: [...config.owners],
    shards: shardIds.map((id) => shards.has(id) ? contentOf(id, shards.get(id)!) : undefined),
    frozen: frozen.map(frozenOf).sort((a, b) => a.num - b.num || a.shard - b.shard)
  }
}

const areSame = <A>(a: ReadonlyArray<A>, b: ReadonlyArray<A>, isSame: (a: A, b: A) => boolean): boolean =>
  a.length === b.length && a.every((it, n) => isSame(it, b[n]!))

const isSameContent = (a: Content | undefined, b: Content | undefined): boolean =>
  a === undefined || b === undefined
    ? a === b
    : a.value === b.value && areSame(a.sessions, b.sessions, (x, y) => x?.seq === y?.seq && x?.value === y?.value)

const isSameFrozen = (a: Frozen, b: Frozen): boolean =>
  isSameMigration(a, b) && a.from === b.from && a.to === b.to && isSameContent(a.content, b.content)

/** The first member in which two views differ. */
export const difference = (a: View, b: View): "config" | "shards" | "frozen" | undefined => {
  if (a.num !== b.num || !areSame(a.owners, b.owners, Object.is)) return "config"
  if (!areSame(a.shards, b.shards, isSameContent)) return "shards"
  return areSame(a.frozen, b.frozen, isSameFrozen) ? undefined : "frozen"
}

/** The shards that the group owns, and does not serve. */
export const awaited = (group: number, view: View): ReadonlyArray<number> =>
  shardIds.filter((shard) => view.owners[shard] === group && view.shards[shard] === undefined)

export const stateText = ({ frozen, num, shards }: View): string => {
  const served = shardIds.filter((shard) => shards[shard] !== undefined)
  return `configuration ${num}, shards [${served.join(", ")}], frozen [${frozen.map(({ shard }) => shard).join(", ")}]`
}

/** What a step has changed, for the timeline. */
export const changeText = (group: number, before: View, after: View): string => {
  const without = (a: View, b: View): ReadonlyArray<Frozen> =>
    a.frozen.filter((it) => !b.frozen.some((other) => isSameMigration(it, other)))
  const frozen = without(after, before)
  const changes = shardIds.flatMap((shard) => {
    const [old, now] = [before.shards[shard], after.shards[shard]]
    if (frozen.some((it) => it.shard === shard)) return [`freezes shard ${shard}`]
    if (now === undefined) {
      if (old !== undefined) return [`drops shard ${shard}`]
      return before.owners[shard] !== group && after.owners[shard] === group ? [`waits for shard ${shard}`] : []
    }
    const value = `${keys[shard]} is ${quote(now.value)}`
    return old === undefined ? [`serves shard ${shard}`, value] : old.value === now.value ? [] : [value]
  })
  const deleted = without(before, after)
  if (deleted.length > 0) changes.push(`deletes ${deleted.map(migrationText).join(" and ")}`)
  return changes.length === 0 && before.num !== after.num ? `enters configuration ${after.num}` : changes.join(", ")
}
