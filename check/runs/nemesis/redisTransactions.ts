/**
 * The transaction clients of a Lockstep cluster: clerks use swaps on keys in any shards, and plain Redis clients use
 * WATCH and EXEC.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { Unavailable } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import type { Said } from "../../../src/kv/Map.ts"
import { now } from "../../../src/wire/Timer.ts"
import type { Kinds, Visit } from "./RedisClients.ts"
import type { Ended, Transact } from "./TransactionClients.ts"
import type { Values } from "./workloads.ts"

/** Of its patience a client waits so much for a write: less than an election takes, so that outcomes stay unknown. */
const lessPatience = 1 / 3

/** Looks at the keys one by one, and swaps if all of them still have that. */
export const byClerk = ({ execute, get }: Pick<Clerk, "execute" | "get">): Transact =>
  Effect.fnUntraced(function*({ change, keys }, patience): Effect.fn.Return<Ended> {
    const clock = yield* Clock.Clock
    const deadline = now(clock) + patience
    const left = () => Math.max(1, deadline - now(clock))
    while (now(clock) < deadline) {
      const found = yield* Effect.forEach(keys, (key) => get(key), { concurrency: "unbounded" }).pipe(
        Effect.option,
        Effect.timeoutOption(left())
      )
      const read = Option.getOrUndefined(Option.flatten(found))
      if (read === undefined) break
      const values: Values = new Map(keys.map((key, n) => [key, read[n]!]))
      const changes = change(values)
      const most = changes.length === 0 ? left() : Math.min(left(), Math.ceil(lessPatience * patience))
      const type = yield* Effect.match(execute({ op: "swap", from: [...values], to: changes }, most), {
        onFailure: (error) => error instanceof Unavailable ? "none" : "unknown",
        onSuccess: (done) => done === true ? "committed" : "again"
      })
      if (type === "none") break
      if (type !== "again") return { type, values, changes }
    }
    return { type: "none" }
  })

/** Looks at the keys at one moment; what it writes is refused if one of them has changed since. */
const byRedis = (visit: Visit): Transact => ({ change, keys }, patience) => {
  /** If nothing more is heard. */
  let last: Ended = { type: "none" }
  return visit(
    Effect.fnUntraced(function*(connection) {
      const clock = yield* Clock.Clock
      const deadline = now(clock) + patience
      while (now(clock) < deadline) {
        const [watched, found] = yield* Effect.all([
          connection.command(["WATCH", ...keys]),
          connection.command(["MGET", ...keys])
        ], { concurrency: "unbounded" })
        if (watched.type === "error" || found.type !== "array") break
        const values: Values = new Map(keys.map((key, n) => {
          const item = found.items[n]!
          return [key, item.type === "bulk" ? item.value : null]
        }))
        const changes = change(values)
        const done = (type: "committed" | "unknown"): Ended => ({ type, values, changes })
        if (changes.length === 0) return done("committed")
        last = done("unknown")
        const said = yield* Effect.all(
          [["MULTI"], ...changes.map(([key, value]: Said) => value === null ? ["DEL", key] : ["SET", key, value]), [
            "EXEC"
          ]].map((words) => connection.command(words)),
          { concurrency: "unbounded" }
        )
        const answer = said.at(-1)!
        if (answer.type === "array") return done("committed")
        if (answer.type !== "null" && !(answer.type === "error" && /^(?:BUSY|EXECABORT)/.test(answer.text))) return last
        last = { type: "none" }
        if (answer.type === "error") break
      }
      return last
    }),
    patience,
    () => last
  )
}

export const transactKinds: Kinds<Transact> = { clerk: byClerk, plain: byRedis }
