/** Writes, reads and hashes a state through its Schema. */
import * as Schema from "effect/Schema"
import { createHash } from "node:crypto"
import type { Sliced } from "../../raft/Machine.ts"

export interface StateCodec<State> {
  /** The state as one or more lines of well-formed text, lazily. A state that does not fit the Schema throws. */
  readonly parts: (state: State) => Iterable<string>
  /** Reads the lines of `parts`. It takes no more of them than the state has, and leaves the iterator open. */
  readonly restore: (parts: Iterable<string>) => Sliced<State>
  readonly digest: (state: State) => Sliced<string>
}

export const stateCodec = <State>(schema: Schema.Codec<State, unknown>): StateCodec<State> => {
  const json = Schema.toCodecJson(schema)
  const text = (state: State) => JSON.stringify(Schema.encodeSync(json)(state, { onExcessProperty: "error" }))
  return {
    parts: (state) => [text(state)],
    *restore(parts) {
      yield
      return Schema.decodeSync(json)(JSON.parse(parts[Symbol.iterator]().next().value))
    },
    *digest(state) {
      yield
      return createHash("sha256").update(text(state)).digest("hex")
    }
  }
}
