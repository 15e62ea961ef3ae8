/** CPU steal time: how long the host ran other guests while this virtual machine had work. Steal delays wakeups. */
import { readFileSync } from "node:fs"

/** Ticks of all cores so far. */
export interface Ticks {
  readonly all: number
  readonly stolen: number
}

/** Of /proc/stat, whose first line has eight kinds of time, the stolen one last; those of guests after them are in the first two already. */
export const ticksIn = (stat: string): Ticks => {
  const kinds = stat.split(/\s+/, 9).slice(1).map(Number)
  return { all: kinds.reduce((sum, n) => sum + n, 0), stolen: kinds[7] ?? NaN }
}

export const ticks = (): Ticks => ticksIn(readFileSync("/proc/stat", "utf8"))

export const percentStolen = (before: Ticks, after: Ticks): number =>
  100 * (after.stolen - before.stolen) / (after.all - before.all)
