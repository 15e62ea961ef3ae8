/** Random moves for a store. Most come in episodes, each of which leads to a situation of `met.ts`. */
import type { Random } from "../../support/Random.ts"
import type { Until } from "../moves/Move.ts"
import { leaderOf } from "../run/healthy.ts"
import type { Run } from "../run/Run.ts"
import type { Calls } from "../service/Calls.ts"
import { clientIds, letters, type Operation } from "../service/Client.ts"
import { keys, serverIds } from "./Store.ts"

export type StoreMove =
  | { readonly move: "call"; readonly call: number; readonly client: number; readonly operation: Operation }
  /** Delivers a request of the call, and loses those to other servers. After the call, it delivers a late copy. */
  | { readonly move: "ask"; readonly call: number; readonly server: number }
  /** Delivers a reply to the call. `age` counts them from the newest, which is 0. */
  | { readonly move: "hear"; readonly call: number; readonly age: number }
  /** The third server hears nothing of it. In a `calm`, that server is down, and every call must finish. */
  | { readonly move: "elect" | "calm"; readonly server: number; readonly peer: number }
  | { readonly move: "replicate"; readonly server: number; readonly peer: number; readonly until: Until }
  | { readonly move: "no-op" | "restart" | "compact"; readonly server: number }

type Moves = ReadonlyArray<StoreMove>

const mostEpisodes = 20

/** The first runs are short, and have no snapshots, so the basic mistakes are found first. */
export function* schedule(raft: Run, calls: Calls, random: Random, number: number): Generator<StoreMove> {
  const episodes = 1 + number % mostEpisodes
  const hasSnapshots = number >= mostEpisodes
  let lastCall = 0
  let writes = 0
  const begin = (client: number, op: Operation["op"], key: string): StoreMove & { readonly call: number } => {
    const operation = op === "get" ? { op, key } : { op, key, value: letters[writes++ % letters.length]! }
    return { move: "call", call: ++lastCall, client, operation }
  }
  const other = (ids: ReadonlyArray<number>, ...taken: Array<number>): number =>
    random.of(ids.filter((id) => !taken.includes(id)))

  for (let left = episodes; left > 0; left--) {
    const leader = leaderOf(raft) ?? (left === episodes ? 1 : random.of(serverIds))
    const peer = other(serverIds, leader)
    const third = other(serverIds, leader, peer)
    const any = random.of(serverIds)
    const key = random.percent(75) ? keys[0]! : random.of(keys)
    const client = random.of(clientIds)
    const anyOp = (): Operation["op"] => random.of(["append", "append", "put", "get"] as const)
    /** A client's call, or the one that it still has. */
    const callOf = (id: number, op: Operation["op"]): readonly [call: number, begins: Moves] => {
      const pending = calls.pending(id)
      if (pending !== undefined) return [pending.id, []]
      const move = begin(id, op, key)
      return [move.call, [move]]
    }
    // A read without the log also fails at a new leader, but the course explains it by a deposed one.
    const isDeposedRead = number === 0 || random.percent(5)
    const [call, begins] = callOf(client, isDeposedRead ? "get" : anyOp())
    const [second, beginsSecond] = callOf(other(clientIds, client), isDeposedRead ? "put" : anyOp())
    const old = calls.all.length > 0 ? random.of(calls.all.slice(-6)).id : call
    const elect = (server: number, voter: number): StoreMove => ({ move: "elect", server, peer: voter })
    const ask = (id: number, server: number): StoreMove => ({ move: "ask", call: id, server })
    const hear = (id: number, age: number = 0): StoreMove => ({ move: "hear", call: id, age })
    const spread = (server: number, to: number): StoreMove => ({ move: "replicate", server, peer: to, until: "quiet" })
    const commit = (id: number, server: number, to: number): Moves => [
      ask(id, server),
      { move: "replicate", server, peer: to, until: "committed" }
    ]
    const serve = (id: number, server: number, to: number): Moves => [...commit(id, server, to), hear(id)]
    const unheard = [...begins, ...commit(call, leader, peer)]
    const overtaking = random.percent(50) ? [...beginsSecond, ...serve(second, leader, peer)] : []
    const retryAt = (server: number): Moves => {
      const voter = server === leader ? peer : leader
      return [elect(server, voter), ...serve(random.percent(70) ? call : old, server, voter)]
    }
    const compact: StoreMove = { move: "compact", server: leader }
    const atDeposed = [
      elect(peer, third),
      ...beginsSecond,
      ...serve(second, peer, third),
      ...begins,
      ask(call, leader),
      hear(call)
    ]
    // The call also reaches the peer, which refuses it. That request arrives again during the client's next call.
    const next = begin(client, anyOp(), key)
    const movedOn = [...begins, ask(call, peer), ...serve(call, leader, peer), next]
    const choices: ReadonlyArray<Moves> = [
      [...unheard, hear(call)],
      [...unheard, ...overtaking, ...retryAt(any)],
      [...begins, ask(call, leader), ...overtaking.slice(0, -2), ...serve(call, leader, peer), hear(second)],
      [...begins, ask(call, any), hear(old, random.below(2)), hear(call, random.below(3))],
      [...overtaking, ...commit(old, leader, peer), hear(old)],
      [
        ...movedOn,
        ...commit(next.call, leader, peer),
        ...commit(call, leader, peer),
        ...serve(next.call, leader, peer)
      ],
      [
        ...movedOn,
        ask(next.call, leader),
        elect(peer, third),
        ...commit(call, peer, third),
        spread(peer, leader),
        hear(next.call)
      ],
      atDeposed,
      // A new leader replaces the entry of the call.
      [
        ...begins,
        ask(call, leader),
        elect(peer, third),
        ...beginsSecond,
        ...serve(second, peer, third),
        spread(peer, leader),
        hear(call)
      ],
      [
        ...begins,
        ask(call, leader),
        elect(peer, third),
        { move: "no-op", server: peer },
        spread(peer, leader),
        hear(call)
      ],
      [...unheard, { move: "restart", server: any }],
      [...begins, { move: "calm", server: any, peer: other(serverIds, any) }],
      ...hasSnapshots
        ? [
          [...unheard, compact, ...overtaking, { move: "restart", server: leader }, ...retryAt(leader)],
          [...unheard, ...overtaking, compact, spread(leader, third), ...retryAt(third)],
          [{ move: "compact", server: any }]
        ] as const
        : []
    ]
    yield elect(leader, peer)
    yield* isDeposedRead ? atDeposed : random.of(choices).filter(() => random.percent(95))
  }

  // The run ends with a read of each key at each server.
  for (const server of serverIds) {
    const calm: StoreMove = { move: "calm", server, peer: other(serverIds, server) }
    yield calm
    for (const key of keys) yield begin(random.of(clientIds), "get", key)
    yield calm
  }
}
