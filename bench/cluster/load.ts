/** The program that puts load on a cluster (load/main.go), and one run of it. */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { buildGo } from "./buildGo.ts"
import { endWithUs } from "./leftovers.ts"

/** What it prints; load/main.go says what each is. */
export interface LoadResult {
  readonly ops: number
  readonly seconds: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly maxMs: number
  readonly errors: number
  readonly error?: string
  readonly all: number
  readonly cpuUs: number
}

export interface Load {
  readonly protocol: "etcd" | "resp" | "sessions"
  /** HOST:PORT. */
  readonly servers: ReadonlyArray<string>
  readonly clients: number
  readonly connections: number
  readonly seconds: number
  /** Seconds of load before `seconds` begin. The default is 1. */
  readonly leadIn?: number
  /** Of operations; the end comes with whichever is first. */
  readonly count?: number
  /** Of 100 operations; the others write. */
  readonly reads?: number
  /** A write is of two keys at one moment: of the same shard, or of two, of so many. Not with sessions. */
  readonly pairs?: { readonly second: "same" | "other"; readonly shards: number }
}

const execute = promisify(execFile)

/** Builds the program; the first time of all takes a minute. */
export const buildLoad = (): Promise<string> =>
  buildGo(new URL("load", import.meta.url), "The program that puts the load")

export const runLoad = async (
  program: string,
  { clients, connections, count, leadIn = 1, pairs, protocol, reads = 0, seconds, servers }: Load
): Promise<LoadResult> => {
  const running = execute(program, [
    protocol,
    ...["--servers", servers.join(), "--clients", String(clients), "--connections", String(connections)],
    ...["--reads", String(reads)],
    ...pairs === undefined ? [] : ["--second", pairs.second, "--shards", String(pairs.shards)],
    ...["--warm", `${leadIn}s`, "--time", `${seconds}s`, ...count === undefined ? [] : ["--count", String(count)]]
  ])
  endWithUs(running.child)
  return JSON.parse((await running).stdout) as LoadResult
}
