/** Generates the history of a correct service. */
import type { Json, Operation } from "../../entries/linearizability.ts"
import { modelOf } from "./models.ts"
import type { ModelName } from "./models.ts"

export interface Load {
  readonly calls: number
  readonly clients: number
  readonly keys?: number
  readonly seed: number
  /** The fraction of the calls that time out. Half of those take effect. */
  readonly timeouts?: number
}

/** Chooses the call with this index. `below` returns a random whole number under its argument. */
type Draw = (below: (limit: number) => number, index: number) => readonly [op: string, value: Json]

const draws = {
  register: (below) => below(2) === 0 ? ["read", null] : ["write", below(2)],
  appends: (below, index) => below(2) === 0 ? ["get", null] : [below(8) === 0 ? "put" : "append", `v${index} `],
  bank: (below) => {
    const account = below(5)
    const from = "abcde"[account]!
    if (below(2) === 0) return ["balance", from]
    return ["transfer", { amount: 1 + below(9), from, to: "abcde"[(account + 1 + below(4)) % 5]! }]
  },
  set: (below) => below(10) === 0 ? ["size", null] : [["add", "remove", "has"][below(3)]!, below(16)],
  orders: (below) => below(2) === 0 ? ["get", null] : [below(3) === 0 ? "restock" : "order", 1 + below(5)],
  // More dequeues keep the queue short. The orders of a long queue are too many for any general search.
  queue: (below, index) => below(5) < 2 ? ["enqueue", index] : ["dequeue", null]
} satisfies Partial<Record<ModelName, Draw>>

export type SimulatedModel = keyof typeof draws

export const simulate = (
  model: SimulatedModel,
  { calls, clients, keys = 1, seed, timeouts = 0 }: Load
): ReadonlyArray<Operation> => {
  // Park and Miller's generator.
  const fraction = (): number => (seed = seed * 48_271 % 0x7fff_ffff) / 0x7fff_ffff
  const below = (limit: number): number => Math.floor(fraction() * limit)
  const { init, program } = modelOf(model)
  const history: Array<Operation> = []
  const states = new Map<string, unknown>()
  let time = 0

  /** Other clients run between the call, its effect and its return. */
  function* run(client: number): Generator<void> {
    const [op, value] = draws[model](below, history.length)
    const x: Operation = { client, op, key: `k${below(keys)}`, value, call: time, return: null, output: null }
    const index = history.push(x) - 1
    const timesOut = fraction() < timeouts
    yield
    const [next, output] = program[op]!(states.get(x.key) ?? init, value as never)
    if (!timesOut || below(2) === 0) states.set(x.key, next)
    yield
    if (!timesOut) history[index] = { ...x, return: time, output: output as Json }
  }

  const pending = new Map<number, Generator<void>>()
  for (; history.length < calls || pending.size > 0; time++) {
    const client = below(clients)
    if (!pending.has(client) && history.length < calls) pending.set(client, run(client))
    if (pending.get(client)?.next().done) pending.delete(client)
  }
  return history
}
