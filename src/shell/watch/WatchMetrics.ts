/** The counters of all watches of the process. */
export const watchMetrics = {
  open: 0,
  /** The watches that were refused at the limit of their number. */
  refused: 0,
  endedByLag: 0
}
