/** A machine with three versions, whose reads have a query for each version. */
import { Context, Effect, Schema } from "effect"
import { defineMachine, layer, open, start } from "lockstep/replica"
import type { EffectNode, Node, ReadOptions, StateMachine } from "lockstep/replica"

const orders = { name: "orders", command: Schema.String }
const Book = Schema.Struct({ open: Schema.Array(Schema.String) })
type Book = typeof Book.Type

const v1 = defineMachine({ ...orders, version: 1, state: Schema.Int, initial: 0, apply: (n) => [n + 1, n] })

const v2 = defineMachine({
  ...orders,
  version: 2,
  previous: v1,
  state: Schema.Array(Schema.String),
  initial: [],
  migrate: (count) => Array.from({ length: count }, () => "unknown"),
  apply: (items, item) => [[...items, item], items.length]
})

const v3 = defineMachine({
  ...orders,
  version: 3,
  previous: v2,
  state: Book,
  initial: { open: [] },
  migrate: (items) => ({ open: items }),
  apply: (book, item) => item === "" ? [book, "empty"] : [{ open: [...book.open, item] }, book.open.length]
})

export const v4: StateMachine<Book, string, number | string> = defineMachine({ ...v3, oldestVersion: 3 })

export const count = async (): Promise<number> => {
  await using node = await start(v3, { data: "data" })
  return await node.read((book) => book.open.length, {
    signal: AbortSignal.timeout(1000),
    previous: [(items) => items.length, (total) => total]
  })
}

const ofItems: ReadOptions<number, [ReadonlyArray<string>]> = { previous: (items, { index }) => items.length + index }

export const stale = Effect.flatMap(
  open(v3, { data: "data" }),
  (node) => node.readStale((book) => book.open.length, { previous: (items) => items.length })
)

export const withOptions = (node: Node<Book, string, number | string, [ReadonlyArray<string>]>): Promise<number> =>
  node.readWithContext((book) => book.open.length, ofItems)

class Orders extends Context.Service<Orders, EffectNode<Book, string, number | string, [ReadonlyArray<string>]>>()(
  "Orders"
) {}

export const serve = (): Promise<number> =>
  Effect.runPromise(Effect.provide(
    Orders.use((node) => node.readStale((book) => book.open.length, ofItems)),
    layer(Orders, v3, { data: "data" })
  ))

/** A wrapper that reads and copies the options of a read. */
export const logged = <S, C, R>(node: EffectNode<S, C, R>): EffectNode<S, C, R> => ({
  ...node,
  read: (query, options) =>
    Effect.andThen(Effect.log(options?.previous === undefined), node.read(query, { ...options }))
})
