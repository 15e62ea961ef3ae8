/** The types of machines that have a `previous`, and of their reads. Only the type checker reads this file. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { defineMachine, layer, open, start } from "lockstep/replica"
import type { EffectNode, Node } from "lockstep/replica"

type Same<A, B> = 0 extends 1 & A ? false : [A, B] extends [B, A] ? true : false

const count = { name: "count", command: Schema.Int }
const total = { ...count, state: Schema.Struct({ total: Schema.Int }), initial: { total: 0 } }

const v1 = defineMachine({ ...count, version: 1, state: Schema.Int, initial: 0, apply: (s, n) => [s + n, "added"] })
const v2 = defineMachine({
  ...total,
  version: 2,
  previous: v1,
  migrate: (old) => ({ total: old }),
  apply: (s, n) => [{ total: s.total + n }, "added"]
})
const v3 = defineMachine({ ...v2, version: 3, previous: v2, migrate: (old) => old })

export const reads = async (): Promise<void> => {
  const node = await start(v3, { data: "data" })
  const sum = await node.read((state) => state.total, {
    signal: AbortSignal.timeout(1000),
    previous: (old) => {
      true satisfies Same<typeof old, { readonly total: number }>
      return old.total
    }
  })
  true satisfies Same<typeof sum, number>
  await node.readStale((state) => state.total, {
    previous: [(old) => old.total, (oldest, { index }) => {
      true satisfies Same<typeof oldest, number>
      return oldest + index
    }]
  })
  // @ts-expect-error Both queries must return one type.
  await node.read((state) => state.total, { previous: (old) => String(old.total) })
  // @ts-expect-error The state of previous is no number.
  await node.readWithContext((state) => state.total, { previous: (old: number) => old })
  await node.read<number>((state) => state.total)
}

export const effects = Effect.flatMap(open(v2, { data: "data" }), (node) =>
  node.read((state) => state.total, {
    previous: (old) => {
      true satisfies Same<typeof old, number>
      return old
    }
  }))

/** Machines and nodes that differ only in their `previous` have one type. */
export const deployments = async (isNew: boolean): Promise<Node<{ readonly total: number }, number, string>> => {
  let machine = v2
  let node = await start(machine, { data: "data" })
  machine = v3
  node = await start(v3, { data: "data" })
  node = await start(isNew ? v3 : machine, { data: "data" })
  return node
}

class Count extends Context.Service<Count, EffectNode<{ readonly total: number }, number, string>>()("Count") {}
layer(Count, v2, { data: "data" })
