// Registers, without and with compare-and-set.
import { Kind } from "../procedures/Cell.ts"
import type { Cells } from "../procedures/Cell.ts"
import { cellProcedure } from "../procedures/cells.ts"
import { int32Arrays } from "../history/arrays.ts"
import { FAILED } from "../history/History.ts"
import type { History, Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { sameCall } from "./calls.ts"
import { anything, fromTo, nothing, truth } from "./shapes.ts"
import { int32s, uint8s } from "../history/scratch.ts"

const registerOperations = {
  read: { value: nothing, output: anything },
  write: { value: anything, output: nothing }
}

const registerStep = (state: string, x: Operation): string | undefined => {
  if (x.op === "write") return canonical(x.value)
  return x.return === null || canonical(x.output) === state ? state : undefined
}

/** A read-write register; null at first. The state is the canonical text of the value. */
export const register: Model<string> = {
  name: "register",
  operations: registerOperations,
  init: "null",
  step: registerStep,
  reads: (x) => x.op === "read",
  overwrites: (x) => x.op === "write",
  alike: sameCall,
  begins: (operations) => beginnings(operations).map((value) => [{ op: "write", value }]),
  from: (value) => ({ ...register, init: canonical(value) }),
  procedure: (history, model) => cellProcedure(history, model, () => registerCells(history, JSON.parse(model.init) as Json))
}

const compareAndSetStep = (state: string, x: Operation): string | undefined => (x.op === "cas" ? casStep(state, x) : registerStep(state, x))

/** A register with compare-and-set; null at first. */
export const cas: Model<string> = {
  ...register,
  name: "cas",
  operations: { ...registerOperations, cas: { value: fromTo, output: truth } },
  step: compareAndSetStep,
  reads: (x) => x.op === "read" || casFailed(x),
  from: (value) => ({ ...cas, init: canonical(value) })
}

/** The values that reads and compare-and-sets look for, and another one. */
export const beginnings = (operations: ReadonlyArray<Operation>): ReadonlyArray<Json> => {
  const values = new Map<string, Json>()
  for (const { op, output, return: returned, value } of operations) {
    const seen = op === "cas" ? (value as ReadonlyArray<Json>)[0]! : output
    if (op === "cas" || returned !== null) values.set(canonical(seen), seen)
  }
  let other = "another"
  while (values.has(canonical(other))) other += "'"
  return [...values.values(), other]
}

/** Compare-and-set from one value to another; `false` means that the value was another. Null stands for `absent`. */
export const casStep = (state: string, x: Operation, absent: Json = null): string | undefined => {
  const [from, to] = (x.value as ReadonlyArray<Json>).map((value) => canonical(value ?? absent)) as [string, string]
  const hit = state === from
  if (x.return !== null && x.output !== hit) return undefined
  return hit ? to : state
}

export const casFailed = (x: Operation): boolean => x.op === "cas" && x.return !== null && x.output === false

/** What the operations of a register do. */
export const registerCells = (history: History, init: Json = null): Cells => {
  const { opNames, ops, outputs, texts, values } = history
  const cells = emptyCells(history, texts.of(init))
  const { a, b, known, open } = cells
  const reads = opNames.indexOf("read")
  const writes = opNames.indexOf("write")
  const pairs = casPairs(history)
  for (let i = 0; i < history.length; i++) {
    if (ops[i] === reads) {
      known[i] = Kind.READ
      a[i] = outputs[i]!
    } else if (ops[i] === writes) {
      known[i] = open[i] = Kind.WRITE
      b[i] = values[i]!
    } else pairs.compile(i, cells)
  }
  return { ...cells, values: texts.length }
}

/** Columns for the operations of a history, all of which say nothing so far. */
export const emptyCells = ({ length }: History, init: number): Omit<Cells, "values"> => ({
  known: uint8s(length),
  open: uint8s(length),
  a: int32s(length),
  b: int32s(length),
  init
})

/** Compiles compare-and-sets. Each pair of values is looked at once. Null stands for `absent`. */
export const casPairs = ({ outputs, returns, texts, values }: History, absent: Json = null) => {
  // By the number of a pair: those of its values, plus one.
  const [froms, tos] = int32Arrays(texts.length, texts.length)
  const yes = texts.of(true)
  return {
    compile: (i: number, { a, b, known, open }: Omit<Cells, "values">) => {
      const pair = values[i]!
      if (froms[pair] === 0) {
        const both = texts.json(pair) as ReadonlyArray<Json>
        froms[pair] = texts.of(both[0] ?? absent) + 1
        tos[pair] = texts.of(both[1] ?? absent) + 1
      }
      const from = froms[pair]! - 1
      const to = tos[pair]! - 1
      a[i] = from
      b[i] = to
      if (returns[i] === FAILED) return
      known[i] = outputs[i] !== yes ? Kind.NOT : from === to ? Kind.READ : Kind.SWAP
      open[i] = from === to ? Kind.NOTHING : Kind.TRY
    }
  }
}
