// A register with versions, as etcd and ZooKeeper have them.
import { labelled } from "../history/reportLabels.ts"
import type { Model } from "../history/Model.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { sameCall } from "./calls.ts"
import { anything, fromTo, nothing, versionAndValue, versionOrNot, versionOrNull } from "./shapes.ts"

interface Versioned {
  readonly value: string
  readonly version: number
  /** False after a change whose version nobody knows: then it is this one or a later one. */
  readonly isExact: boolean
}

/** After a change that answered this version, which must be later than all before; true or null tells none. */
const changed = (state: Versioned, value: Json, answer: Json): Versioned | undefined => {
  if (typeof answer !== "number") return { value: canonical(value), version: state.version + 1, isExact: false }
  return answer > state.version ? { value: canonical(value), version: answer, isExact: true } : undefined
}

/**
 * A register with compare-and-set; null at first. `read` answers `[version, value]`, and a change the version that it has
 * made, later than all before; a compare-and-set that found another value, false.
 */
export const versioned: Model<Versioned> = {
  name: "versioned",
  operations: {
    read: { value: nothing, output: versionAndValue },
    write: { value: anything, output: versionOrNull },
    cas: { value: fromTo, output: versionOrNot }
  },
  init: { value: "null", version: 0, isExact: false },
  step: (state, x) => {
    if (x.op === "write") return changed(state, x.value, x.output)
    if (x.op === "read") {
      if (x.return === null) return state
      const [version, value] = x.output as readonly [number | null, Json]
      if (canonical(value) !== state.value) return undefined
      if (version === null || version === state.version) return version === null ? state : { ...state, isExact: true }
      return !state.isExact && version > state.version ? { ...state, version, isExact: true } : undefined
    }
    const [from, to] = x.value as readonly [Json, Json]
    const isHit = canonical(from) === state.value
    if (x.return !== null && (x.output !== false) !== isHit) return undefined
    return isHit ? changed(state, to, x.output) : state
  },
  alike: sameCall,
  describeState: ({ isExact, value, version }) =>
    `${labelled(value)} in version ${version}${isExact ? "" : " or later"}`
}
