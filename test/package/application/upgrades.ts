/** The types of machines that have a `previous`, and of their reads. Only the type checker reads this file. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { defineMachine, layer, open, start } from "lockstep/replica"
import type { EffectNode, Node, StateMachine } from "lockstep/replica"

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

// @ts-expect-error The state has another type, and migrate is missing.
defineMachine({ ...total, version: 2, previous: v1, apply: (s) => [s, "added"] })

// @ts-expect-error The same holds for a copy of a machine.
defineMachine({ ...v2, previous: v1 })

declare const isUpgrading: boolean
// @ts-expect-error The same holds for a conditional spread.
defineMachine({ ...total, version: 2, ...(isUpgrading ? { previous: v1 } : {}), apply: (s) => [s, "added"] })

// @ts-expect-error The field is misspelled.
defineMachine({ ...total, version: 2, previous: v2, migrat: () => 0, apply: (s) => [s, "added"] })

const holding = <S>(state: Schema.Codec<S, unknown>, initial: NoInfer<S>): StateMachine<S, number, null> =>
  defineMachine({ ...count, version: 1, state, initial, apply: (s) => [s, null] })
const byName = holding(Schema.HashMap(Schema.String, Schema.Int), HashMap.empty())
// @ts-expect-error The keys have another type.
defineMachine({ ...holding(Schema.HashMap(Schema.Int, Schema.Int), HashMap.empty()), previous: byName })
// @ts-expect-error The values have another type.
defineMachine({ ...holding(Schema.HashMap(Schema.String, Schema.String), HashMap.empty()), previous: byName })
// @ts-expect-error The collection has another type.
defineMachine({ ...holding(Schema.ReadonlyMap(Schema.String, Schema.Int), new Map()), previous: byName })
const maybe = holding(Schema.Option(Schema.Int), Option.none())
// @ts-expect-error The optional value has another type.
defineMachine({ ...holding(Schema.Option(Schema.String), Option.none()), previous: maybe })

const wider = { ...count, version: 3, previous: v2, initial: { total: 0, fee: 0 } }
const Fee = Schema.Struct({ total: Schema.Int, fee: Schema.Int })
// @ts-expect-error The old state lacks a field.
defineMachine({ ...wider, state: Fee, apply: (s) => [s, "added"] })
defineMachine({
  ...wider,
  state: Schema.Struct({ total: Schema.Int, fee: Schema.optionalKey(Schema.Int) }),
  apply: (s) => [s, "added"]
})

const same = { ...total, version: 3, previous: v2 }
// @ts-expect-error Until the group has moved, the results are strings.
defineMachine({ ...same, apply: (s) => [s, { ok: true }] })
// @ts-expect-error A migration does not convert results.
defineMachine({ ...same, migrate: (old) => old, result: Schema.Int, apply: (s) => [s, 1] })
defineMachine({ ...same, apply: (s, n) => n > 0 ? [s, { ok: true }] : [s, "refused"] })
defineMachine({ ...same, result: Schema.NullOr(Schema.String), apply: (s) => [s, null] })
defineMachine({ ...same, apply: (s): [{ total: number }, string | { ok: boolean }] => [s, { ok: true }] })
// A caller has no result to use.
defineMachine({ ...same, apply: (s) => [s, null] })
// The versions share no command, so no old result reaches a caller.
defineMachine({ ...same, command: Schema.String, apply: (s) => [s, { ok: true }] })

const answers = defineMachine({ ...total, version: 1, apply: (s, n) => n > 0 ? [s, "yes"] : [s, "no"] })
defineMachine({ ...total, version: 2, previous: answers, apply: (s, n) => n > 1 ? [s, "yes"] : [s, "no"] })
defineMachine({
  ...total,
  version: 2,
  previous: answers,
  apply: (s, n) => n > 1 ? [s, n > 2 ? "yes" : "no"] : [s, null]
})

// The compiler has widened the old results to string.
defineMachine({ ...same, result: Schema.Literals(["added"]), apply: (s) => [s, "added" as const] })

const json = defineMachine({ ...count, version: 1, state: Schema.Json, initial: null, apply: (s) => [s, s] })
defineMachine({ ...json, version: 2, previous: json })

export const raised = <S, C, R>(previous: StateMachine<S, C, R>): StateMachine<S, C, R> =>
  defineMachine({ ...previous, version: previous.version + 1, previous })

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

// @ts-expect-error A query is not an object of options.
Effect.flatMap(open(v2, { data: "data" }), (node) => node.read((state) => state.total, (old: number) => old))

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
