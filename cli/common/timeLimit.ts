/** `--timeout` for a search of a built-in model. */

/** A longer timer would fire at once. */
const longestTimerMs = 2 ** 31 - 1

/** A signal that is aborted after so many seconds, or never without a limit. Its timer does not keep the process alive. */
export const timeLimit = (seconds: number | undefined): AbortSignal =>
  seconds === undefined || seconds * 1000 > longestTimerMs
    ? new AbortController().signal
    : AbortSignal.timeout(Math.ceil(seconds * 1000))
