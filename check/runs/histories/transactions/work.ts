/** Measures the work of the checker in steps, which do not depend on the machine. */
import { place } from "../../../tools/transactions/graph/Placement.ts"
import { Deadline } from "../../../tools/transactions/history/Deadline.ts"
import { definitionOf } from "../../../tools/transactions/history/levels.ts"
import type { Level } from "../../../tools/transactions/history/levels.ts"
import { transactionsOf } from "../../../tools/transactions/input/Transaction.ts"
import type { MicroOperation, Transaction } from "../../../tools/transactions/input/Transaction.ts"
import { violationOf } from "../../../tools/transactions/visibility/decideVisibility.ts"

class CountingDeadline extends Deadline {
  steps = 0

  override spend(): void {
    this.steps++
  }
}

/**
 * The steps that a level of visibility takes per key, on a correct history with one huge transaction and many small ones.
 * A huge writer loads all keys, and each small transaction reads two. A huge reader reads what the small ones wrote.
 */
export const stepsPerKey = (level: Level, huge: "writer" | "reader", count: number): number => {
  const keys = Array.from({ length: count }, (_, key) => key)
  const write = (key: number): MicroOperation => ["w", key, 1]
  const read = (key: number): MicroOperation => ["r", key % count, 1]
  const bodies = huge === "writer"
    ? [keys.map(write), ...keys.map((key) => [read(key), read(key + 1)])]
    : [...keys.map((key) => [write(key)]), keys.map(read)]
  const history = bodies.map((operations, n): Transaction => ({
    client: n % 10,
    operations,
    call: 2 * n,
    return: 2 * n + 1
  }))
  const deadline = new CountingDeadline(Infinity)
  const placement = place(transactionsOf(history), deadline)
  deadline.steps = 0
  if ("repeated" in placement || violationOf(placement, definitionOf(level)) !== undefined)
    throw new Error(`a serial history violates ${level}`)
  return deadline.steps / count
}
