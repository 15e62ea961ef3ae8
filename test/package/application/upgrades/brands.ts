/** Upgrades that add a brand. They change no value, so they need no `migrate`. */
import { Chunk, HashMap, HashSet, Option, Schema } from "effect"
import { defineMachine } from "lockstep/replica"
import { counted, votes } from "./votes.js"

const Name = Schema.String.pipe(Schema.brand("Name"))
const Cents = Schema.BigInt.pipe(Schema.brand("Cents"))

export const brandedKeys = defineMachine({
  name: "votes",
  version: 2,
  previous: votes,
  state: Schema.HashMap(Name, Schema.Int),
  command: Name,
  initial: HashMap.empty(),
  apply: (state, name) => counted(state, name)
})

const club = <Member extends Schema.Top, Fee extends Schema.Top>(member: Member, fee: Fee) =>
  Schema.Struct({
    members: Schema.HashSet(member),
    waiting: Schema.Chunk(member),
    chair: Schema.Option(member),
    fees: Schema.ReadonlyMap(member, fee),
    guests: Schema.ReadonlySet(member),
    visits: Schema.Record(Schema.String, Schema.HashMap(member, Schema.Date))
  })

const empty = {
  members: HashSet.empty<never>(),
  waiting: Chunk.empty<never>(),
  chair: Option.none(),
  fees: new Map<never, never>(),
  guests: new Set<never>(),
  visits: {}
}

const plain = defineMachine({
  name: "club",
  version: 1,
  state: club(Schema.String, Schema.BigInt),
  command: Schema.String,
  initial: empty,
  apply: (state, name) => [{ ...state, chair: Option.some(name) }, state.chair]
})

export const brandedCollections = defineMachine({
  name: "club",
  version: 2,
  previous: plain,
  state: club(Name, Cents),
  command: Name,
  initial: empty,
  apply: (state, name) => [{ ...state, chair: Option.some(name) }, state.chair]
})
