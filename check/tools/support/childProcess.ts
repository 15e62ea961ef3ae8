/**
 * Node's synchronous child processes, with a time limit: no timer can interrupt them, not even a test's timeout. At the
 * limit, the child gets SIGKILL and the call throws. The option `timeout` sets another limit.
 */
import * as node from "node:child_process"
import { hangLimitMs } from "./timeLimits.ts"

type Start<A> = (program: string, args: ReadonlyArray<string>, options: node.SpawnSyncOptions) => A

const isTimeout = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT"

const limited = <A>(start: Start<A>): Start<A> => (program, args = [], options = {}) => {
  // Node would take such arguments for the options, and ignore the limit.
  if (!Array.isArray(args)) throw new TypeError(`${program}: expected a list of arguments before the options`)
  const timeout = options.timeout ?? hangLimitMs()
  try {
    return start(program, args, { ...options, timeout, killSignal: "SIGKILL" })
  } catch (cause) {
    if (!isTimeout(cause)) throw cause
    throw new Error(`a child process was killed after ${timeout / 1000} s: ${[program, ...args].join(" ")}`, { cause })
  }
}

export const execFileSync = limited(node.execFileSync) as typeof node.execFileSync

export const spawnSync = limited((program, args, options) => {
  const result = node.spawnSync(program, args, options)
  if (isTimeout(result.error)) throw result.error
  return result
}) as typeof node.spawnSync
