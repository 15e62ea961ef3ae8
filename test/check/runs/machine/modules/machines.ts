/** Machines for a fresh process to import. Each is deterministic within one process. */
import * as HashSet from "effect/HashSet"
import * as Schema from "effect/Schema"
import * as SchemaGetter from "effect/SchemaGetter"
import { randomUUID } from "node:crypto"
import { defineMachine } from "../../../../../entries/replica.ts"

const salt = randomUUID()
const base = { version: 1, command: Schema.Number }
const text = { ...base, state: Schema.String, initial: "" }

export const randomInitial = defineMachine({ ...text, name: "initial", initial: salt, apply: (s, n) => [s + n, s] })
export const saltedState = defineMachine({ ...text, name: "state", apply: (_, n) => [salt + n, null] })
export const saltedResult = defineMachine({ ...text, name: "result", apply: (_, n) => [`${n}`, salt] })

const plain = defineMachine({ ...text, name: "migration", apply: (s, n) => [s + n, null] })
export const saltedMigration = defineMachine({ ...plain, version: 2, previous: plain, migrate: (s) => s + salt })

class Seat extends Schema.Class<Seat>("Seat")({ n: Schema.Number }) {}

export const classKeys = defineMachine({
  ...base,
  name: "classKeys",
  state: Schema.HashSet(Seat),
  initial: HashSet.empty(),
  apply: (seats, n) => [HashSet.add(seats, new Seat({ n })), null]
})

export const repaired = defineMachine({
  ...base,
  name: "classKeys",
  version: 2,
  previous: classKeys,
  migrate: (seats) => HashSet.map(seats, ({ n }) => ({ n })),
  state: Schema.HashSet(Schema.Struct(Seat.fields)),
  initial: HashSet.empty(),
  apply: (seats, n) => [HashSet.add(seats, { n }), null]
})

/** Each call gives a new class, whose method has a hash of its own. */
const rowKind = () => {
  class Row {
    readonly n: number

    constructor(n: number) {
      this.n = n
    }

    next(): Row {
      return new Row(this.n + 1)
    }
  }
  const fromNumber = Schema.Number.pipe(Schema.decodeTo(Schema.instanceOf(Row), {
    decode: SchemaGetter.transform((n) => new Row(n)),
    encode: SchemaGetter.transform(({ n }) => n)
  }))
  return { Row, fromNumber }
}

/** One small set has the same order in about 1 of 100 pairs of processes, so the state has five independent sets. */
const kinds = Array.from({ length: 5 }, rowKind)

/** The Schema does not show that the keys have a method. */
export const declaredKeys = defineMachine({
  ...base,
  name: "declaredKeys",
  state: Schema.Tuple(kinds.map(({ fromNumber }) => Schema.HashSet(fromNumber))),
  initial: kinds.map(() => HashSet.empty()),
  apply: (sets, n) => [kinds.map(({ Row }, k) => HashSet.add(sets[k], new Row(n))), null]
})
