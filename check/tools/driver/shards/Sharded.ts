/** What the student's `shards.ts` exports. The example of that name documents each method. */
import { type Client, type ClientHost, type Reply, type Request, requestText } from "../service/Client.ts"

export interface Config {
  readonly type: "config"
  readonly num: number
  readonly owners: ReadonlyArray<number>
}

export interface Session {
  readonly seq: number
  readonly value: string
}

export interface Shard {
  readonly data: ReadonlyMap<string, string>
  readonly sessions: ReadonlyMap<number, Session>
}

/** Names a migration: the configuration `num` moves the shard. */
export interface MigrationId {
  readonly shard: number
  readonly num: number
}

export interface Migration extends MigrationId {
  readonly type: "migration"
  readonly from: number
  readonly to: number
  readonly content: Shard
}

export interface Confirmation extends MigrationId {
  readonly type: "confirmation"
}

export type ShardRequest = Request & { readonly type: "request" }
export type Entry = ShardRequest | Config | Migration | Confirmation

export interface ServerHost {
  query(num?: number): Config | undefined
  propose(entry: Entry): void
  send(group: number, message: Migration | Confirmation): void
  reply(client: number, reply: Reply): void
}

export interface Server {
  readonly config: Config
  readonly shards: ReadonlyMap<number, Shard>
  readonly frozen: ReadonlyArray<Migration>
  receive(message: Exclude<Entry, Config>): void
  tick(): void
  serve(request: ShardRequest): void
  reconfigure(config: Config): void
  install(migration: Migration): void
  forget(confirmation: Confirmation): void
  snapshot(): unknown
  restore(snapshot: unknown): void
}

export interface Sharded {
  readonly rebalance: (owners: Array<number>, groups: Array<number>) => unknown
  readonly Client: new(id: number, host: ClientHost & { query(): Config }) => Client
  readonly Server: new(group: number, host: ServerHost) => Server
}

export const groupIds: ReadonlyArray<number> = [1, 2, 3]
/** The key of each shard. */
export const keys: ReadonlyArray<string> = ["x", "y", "z"]
export const shardIds: ReadonlyArray<number> = [...keys.keys()]

export const shardOf = ({ operation }: Pick<Request, "operation">): number => keys.indexOf(operation.key)

/** The method that applies each type of entry. */
export const appliers = {
  request: "serve",
  config: "reconfigure",
  migration: "install",
  confirmation: "forget"
} as const

export const applyEntry = (server: Server, entry: Entry): void =>
  server[appliers[entry.type]](structuredClone(entry) as never)

export const isSameMigration = (a: MigrationId, b: MigrationId): boolean => a.shard === b.shard && a.num === b.num

export const migrationText = ({ num, shard }: MigrationId): string => `shard ${shard} for configuration ${num}`

export const entryText = (entry: Entry): string => {
  if (entry.type === "request") return requestText(entry)
  if (entry.type === "config") return `configuration ${entry.num}`
  return `${entry.type === "confirmation" ? "confirmation of " : ""}${migrationText(entry)}`
}
