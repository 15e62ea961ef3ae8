/** Services as a user models them. All have the same four operations, so that each fits every shape of a test. */
import { isDeepStrictEqual } from "node:util"
import type * as Library from "../../../entries/linearizability.ts"
import type { Json, Model } from "../../../entries/linearizability.ts"

/** `give` and `take` are opposite updates, `look` reads a part of the state, and `read` reads all of it. */
export type Op = "give" | "take" | "look" | "read"

export interface Service<State = unknown, Argument = Json> {
  readonly init: State
  /** The argument of a call on the element `id`. No two calls have the same `serial`. */
  readonly argument: (op: Op, id: number, serial: number) => Json
  readonly program: Readonly<Record<Op, (state: State, argument: Argument) => readonly [State, unknown]>>
}

type Numbers = ReadonlyArray<number>
type Table = Readonly<Record<number, number>>

const read = <State>(state: State): readonly [State, State] => [state, state]
const without = (ids: Numbers, id: number): Numbers => ids.filter((other) => other !== id)
const serialIfGiven = (op: Op, _: number, serial: number): Json => op === "give" ? serial : null

const set: Service<Numbers, number> = {
  init: [],
  argument: (_, id) => id,
  program: {
    give: (ids, id) => [[...without(ids, id), id].sort((a, b) => a - b), null],
    take: (ids, id) => [without(ids, id), null],
    look: (ids, id) => [ids, ids.includes(id)],
    read
  }
}

const map: Service<Table, readonly [id: number, value: number]> = {
  init: {},
  argument: (op, id, serial) => op === "give" ? [id, serial] : [id],
  program: {
    give: (table, [id, value]) => [{ ...table, [id]: value }, null],
    take: (table, [id]) => {
      const { [id]: _, ...rest } = table
      return [rest, null]
    },
    look: (table, [id]) => [table, table[id] ?? null],
    read
  }
}

const counter: Service<number, number> = {
  init: 0,
  argument: (_, id) => 1 + id % 5,
  program: { give: (sum, n) => [sum + n, null], take: (sum, n) => [sum - n, null], look: read, read }
}

const queue: Service<Numbers, number> = {
  init: [],
  argument: serialIfGiven,
  program: {
    give: (items, item) => [[...items, item], null],
    take: (items) => [items.slice(1), items[0] ?? null],
    look: (items) => [items, items.length],
    read
  }
}

const lock: Service<number, number> = {
  init: 0,
  argument: (_, id) => 1 + id % 4,
  program: {
    give: (holder, caller) => [holder || caller, holder === 0],
    take: (holder, caller) => [holder === caller ? 0 : holder, null],
    look: read,
    read
  }
}

/** A cache of four ids, which evicts the one that was stored least recently. */
const cache: Service<Numbers, number> = {
  ...set,
  program: { ...set.program, give: (ids, id) => [[...without(ids, id), id].slice(-4), null] }
}

/** A sale of an article that is out of stock has no effect, and its caller is not told. */
const stock: Service<Numbers, number> = {
  init: Array.from({ length: 12 }, () => 0),
  argument: (_, id) => id % 12,
  program: {
    give: (counts, id) => [counts.with(id, counts[id]! + 1), null],
    take: (counts, id) => [counts.with(id, Math.max(0, counts[id]! - 1)), null],
    look: (counts, id) => [counts, counts[id]],
    read
  }
}

/** Each save returns its revision. */
const document: Service<{ readonly revision: number; readonly content: number }, number> = {
  init: { revision: 0, content: 0 },
  argument: serialIfGiven,
  program: {
    give: ({ revision }, content) => [{ revision: revision + 1, content }, revision + 1],
    take: ({ revision }) => [{ revision, content: 0 }, null],
    look: read,
    read
  }
}

const all: Readonly<Record<string, unknown>> = { set, map, counter, queue, lock, cache, stock, document }
export const services = all as Readonly<Record<string, Service>>

export const forms = ["step", "sequential"] as const
export type Form = typeof forms[number]

/** The service's model, without hints. `sequential` comes from the checkout that is measured. */
export const modelOf = ({ init, program }: Service, form: Form, sequential: typeof Library.sequential): Model =>
  form === "sequential" ? sequential(init, program) : {
    name: "own",
    init,
    step: (state, x) => {
      const [next, output] = program[x.op as Op](state, x.value)
      return x.return === null || isDeepStrictEqual(output, x.output) ? next : undefined
    }
  }
