/** The cost of two-shard writes, counted on virtual time. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { makeClerk } from "../../../../../src/client/Clerk.ts"
import * as RemoteServers from "../../../../../src/client/RemoteServers.ts"
import { KeyQueue } from "../../../../../src/shell/queueing/KeyQueue.ts"
import { addressOf } from "../../../../../check/runs/simulation/system/Server.ts"
import type { SystemWorld } from "../../../../../check/runs/simulation/system/SystemWorld.ts"
import { clusterOf, connectTo, inProcess, keyOf, untilServing } from "./Cluster.ts"

export interface CostPlan {
  readonly clients: number
  readonly kind: "library" | "redis"
  /** Whether all clients write the same two keys. */
  readonly isContended: boolean
  readonly writes: number
}

export interface WriteCost {
  /** For each write: the `prepare` and `decide` requests, the log entries, the Raft messages and the virtual milliseconds. */
  readonly requests: number
  readonly entries: number
  readonly messages: number
  readonly ms: number
  /** The difference between the most and the fewest writes of a client. */
  readonly spread: number
}

const writerOf = Effect.fnUntraced(function*(world: SystemWorld, { isContended, kind }: CostPlan, n: number) {
  const pairs = [1, 3].map((shard) => [keyOf(shard, isContended ? 1 : n), `${n}`] as const)
  if (kind === "redis") {
    const send = yield* connectTo(world.ids[n % world.ids.length]!)
    return Effect.map(send(["MSET", ...pairs.flat()]), ({ type }) => type !== "error")
  }
  const servers = new Map(world.ids.map((id) => [id, addressOf(id)]))
  const clerk = yield* Effect.provideContext(makeClerk(), yield* Layer.build(RemoteServers.layer({ servers })))
  return Effect.isSuccess(clerk.swap([], pairs))
})

export const writeCost = (plan: CostPlan): WriteCost => {
  let [requests, messages] = [0, 0]
  const world = clusterOf(true, 1, (what) => void (messages += Number(what === "messages")))
  const warmUp = 3 * plan.clients
  const done: Array<Omit<WriteCost, "spread"> & { readonly client: number }> = []
  const committed = (log: string): number => Math.max(...world.statusesOf(log).map(({ commitIndex }) => commitIndex))
  const keepWriting = Effect.fnUntraced(function*(client: number) {
    const write = yield* writerOf(world, plan, client)
    while (done.length <= warmUp + plan.writes) {
      if (!(yield* write)) world.violate("Available", `a write of client ${client} has failed`)
      done.push({ client, requests, messages, entries: committed("1") + committed("2"), ms: world.now })
    }
  })
  const clients = Array.from({ length: plan.clients }, (_, n) => inProcess(`c${n}`, keepWriting(n)))
  const { submit } = KeyQueue.prototype
  KeyQueue.prototype.submit = function(this: KeyQueue, ...args: Parameters<typeof submit>) {
    requests++
    return submit.apply(this, args)
  } as typeof submit
  try {
    const violation = world.run(
      Effect.andThen(untilServing(world), Effect.all(clients, { concurrency: "unbounded", discard: true })),
      300_000
    )
    if (violation !== undefined) throw new Error(`${violation.property}: ${violation.detail}`)
  } finally {
    KeyQueue.prototype.submit = submit
  }
  const measured = done.slice(warmUp, warmUp + plan.writes + 1)
  const each = (what: "entries" | "messages" | "ms" | "requests"): number =>
    (measured.at(-1)![what] - measured[0]![what]) / plan.writes
  const shares = clients.map((_, n) => measured.filter(({ client }) => client === n).length)
  return {
    requests: each("requests"),
    entries: each("entries"),
    messages: each("messages"),
    ms: each("ms"),
    spread: Math.max(...shares) - Math.min(...shares)
  }
}
