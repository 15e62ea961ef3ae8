import type { Operation } from "../../../src/kv/Map.ts"
import type { Command } from "../../../src/kv/Sessions.ts"

/** The command of a client that has the replies to all of its earlier commands. */
export const commandOf = (session: number, seq: number, operation: Operation): Command => ({
  type: "command",
  session,
  seq,
  first: seq,
  operation
})
