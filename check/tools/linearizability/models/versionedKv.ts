// The versioned key-value store of MIT 6.5840 (labs since 2025): a put names the version that it replaces.
import { short } from "../history/describe.ts"
import type { Model, ShapeOf } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import { versionChain } from "../procedures/versionChain.ts"
import { sameCall } from "./calls.ts"
import { nothing } from "./shapes.ts"

/** A key that does not exist has version 0. */
interface Stored {
  readonly value: string
  readonly version: number
}

type Entry = readonly [value: string, version: number]

const isEntry = (v: Json): boolean =>
  Array.isArray(v) && v.length === 2 && typeof v[0] === "string" && Number.isSafeInteger(v[1]) && v[1] >= 0

const entry: ShapeOf = { words: "[string, version]", accepts: isEntry }
const entryOrNull: ShapeOf = { words: "[string, version] or null", accepts: (v) => v === null || isEntry(v) }
const replies: ReadonlyArray<Json> = ["OK", "ErrVersion", "ErrNoKey", "ErrMaybe"]
const reply: ShapeOf = { words: '"OK", "ErrVersion", "ErrNoKey" or "ErrMaybe"', accepts: (v) => replies.includes(v) }

/**
 * `get` returns `[value, version]`, or null if the key does not exist. `put` `[value, version]` writes the value and
 * increments the version if and only if the key has that version. `ErrMaybe` hides which of the two happened, but the
 * put was still executed between its call and its return, as in the labs' own model.
 */
export const versionedKv: Model<Stored> = {
  name: "versioned-kv",
  operations: { get: { value: nothing, output: entryOrNull }, put: { value: entry, output: reply } },
  init: { value: "", version: 0 },
  step: (state, { op, output, return: returned, value }) => {
    const { value: current, version } = state
    if (op === "get") {
      const [seen, seenVersion] = (output ?? ["", 0]) as Entry
      return returned === null || (seen === current && seenVersion === version) ? state : undefined
    }
    const [written, expected] = value as Entry
    const isHidden = returned === null || output === "ErrMaybe"
    if (expected === version) return isHidden || output === "OK" ? { value: written, version: version + 1 } : undefined
    return isHidden || output === "ErrVersion" || (output === "ErrNoKey" && version === 0) ? state : undefined
  },
  reads: ({ op, output }) => op === "get" || output === "ErrVersion" || output === "ErrNoKey",
  alike: sameCall,
  describeState: ({ value, version }) => (version === 0 ? "no key" : `${short(value)} in version ${version}`),
  procedure: versionChain
}
