/** `get`, `put`, `append`, `cas` and `delete` for those who know their flags, at once; see quickly.ts. */
import * as Effect from "effect/Effect"
import { isReadMode } from "../src/client/ReadMode.ts"
import { isTtl } from "../src/client/withTtl.ts"
import type { KeyOperation, Swap } from "../src/kv/Map.ts"
import { ask, defaultTimeout, operationIn, print, putOf } from "./common/asking.ts"
import type { AskingFlags } from "./common/asking.ts"
import { exitCodes, ourMistake } from "./common/exitCodes.ts"

const { parseArgs } = process.getBuiltinModule("node:util")

/** The flags that askingCommand.ts explains. */
export const options = {
  servers: { type: "string" },
  cluster: { type: "string" },
  timeout: { type: "string" },
  json: { type: "boolean" }
} as const

/** And those of `cas`, of `get` and of `put`. */
const all = {
  ...options,
  absent: { type: "boolean" },
  read: { type: "string" },
  raw: { type: "boolean" },
  lock: { type: "string" },
  token: { type: "string" },
  ttl: { type: "string" }
} as const

/** What to ask, or `undefined` where there is anything to explain: a mistake, or `--help`. */
export const asked = (
  op: KeyOperation["op"],
  args: ReadonlyArray<string>
): { readonly operation: KeyOperation | Swap; readonly flags: AskingFlags } | undefined => {
  try {
    const { positionals, values } = parseArgs({ args: [...args], options: all, allowPositionals: true })
    const { absent, cluster, json = false, lock, raw, read, servers, timeout, token, ttl } = values
    if ((absent !== undefined && op !== "cas") || (read !== undefined && (op !== "get" || !isReadMode(read)))) return undefined
    if (raw !== undefined && op !== "get") return undefined
    const operation = operationIn(op, positionals, absent === true)
    if (operation === undefined || (timeout !== undefined && !/^\d+(\.\d+)?$/.test(timeout))) return undefined
    const isGuarded = lock !== undefined && token !== undefined && /^\d{1,15}$/.test(token) && operation.op === "put"
    if (!isGuarded && (lock !== undefined || token !== undefined)) return undefined
    const ttlMs = ttl === undefined ? undefined : 1000 * Number(ttl)
    if (ttl !== undefined && !(op === "put" && /^\d+(\.\d+)?$/.test(ttl) && isTtl(ttlMs))) return undefined
    const guard = isGuarded ? { lock, token: Number(token) } : undefined
    return { operation: operation.op === "put" ? putOf(operation.key, operation.value, guard, ttlMs) : operation, flags: { cluster, json, raw, read, servers, timeout: Number(timeout ?? defaultTimeout) } }
  } catch {
    return undefined
  }
}

/** Does it all, if the arguments are plain; returns whether they were. */
export const askQuickly = async (op: KeyOperation["op"], args: ReadonlyArray<string>): Promise<boolean> => {
  const plain = asked(op, args)
  if (plain === undefined) return false
  try {
    const { ending, message, output } = await Effect.runPromise(ask(plain.operation, plain.flags))
    if (output !== undefined) print(output)
    if (message !== "") console.error(message)
    process.exitCode = ending === undefined ? 0 : exitCodes[ending]
  } catch (error) {
    // Our own mistake: nothing is known.
    console.error(error)
    process.exitCode = ourMistake
  }
  return true
}
