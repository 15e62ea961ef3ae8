/** Watches the resident memory of the process, for work that does not look at it often enough itself. */

const lookEveryMs = 20

/** Calls `onFull` while the process is above the limit. The caller clears the timer. */
export const watchMemory = (limitMb: number, onFull: () => void): NodeJS.Timeout =>
  setInterval(() => {
    if (process.memoryUsage.rss() > limitMb * 2 ** 20) onFull()
  }, lookEveryMs)

/** For a built-in model that has reached the limit. */
export const memoryAdvice = (limitMb: number): string =>
  `the process needs more than ${limitMb} MiB: raise --memory, or choose smaller bounds`
