/** The settings of a server's process: its threads, and the events that must not end it. */

/**
 * Node runs fsyncs and name lookups in one pool, by default of 4 threads. A group needs at most two, for its log and for
 * a snapshot. With up to 60 groups, neither an fsync nor a lookup therefore waits for a thread, even if all disks hang.
 */
const poolThreads = 128

const ignore = (): void => {}

/** Call this before the server's modules are loaded. The listeners stay until the process exits. */
export const protectServerProcess = (): void => {
  // Node reads the variable at the first asynchronous file operation.
  process.env["UV_THREADPOOL_SIZE"] ??= String(poolThreads)
  // Log lines are dropped once their reader has gone.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", ignore)
  // Without a listener, SIGHUP ends the process, and SIGUSR1 opens Node's debugger to every local user.
  process.on("SIGHUP", ignore).on("SIGUSR1", ignore)
}
