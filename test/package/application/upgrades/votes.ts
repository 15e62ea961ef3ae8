/** The first version of a machine that counts votes. The other programs upgrade it. */
import { HashMap, Option, Schema } from "effect"
import { defineMachine } from "lockstep/replica"

export type Votes = HashMap.HashMap<string, number>

export const counted = <Name extends string>(votes: HashMap.HashMap<Name, number>, name: Name) => {
  const count = Option.getOrElse(HashMap.get(votes, name), () => 0) + 1
  return [HashMap.set(votes, name, count), count] as const
}

export const votes = defineMachine({
  name: "votes",
  version: 1,
  state: Schema.HashMap(Schema.String, Schema.Int),
  command: Schema.String,
  initial: HashMap.empty(),
  apply: (state, name) => counted(state, name)
})
