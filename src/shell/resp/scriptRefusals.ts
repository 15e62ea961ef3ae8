/**
 * Refusals of scripts, in the forms that Redis has. django-redis takes an error reply to its increment for an overflow,
 * and then overwrites the counter with GET and SET. It reports a failure only after `LOADING` or a lost connection.
 */
import { error } from "../../wire/Resp.ts"
import type { Bytes, RespValue } from "../../wire/Resp.ts"

const withLoading = (reply: RespValue): RespValue =>
  reply.type === "error" ? error(reply.text.replace(/^BUSY /, "LOADING ")) : reply

/** The reply to a script of django-redis. `undefined`: the outcome is unknown, so the connection closes instead. */
export const asInRedis = (reply: RespValue): RespValue | undefined =>
  reply.type === "error" && reply.text.startsWith("UNKNOWN ") ? undefined : withLoading(reply)

/** The reply to a command that was refused before it began. The intake drops a script unread, so all scripts count. */
export const earlyRefusal = (name: Bytes, refusal: RespValue): RespValue =>
  /^EVAL(SHA)?$/i.test(name) ? withLoading(refusal) : refusal
