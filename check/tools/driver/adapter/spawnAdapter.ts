/** An adapter that is a command. */
import type { Adapter, ProcessOptions } from "./Adapter.ts"
import { AdapterProcess } from "./AdapterProcess.ts"
import type { Reply, Request } from "./protocol.ts"

/**
 * The process starts with the first request. A `reset` replaces a process that has failed, or has had its
 * `runsPerProcess`. Call `close` at the end.
 */
export const spawnAdapter = (command: string, args: ReadonlyArray<string>, options: ProcessOptions = {}): Adapter => {
  let current: AdapterProcess | undefined
  let runs = 0
  let mostRuns = Infinity

  const close = async (): Promise<void> => current?.close()

  const reset = async (request: Request): Promise<Reply> => {
    if (current === undefined || current.hasEnded || runs >= mostRuns) {
      await close()
      options.signal?.throwIfAborted()
      current = new AdapterProcess(command, args, options)
      runs = 0
    }
    runs++
    const reply: Reply | null = await current.ask(request)
    mostRuns = reply?.traits?.runsPerProcess || Infinity
    return reply
  }

  return {
    ask: (request) => request.op === "reset" || current === undefined ? reset(request) : current.ask(request),
    close,
    stop: close,
    stderr: () => current?.stderr ?? ""
  }
}
