/** The TLC module for a model of the sharded store: the constants of spec/ShardedKV.tla and the properties to check. */
import { properties } from "../shards/Properties.ts"
import { specificationFor } from "../shards/ChunkReplies.ts"
import { lockOf } from "../../../src/shards/LegacyLocks.ts"
import { toTla } from "../table/Encode.ts"
import { complete } from "./KVModule.ts"
import { checked, nextOf, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { boundsOf } from "./ShardsModel.ts"
import type { ShardsModelWorld } from "./ShardsModel.ts"
import type { ShardsSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"

/** The world as a record of the specification's variables. */
export const tlaOfWorld = ({ shardOf }: ShardsSpec, { actors: [world], left }: ShardsModelWorld): string => {
  const { clients, configs, groups, logs, messages, terms } = complete(world!, Object.keys(shardOf)) as
    & typeof world
    & object
  // (A configuration's `groups` are a set, and the world's a function from their numbers.)
  return `[groups |-> ${toTla(groups)}, ${toTla({ configs, logs, clients, terms, messages, left }).slice(1)}`
}

/** Locks and the epoch have keys that TLA+ can't write. These are their prefixes in the code and in the specification. */
const prefixes = [[lockOf(""), "lock_"], ["\0epoch", "epoch_"]] as const
const withNames = (text: string): string =>
  prefixes.reduce(
    (all, [ours, theirs]) => all.replaceAll(JSON.stringify(ours).slice(1, -1), theirs).replaceAll(ours, theirs),
    text
  )

/** A value as TLC has it, with the names that the code has for those keys. */
export const withCodeNames = (value: Value): Value => {
  if (typeof value === "string") {
    const [ours = "", theirs = ""] = prefixes.find(([, prefix]) => value.startsWith(prefix)) ?? []
    return ours + value.slice(theirs.length)
  }
  if (typeof value !== "object") return value
  if (Array.isArray(value)) return value.map(withCodeNames)
  return Object.fromEntries(
    Object.entries(value).map(([name, v]) => [withCodeNames(name) as string, withCodeNames(v as Value)])
  )
}

export const shardsModule = (spec: ShardsSpec, root: ShardsModelWorld): Module => {
  const bounds = boundsOf(spec)
  const { clock, down, groups, operations, pieces, plan, shardOf, shards, timeout } = bounds
  const clients = Object.keys(operations)
  const ids = Array.from({ length: groups }, (_, n) => n + 1)
  const { actions, module } = specificationFor(spec.left)
  const named = (of: "client" | "group") => actions.filter((action) => action.of === of).map(({ name }) => name)
  return {
    name: "MC",
    tla: withNames(`---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS ${module}, TLC

MCOperation == [${clients.map((c) => `${c} |-> {${operations[c]!.map(toTla).join(", ")}}`).join(", ")}]
MCShardOf == ${toTla(shardOf)}
MCLockOf == ${
  toTla(Object.fromEntries(Object.keys(shardOf).map((key) => [key, lockOf(key) in shardOf ? lockOf(key) : key])))
}
MCPlan == <<
${plan.map((possible) => `  {${possible.map(toTla).join(",\n   ")}}`).join(",\n")}>>
MCRoot == ${tlaOfWorld(spec, root)}
${
  nextOf([
    ...clients.map((id) => ({ id, actions: named("client") })),
    ...ids.map((id) => ({ id, actions: named("group") }))
  ])
}====
`),
    cfg: withNames(`SPECIFICATION MCSpec
CONSTANTS
  Nil = Nil
  Key = ${stringSet(Object.keys(shardOf))}
  Shards = ${shards}
  Group = {${ids.join(", ")}}
  Client = ${stringSet(clients)}
  Timeout = ${timeout}
  Clock = {${clock.join(", ")}}
  Down = {${down.join(", ")}}
  Pieces = ${pieces}
  Operation <- MCOperation
  ShardOf <- MCShardOf
  LockOf <- MCLockOf
  Plan <- MCPlan
  Root <- MCRoot
CHECK_DEADLOCK FALSE
`) + checked(properties(bounds))
  }
}
