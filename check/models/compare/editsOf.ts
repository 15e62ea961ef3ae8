/** Which constants of an exported model its user may edit. Every constant that is not listed here is fixed. */
import { leftOf } from "../families/RaftModel.ts"
import { serverIds } from "../scenarios/cluster/Cluster.ts"
import { toTla } from "../table/Encode.ts"
import type { KVSpec, ModelSpec, RaftSpec, ShardsSpec, WorldSpec } from "../table/Table.ts"

export type Id = string | number

export interface Edits {
  /** The constants of the configuration on which no literal of the module depends. */
  readonly free: ReadonlyArray<string>
  /** The sets over which actions range, as TLA+ expressions, with their elements in this model. */
  readonly ranges?: Readonly<Record<string, ReadonlyArray<Id>>>
  /** The initial state in terms of the constants, in place of the literal one. */
  readonly root?: string
  /** What the specification takes for granted about the free constants: a formula, and its message. */
  readonly conditions?: ReadonlyArray<readonly [formula: string, message: string]>
}

const upTo = (last: number): ReadonlyArray<number> => Array.from({ length: last }, (_, n) => n + 1)

const record = (fields: Readonly<Record<string, string>>): string =>
  `[${Object.entries(fields).map(([name, value]) => `${name} |-> ${value}`).join(",\n   ")}]`

const hasOperations = [
  "Client \\subseteq DOMAIN Operation",
  "Each client needs its operations in MCOperation."
] as const

const worldEdits = (spec: WorldSpec, ...more: ReadonlyArray<string>): Edits => ({
  free: ["Value", "MaxTerm", ...more],
  ranges: { Server: serverIds(spec.servers) }
})

const raftEdits = (spec: RaftSpec): Edits => {
  // The state after a scenario depends on the other constants.
  if (spec.root.length > 0) return worldEdits(spec, "Together")
  const edits = worldEdits(spec, "Together", "ApplyAlone", "Prune")
  // A first configuration and a membership change name their servers.
  if (spec.first !== undefined || (spec.change ?? []).length > 0) return edits
  const root = record({
    servers: "[i \\in Server |-> InitServer(i, Configuration(<<Server>>, {}))]",
    messages: "{}",
    left: toTla(leftOf(spec)),
    ghost: "[committed |-> <<>>, leaders |-> {}, reads |-> {}]"
  })
  return { ...edits, free: [...edits.free, "Server"], root }
}

const kvEdits = ({ left, operations, root, servers }: KVSpec): Edits => {
  const ranges = { Server: serverIds(servers), Client: Object.keys(operations) }
  if (root.length > 0) return { free: ["Clock"], ranges }
  return {
    free: ["Contact", "Clock", "Server", "Client", "Timeout"],
    ranges,
    conditions: [["Contact \\in Server", "Contact must be an element of Server."], hasOperations],
    root: record({
      log: "<<>>",
      servers: "[i \\in Server |-> InitServer]",
      clients: "[c \\in Client |-> InitClient]",
      messages: "{}",
      left: toTla(left),
      ghost: "[kv |-> InitKV, answers |-> <<>>]"
    })
  }
}

const shardsEdits = ({ epoch, groups, left, operations, root }: ShardsSpec): Edits => {
  const ranges = { Group: upTo(groups), Client: Object.keys(operations) }
  if (root.length > 0) return { free: ["Clock"], ranges }
  return {
    free: ["Clock", "Pieces", "Client", "Timeout"],
    ranges,
    conditions: [["Pieces \\in {1, 2}", "Pieces must be 1 or 2."], hasOperations],
    root: record({
      configs: "<<>>",
      groups: `[i \\in Group |-> ${epoch === undefined ? "" : `[epoch |-> ${epoch}] @@ `}InitGroup]`,
      logs: "[i \\in Group |-> InitLogs]",
      clients: "[c \\in Client |-> [s \\in Shard |-> InitClient]]",
      terms: "[i \\in Group |-> <<InitLeader>>]",
      messages: "{}",
      left: toTla(left)
    })
  }
}

export const editsOf = (spec: ModelSpec): Edits => {
  switch (spec.layer) {
    case "raft":
      return raftEdits(spec)
    case "kv":
      return kvEdits(spec)
    case "shards":
      return shardsEdits(spec)
    case "one-of-two":
      return worldEdits(spec, "Together")
    case "saving":
      return worldEdits(spec)
    case "reads":
      return {
        ...worldEdits(spec, "Reader"),
        conditions: [["Reader \\subseteq Server", "Reader must be a subset of Server."]]
      }
    case "clocks":
      return {
        ...worldEdits(spec, "ElectionTimeout", "Drift", "End"),
        conditions: [
          ["Drift >= 1", "Drift must be at least 1."],
          [
            "Settings.lease <= ElectionTimeout - 2 * Drift",
            "The lease in MCSettings must be at most ElectionTimeout - 2 * Drift."
          ]
        ]
      }
    case "identity":
      return {
        free: ["Server", "Restless", "Restored"],
        ranges: { Server: serverIds(spec.servers) },
        conditions: [["Restless \\subseteq Server", "Restless must be a subset of Server."]]
      }
    case "origins":
      return { free: ["Old", "Founders", "Target", "Patient"], ranges: { Servers: Object.keys(spec.lists) } }
    case "controller":
      return {
        free: ["Shards", "Admin", "Changes"],
        ranges: { Admin: spec.admins }
      }
    case "transactions":
      return {
        free: [],
        ranges: { Client: Object.keys(spec.operations), "1 .. Shards": upTo(Math.max(...Object.values(spec.shardOf))) }
      }
    case "log-time":
      return {
        free: ["TTL", "Rates", "Period", "Lag", "Horizon"],
        conditions: [["1 \\in Rates /\\ 0 \\notin Rates", "The least of Rates must be 1."]]
      }
    case "locks":
      return { free: ["Client", "Lease", "Pause"], ranges: { Client: spec.clients, Pause: spec.pause } }
    case "epochs":
      return { free: ["Sharded"], ranges: { "1 .. Budgets.backups": upTo(spec.left.backups) } }
    case "digests":
      return {
        free: ["Last"],
        ranges: { Servers: [...new Set([...spec.configuration.voters.flat(), ...spec.configuration.learners])] }
      }
    case "versions":
      return {
        free: ["Newest"],
        ranges: { Servers: [...spec.founders, ...spec.joining], "1 .. Newest": upTo(spec.newest) }
      }
    case "migrations":
      return { free: ["Newest"], ranges: { Servers: spec.founders, "1 .. Newest": upTo(spec.newest) } }
    case "rehearsals":
      return { free: [], ranges: { Servers: spec.founders } }
    case "watch":
      return { free: ["Patience"], ranges: { Servers: Object.keys(spec.groupOf) } }
    case "watched-keys":
      return { free: ["First"], ranges: { Servers: serverIds(spec.servers), Names: spec.names } }
    case "disk":
      return { free: [] }
  }
}
