// A proof of read committed for registers that builds no graph. At that level nothing orders two writes of a register,
// so a cycle can consist only of reads and of the order of processes.
import { sessions } from "./Dependencies.ts"
import { makerOf } from "./Placement.ts"
import type { Placement } from "./Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

const UNSEEN = 0
const ON_PATH = 1
const DONE = 2

/** Can each transaction follow those that it reads from and, if `inSessions`, the earlier ones of its process? */
export const hasOrderOfReads = (placement: Placement, inSessions: boolean): boolean => {
  const { committed, history, patience, versions } = placement
  const { kinds, length } = history
  const earlier = new Int32Array(length).fill(NONE)
  if (inSessions) sessions(placement, (before, t) => (earlier[t] = before))
  const states = new Uint8Array(length)
  const cursors = history.starts.whole().slice()
  const path = new Int32Array(length)

  /** The next unfinished transaction that must precede `t`, or NONE. */
  const neededBy = (t: number): number => {
    if (committed[t] === 0) return NONE
    for (let i = cursors[t]!, end = history.endOf(t); i < end; cursors[t] = ++i) {
      if (kinds.at(i) !== READ || versions[i] === NONE) continue
      const maker = makerOf(placement, versions[i]!)
      if (maker !== NONE && maker !== t && states[maker] !== DONE) return maker
    }
    return earlier[t] === NONE || states[earlier[t]!] === DONE ? NONE : earlier[t]!
  }

  for (let root = 0; root < length; root++) {
    if (states[root] !== UNSEEN) continue
    path[0] = root
    for (let depth = 0; depth >= 0;) {
      patience.spend()
      const t = path[depth]!
      const other = neededBy(t)
      states[t] = other === NONE ? DONE : ON_PATH
      if (other === NONE) depth--
      else if (states[other] === ON_PATH) return false
      else path[++depth] = other
    }
  }
  return true
}
