/** Summary statistics of values in any order. Each statistic of no values is 0. */

/** The value that `percent` percent of the values do not exceed. */
export const percentile = (values: ReadonlyArray<number>, percent: number): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(values.length * percent / 100) - 1] ?? 0

export const median = (values: ReadonlyArray<number>): number => percentile(values, 50)

export const mean = (values: ReadonlyArray<number>): number =>
  values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length)
