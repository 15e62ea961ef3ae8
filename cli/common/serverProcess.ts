/** The events that must not end a server: the loss of its output, SIGHUP and SIGUSR1. */

const ignore = (): void => {}

/** Call this before the server's modules are loaded. The listeners stay until the process exits. */
export const protectServerProcess = (): void => {
  // Log lines are dropped once their reader has gone.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", ignore)
  // Without a listener, SIGHUP ends the process, and SIGUSR1 opens Node's debugger to every local user.
  process.on("SIGHUP", ignore).on("SIGUSR1", ignore)
}
