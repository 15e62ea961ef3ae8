// Groups single steps into transactions, by the conventions of PolySI, Plume, IsoVista and AWDIT.
import { KEY, LINE, SESSION, TRANSACTION, VALUE, WIDTH, WRITES } from "../../linearizability/files/formats/StepTable.ts"
import type { StepTable } from "../../linearizability/files/formats/StepTable.ts"
import { HistoryError } from "../../linearizability/history/History.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import { Column } from "../history/Column.ts"
import { ABORTED, COMMITTED, INITIAL, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** The number that all aborted transactions have in the file. */
const ABORTED_ID = -1

/**
 * Fills an empty history, and returns notes on it. The transactions have the order of their first lines, which counts
 * only within a session. Registers start at 0, unless the history has another initial value.
 */
export const addSteps = (history: Transactions, table: StepTable, file: string): ReadonlyArray<string> => {
  const { rows, texts } = table
  const { firsts, next } = linked(table, file)
  const numberOf = (field: number): number => (field >= 0 ? field : history.numberOf(texts.json(~field)))
  history.workload = "register"
  if (history.initial === INITIAL) history.initial = 0

  const aborted = ~texts.of(ABORTED_ID)
  let isSetup = firsts.length > 0 && rows[TRANSACTION] !== aborted
  for (let row = 0; isSetup && row !== NONE; row = next[row / WIDTH]!) {
    isSetup = rows[row + WRITES] === 1 && numberOf(rows[row + VALUE]!) === history.initial
  }
  const names = new Map<number, string | number>()
  for (const first of firsts.subarray(isSetup ? 1 : 0)) {
    const session = rows[first + SESSION]!
    if (session < 0) names.set(session, texts.json(~session) as string | number)
    const call = 2 * history.length + 1
    const t = history.begin(session, call, rows[first + LINE]!)
    const isAborted = rows[first + TRANSACTION] === aborted
    for (let row = first; row !== NONE; row = next[row / WIDTH]!) {
      const kind = rows[row + WRITES] === 1 ? WRITE : READ
      const value = isAborted && kind === READ ? UNREAD : numberOf(rows[row + VALUE]!)
      history.add(kind, history.key(numberOf(rows[row + KEY]!)), value)
    }
    history.end(t, isAborted ? ABORTED : COMMITTED, call + 1)
  }
  history.processNames = names
  return isSetup ? ["the first transaction writes only the initial value, and is taken as the initial state"] : []
}

interface Links {
  /** For each transaction, the offset of its first row. */
  readonly firsts: Int32Array
  /** For each step, the offset of the next row of its transaction, or NONE. */
  readonly next: Int32Array
}

/** The lines of a transaction may lie apart. Adjacent aborted lines of one session count as one transaction. */
const linked = ({ rows, texts }: StepTable, file: string): Links => {
  const aborted = ~texts.of(ABORTED_ID)
  const shown = (field: number): Json => (field >= 0 ? field : texts.json(~field))
  const [firsts, lasts] = [new Column(), new Column()]
  const next = new Int32Array(rows.length / WIDTH).fill(NONE)
  const known = new Pairs()
  let t = MISSING
  for (let row = 0; row < rows.length; row += WIDTH) {
    const id = rows[row + TRANSACTION]!
    const session = rows[row + SESSION]!
    const continues = row > 0 && id === rows[row - WIDTH + TRANSACTION] && session === rows[row - WIDTH + SESSION]
    if (!continues) t = known.get(0, id)
    if (t === MISSING) {
      t = firsts.length
      if (id !== aborted) known.set(0, id, t)
      firsts.push(row)
      lasts.push(row)
      continue
    }
    const last = lasts.at(t)
    if (rows[last + SESSION] !== session) {
      const earlier = `session ${shown(rows[last + SESSION]!)} (line ${rows[last + LINE]})`
      const reason = `transaction ${shown(id)} is in ${earlier} and in session ${shown(session)}: `
        + "each transaction needs a number of its own"
      throw new HistoryError({ file, line: rows[row + LINE]!, reason })
    }
    next[last / WIDTH] = row
    lasts.set(t, row)
  }
  return { firsts: firsts.whole(), next }
}
