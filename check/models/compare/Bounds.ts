/**
 * The named bounds of a model, as commands print them and accept them as flags. `--servers 3 --terms 2` turns a model
 * of the table into a custom model.
 */
import * as Data from "effect/Data"
import * as Runtime from "effect/Runtime"
import { successors } from "../../tools/explorer/Naive.ts"
import { budget, calls, changes, most, restarts } from "../families/Bound.ts"
import type { Bound } from "../families/Bound.ts"
import { familyOf } from "../families/registry.ts"
import type { FamilySpec } from "../families/registry.ts"
import { ModelSpec } from "../table/Table.ts"
import type { DiskSpec, KVSpec, OneOfTwoSpec, RaftSpec, ShardsSpec } from "../table/Table.ts"
import { modelOf } from "./Layer.ts"

/** The error for bounds that are invalid, for every model or for this one. */
export class BoundsRefused extends Data.TaggedError("BoundsRefused")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 2
}

/** Ids end in one digit, so their order as texts is that of their numbers. */
const mostIds = 9

/** Commands of this length over as many values are some hundred; one more of either, and they are thousands. */
const mostTogether = 4

/** Ways in which budgets can be used up that the explorer can number. */
const mostCombinations = 2 ** 31

const snapshots = "snapshots"

const servers = <Spec extends RaftSpec | KVSpec>(): Bound<Spec> => ({
  about: "number of servers",
  least: 1,
  most: mostIds,
  of: (spec) => spec.servers,
  set: (spec, to) => ({ ...spec, servers: to })
})

/** The first `count` of these, and of some more where they don't suffice. */
const valuesFrom = (values: ReadonlyArray<string>, count: number): ReadonlyArray<string> =>
  [...new Set([...values, "x", "y", "z", "w"])].slice(0, count)

/** Those of a model of spec/World.tla. */
const raftBounds: Readonly<Record<string, Bound<RaftSpec>>> = {
  servers: servers(),
  terms: {
    about: "highest term in which a server starts an election",
    least: 0,
    most,
    of: (spec) => spec.maxTerm,
    set: (spec, to) => ({ ...spec, maxTerm: to })
  },
  requests: {
    about: "maximum number of client requests",
    least: 0,
    most,
    of: ({ left }) => left.requests,
    // Some models ask for nothing, and have no values to ask for.
    set: (spec, to) => ({
      ...spec,
      values: to > 0 && spec.values.length === 0 ? valuesFrom([], 1) : spec.values,
      left: { ...spec.left, requests: to }
    })
  },
  values: {
    about: "number of distinct values in client requests",
    least: 0,
    most: mostTogether,
    of: ({ values }) => values.length,
    set: (spec, to) => ({ ...spec, values: valuesFrom(spec.values, to) })
  },
  together: {
    about: "maximum number of requests that a leader batches in one step",
    least: 1,
    most: mostTogether,
    of: (spec) => spec.together,
    set: (spec, to) => ({ ...spec, together: to })
  },
  heartbeats: budget("heartbeats", "heartbeats"),
  restarts: budget("restarts", restarts),
  snapshots: budget("snapshots", snapshots)
}

/** Those of a model of spec/OneOfTwo.tla. */
const oneOfTwoBounds: Readonly<Record<string, Bound<OneOfTwoSpec>>> = {
  restarts: budget("restarts", restarts),
  changes: budget("changes", changes)
}

const opens = "requests to open a session"

const clocks = <Spec extends KVSpec | ShardsSpec>(): Bound<Spec> => ({
  about: "number of clock values on leaders, each more than a session timeout after the last",
  least: 1,
  most: mostIds,
  of: ({ clock }) => clock.length,
  set: (spec, to) => ({
    ...spec,
    clock: Array.from(
      { length: to },
      (_, n) => spec.clock[n] ?? (spec.clock.at(-1) ?? 0) + (n - spec.clock.length + 1) * (spec.timeout + 4)
    )
  })
})

/** Those of a model of spec/ReplicatedKV.tla. */
const kvBounds: Readonly<Record<string, Bound<KVSpec>>> = {
  servers: servers(),
  clients: {
    about: "number of clients; added clients use the operations of the original clients",
    least: 1,
    most: mostIds,
    of: ({ operations }) => Object.keys(operations).length,
    set: (spec, to) => {
      const known = Object.values(spec.operations)
      return {
        ...spec,
        operations: Object.fromEntries(Array.from({ length: to }, (_, n) => [`c${n + 1}`, known[n % known.length]!]))
      }
    }
  },
  opens: budget("opens", opens),
  calls: budget("calls", calls),
  retries: budget("retries", "client retries"),
  entries: budget("entries", "log entries"),
  snapshots: budget("snapshots", snapshots),
  restarts: budget("restarts", restarts),
  clocks: clocks()
}

/** Those of a model of spec/ShardedKV.tla. */
const shardsBounds: Readonly<Record<string, Bound<ShardsSpec>>> = {
  opens: budget("opens", opens),
  calls: budget("calls", calls),
  copies: budget("copies", "copies of a shard that is still served, or of its later changes"),
  terms: budget("terms", "leader changes in groups"),
  clocks: clocks(),
  pieces: {
    about: "number of chunks in a shard migration",
    least: 1,
    most: 2,
    of: ({ pieces }) => pieces,
    set: (spec, to) => ({ ...spec, pieces: to === 1 ? 1 : 2 })
  }
}

/** Those of a model of spec/Disk.tla. */
const diskBounds: Readonly<Record<string, Bound<DiskSpec>>> = {
  saves: budget("saves", "saved records"),
  segments: budget("segments", "new log segments"),
  compactions: budget("compactions", "log compactions"),
  fails: budget("fails", "failed disk operations"),
  crashes: budget("crashes", "power cuts"),
  damages: budget("damages", "corruptions (bit flips)")
}

/** The bounds of the layers that are not in the registry of families. */
const byLayer = { raft: raftBounds, "one-of-two": oneOfTwoBounds, kv: kvBounds, disk: diskBounds, shards: shardsBounds }

const isFamily = (layer: ModelSpec["layer"]): layer is FamilySpec["layer"] => !(layer in byLayer)

const boundsFor = (layer: ModelSpec["layer"]): Readonly<Record<string, Bound<ModelSpec>>> =>
  (isFamily(layer) ? familyOf(layer).bounds : byLayer[layer]) as Readonly<Record<string, Bound<ModelSpec>>>

const layers = ModelSpec.members.map(({ fields }) => fields.layer.literal)

/** What each bound of any model is, by name. */
export const boundNames: Readonly<Record<string, string>> = Object.fromEntries(
  Array.from(
    Map.groupBy(layers.flatMap((layer) => Object.entries(boundsFor(layer))), ([name]) => name),
    ([name, bounds]) => [name, [...new Set(bounds.map(([, { about }]) => about))].join(", or ")]
  )
)

/** The bounds of a model, by name. */
export const boundsOf = (spec: ModelSpec): Readonly<Record<string, number>> =>
  Object.fromEntries(Object.entries(boundsFor(spec.layer)).map(([name, { of }]) => [name, of(spec)]))

/**
 * The model with other bounds. What is pinned for it is gone, for it is about others. Throws `BoundsRefused` when the
 * model has no such bound, can't have such a value, can't begin, or is at its end then.
 */
export const withBounds = (spec: ModelSpec, bounds: Readonly<Record<string, number>>): ModelSpec => {
  const known = boundsFor(spec.layer)
  const { pinned: _, ...rest } = Object.entries(bounds).reduce((changed, [name, to]) => {
    const bound = known[name]
    if (bound === undefined) {
      throw new BoundsRefused({
        message: `--${name}: ${spec.name} has no such bound (it has ${Object.keys(known).join(", ")})`
      })
    }
    if (!Number.isInteger(to) || to < bound.least || to > bound.most) {
      throw new BoundsRefused({ message: `--${name} ${to}: expected ${bound.least} to ${bound.most}` })
    }
    return bound.set(changed, to)
  }, spec)
  const own: ModelSpec = { ...rest, edges: false }
  const given = Object.entries(bounds).map(([name, to]) => `--${name} ${to}`).join(" ")
  if (Object.values(own.left).reduce((product, n) => product * (n + 1), 1) > mostCombinations) {
    throw new BoundsRefused({ message: `${given}: these bounds together are too large to explore ${spec.name}` })
  }
  if (successorsOfRoot(own, given) === 0) {
    throw new BoundsRefused({ message: `${given}: within these bounds nothing can happen in ${spec.name}` })
  }
  return own
}

const successorsOfRoot = (spec: ModelSpec, given: string): number => {
  try {
    const model = modelOf(spec)
    return successors(model, model.root).length
  } catch (error) {
    const root = spec.root.length === 0 ? "" : `, which starts after "${spec.root.join("; ")}"`
    throw new BoundsRefused({ message: `${given}: not possible in ${spec.name}${root}: ${(error as Error).message}` })
  }
}
