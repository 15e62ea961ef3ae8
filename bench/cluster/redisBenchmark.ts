/** One run of `redis-benchmark`. */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { endWithUs } from "./leftovers.ts"

/** The commands a second at this port of 127.0.0.1. `load` has the flags of one test, and may end with a command. */
export const redisBenchmark = async (port: number, load: string): Promise<number> => {
  const args = `-h 127.0.0.1 -p ${port} --csv ${load}`.split(" ")
  const running = promisify(execFile)("redis-benchmark", args, { timeout: 120_000 })
  endWithUs(running.child)
  return Number(/^"[^"]+","([\d.]+)"/m.exec((await running).stdout)?.[1])
}
