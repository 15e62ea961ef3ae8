// Simplifies a cell for the search. All values that no operation observes are merged into one dead value. (An appended
// string is dead if it is not a prefix of an observed string.) Operations without an observable effect are dropped.
import { int32Arrays, NO_INTEGERS } from "../history/arrays.ts"
import { Kind } from "./Cell.ts"
import type { Cell, Cells } from "./Cell.ts"
import { OPEN } from "../history/Procedure.ts"
import { strings } from "./strings.ts"
import type { Strings } from "./strings.ts"
import { int32s } from "../history/scratch.ts"

/** The number of all values that nobody sees into. */
export const DEAD = 0
/** Larger than any kind. */
const KINDS = 8

/** What is left of a cell: its columns are written over, up to `n`. */
export interface Simplified {
  readonly n: number
  readonly init: number
  readonly valueCount: number
  /** Of each operation; those of one class are twins. */
  readonly classes: Int32Array
  readonly classCount: number
  /** Where there are appends. */
  readonly grown: Strings | undefined
  /** Is there an operation that must not meet a certain value? */
  readonly avoids: boolean
}

/** A function that simplifies the cells of a history, one at a time. */
export const simplifier = ({ texts, values }: Cells) => {
  const text = (value: number): string | null => texts!.json(value) as string | null
  // Numbers of values that somebody sees into, where `numbered` has the number of the cell.
  const [numbers, numbered] = int32Arrays(values, values)
  let cellNumber = 0
  let classes = NO_INTEGERS
  const classNumbers = new Map<number, number>()

  return (cell: Cell): Simplified => {
    const { a, at, b, calls, kind, kinds, returns } = cell
    cellNumber++
    let valueCount = 1
    const seen: Array<number> = []
    for (let i = 0; i < cell.n; i++) {
      const k = kind[i]
      if (k === Kind.WRITE || k === Kind.APPEND) continue
      const value = k === Kind.CHANGE ? b[i]! : a[i]!
      if (numbered[value] === cellNumber) continue
      numbered[value] = cellNumber
      numbers[value] = valueCount++
      seen.push(value)
    }
    const grown = (kinds & (1 << Kind.APPEND)) === 0 ? undefined : strings(seen, values, text)
    const avoids = (kinds & ((1 << Kind.NOT) | (1 << Kind.CHANGE))) !== 0
    const numberOf = (value: number): number =>
      numbered[value] === cellNumber ? numbers[value]! : grown === undefined ? DEAD : grown.numberOf(value)

    const init = numberOf(cell.init)
    classNumbers.clear()
    if (classes.length < cell.n) classes = int32s(2 * cell.n)
    let n = 0
    for (let i = 0; i < cell.n; i++) {
      const k = kind[i]!
      const isRead = k === Kind.READ || k === Kind.NOT
      const to = isRead ? DEAD : k === Kind.APPEND ? b[i]! : numberOf(b[i]!)
      if (returns[i] === OPEN && k !== Kind.APPEND && to === DEAD && !avoids) continue
      const from = isRead || k === Kind.SWAP ? numbers[a[i]!]! : DEAD
      if (!isRead) {
        // A small integer where values are few: maps are much faster with those.
        const name = (to * valueCount + from) * KINDS + k
        let number = classNumbers.get(name)
        if (number === undefined) classNumbers.set(name, number = classNumbers.size)
        classes[n] = number
      }
      at[n] = at[i]!
      kind[n] = k
      a[n] = from
      b[n] = to
      calls[n] = calls[i]!
      returns[n++] = returns[i]!
    }
    return { n, init, valueCount, classes, classCount: classNumbers.size, grown, avoids }
  }
}
