/** One run of writes while watchers follow the keys (load/watch.go). */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { endWithUs } from "./leftovers.ts"
import type { LoadResult } from "./load.ts"

/** load/watch.go defines each figure. */
export interface WatchResult extends LoadResult {
  readonly ackP50Ms: number
  readonly ackP99Ms: number
  readonly startP50Ms: number
  readonly startP99Ms: number
  readonly catchUpMs: number
  readonly delivered: number
}

export interface WatchLoad {
  readonly protocol: "etcd" | "sessions"
  /** The HOST:PORT that takes the writes, and those that serve the watchers. */
  readonly server: string
  readonly at: ReadonlyArray<string>
  readonly clients: number
  readonly watchers: number
  /** Each watcher follows the prefix of one key, and not that of all keys. */
  readonly own?: boolean
  /** A write waits until the one before has reached its watchers. */
  readonly lone?: boolean
  readonly seconds: number
  /** The time in which the watchers must catch up. */
  readonly patienceSeconds?: number
}

/** Rejects if a write fails, a watch ends, a version goes back, or a watcher misses a final value. */
export const runWatchLoad = async (program: string, load: WatchLoad): Promise<WatchResult> => {
  const { at, clients, lone = false, own = false, patienceSeconds = 60, seconds, watchers } = load
  const running = promisify(execFile)(program, [
    "watch",
    load.protocol,
    `--server=${load.server}`,
    `--at=${at.join()}`,
    `--clients=${clients}`,
    `--watchers=${watchers}`,
    `--own=${own}`,
    `--lone=${lone}`,
    `--time=${seconds}s`,
    `--patience=${patienceSeconds}s`
  ])
  endWithUs(running.child)
  const { stdout } = await running.catch((error: Error & { readonly stderr?: string }) => {
    throw new Error(`${load.protocol}: ${error.stderr?.split("\n")[0] || error.message}`)
  })
  return JSON.parse(stdout.slice(stdout.indexOf("\n"))) as WatchResult
}
