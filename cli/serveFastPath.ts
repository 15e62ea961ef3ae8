/** The fast start-up path of `lockstep serve`, for arguments that need no help or error message; see quickly.ts. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { exitCodeOf } from "./common/exitCodeOf.ts"
import { serving } from "./common/runServer.ts"
import type { ServingFlags } from "./common/runServer.ts"

const { parseArgs } = process.getBuiltinModule("node:util")

/** The flags that commands/serve.ts explains. */
export const options = {
  cluster: { type: "string" },
  id: { type: "string" },
  data: { type: "string" },
  trace: { type: "string" },
  join: { type: "boolean" },
  peers: { type: "string" },
  clients: { type: "string" },
  http: { type: "string" }
} as const

/** The flags, or `undefined` where there is anything to explain: a mistake, or `--help`. */
export const servingFlags = (args: ReadonlyArray<string>): ServingFlags | undefined => {
  try {
    const { clients, cluster, data, http, id, join = false, peers, trace } =
      parseArgs({ args: [...args], options }).values
    if (cluster === undefined || data === undefined || id === undefined) return undefined
    const given = Option.fromUndefinedOr
    return {
      cluster,
      data,
      id,
      join,
      trace: given(trace),
      peers: given(peers),
      clients: given(clients),
      http: given(http)
    }
  } catch {
    return undefined
  }
}

/** Runs the server if the arguments are plain, and returns whether they were. */
export const serveQuickly = async (args: ReadonlyArray<string>): Promise<boolean> => {
  const flags = servingFlags(args)
  if (flags === undefined) return false
  process.exitCode = exitCodeOf(await Effect.runPromiseExit(serving(flags)))
  return true
}
