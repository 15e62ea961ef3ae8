/** Formats measured numbers. A number that is no measurement throws, so that its section fails. */
import { grouped } from "../../../check/tools/support/figures.ts"
import { median } from "../../../check/tools/support/statistics.ts"
import type { Case, Table } from "./Section.ts"

/** Two significant digits below 1, and three from there on. */
export const figure = (value: number): string => {
  if (!(value > 0 && value < Infinity)) throw new Error(`nothing was measured: a figure is ${value}`)
  return value >= 99.95 ? grouped(value) : value.toFixed(value >= 9.995 ? 1 : value >= 0.1 ? 2 : 3)
}

export const duration = (seconds: number): string =>
  seconds >= 1 ? `${figure(seconds)} s` : `${figure(1000 * seconds)} ms`

export const times = ({ isLowerBound, isUpperBound, ratio }: Omit<Case, "name">): string =>
  `${isLowerBound ? "over " : isUpperBound ? "under " : ""}${figure(ratio)}×`

/** The results of each round, of the peer and of Lockstep. */
export interface Sides<A> {
  readonly theirs: ReadonlyArray<A>
  readonly ours: ReadonlyArray<A>
}

export const pick = <A>({ ours, theirs }: Sides<A>, of: (round: A) => number): Sides<number> => ({
  theirs: theirs.map(of),
  ours: ours.map(of)
})

/** The medians in one cell, the peer's first. */
export const both = ({ ours, theirs }: Sides<number>): string => `${figure(median(theirs))}; ${figure(median(ours))}`

export interface Comparison extends Case {
  readonly cells: ReadonlyArray<string>
}

const compare = (
  name: string,
  { ours, theirs }: Sides<number>,
  show: (value: number) => string,
  ratioOf: (theirs: number, ours: number) => number
): Comparison => {
  const ratio = ratioOf(median(theirs), median(ours))
  const ratios = theirs.map((value, round) => ratioOf(value, ours[round]!))
  const range = ratios.length > 1 ? ` (${figure(Math.min(...ratios))} to ${figure(Math.max(...ratios))})` : ""
  return { name, ratio, cells: [name, show(median(theirs)), show(median(ours)), times({ ratio }) + range] }
}

const append = (row: Comparison, more: ReadonlyArray<string>): Comparison => ({
  ...row,
  cells: [...row.cells, ...more]
})

/** A row of operations a second: the name, both medians, their ratio with its range over the rounds, and `more`. */
export const compareRates = (name: string, rates: Sides<number>, ...more: ReadonlyArray<string>): Comparison =>
  append(compare(name, rates, figure, (theirs, ours) => ours / theirs), more)

/** The same for times in seconds. */
export const compareTimes = (name: string, seconds: Sides<number>, ...more: ReadonlyArray<string>): Comparison =>
  append(compare(name, seconds, duration, (theirs, ours) => theirs / ours), more)

export const tableOf = (head: ReadonlyArray<string>, rows: ReadonlyArray<Comparison>): Table => ({
  head,
  rows: rows.map(({ cells }) => cells),
  cases: rows
})
