/** What many values say together, in whatever order they come; of none: 0. */

/** The one that `percent` out of 100 aren't greater than. */
export const percentile = (values: ReadonlyArray<number>, percent: number): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(values.length * percent / 100) - 1] ?? 0

export const median = (values: ReadonlyArray<number>): number => percentile(values, 50)

export const mean = (values: ReadonlyArray<number>): number => values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length)
