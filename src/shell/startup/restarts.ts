/**
 * A process of the store runs one server after another. It starts the next one when `admin replace` has given its disk
 * a new id, and when a peer has shown that its log has lost its end.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import { Standing } from "../identity/IdentityService.ts"
import { Replica } from "../replica/Replica.ts"
import type { StorageError } from "../Storage.ts"
import { withOwnDeadTasks } from "../../wire/Tasks.ts"
import { presentId } from "./Identity.ts"

/** Why a server has ended. `restart`: the process goes on with this id. */
export type ServerEnd =
  | { readonly type: "stopped" | "removed" }
  | { readonly type: "restart"; readonly id: ServerId }

/** Waits until a running server ends by itself. */
export const serverEnd: Effect.Effect<ServerEnd, StorageError, Replica | Standing> = Effect.gen(function*() {
  const [{ failed, removed }, { adopted }] = [yield* Replica, yield* Standing]
  return yield* Effect.raceAllFirst([
    failed,
    Effect.map(adopted, (id): ServerEnd => ({ type: "restart", id })),
    Effect.as(removed, { type: "removed" } satisfies ServerEnd)
  ])
})

/** Runs `serve` with the id that the directory has, and again after each restart. Returns the last id and its end. */
export const withRestarts = Effect.fnUntraced(function*<E, R>(
  folder: string,
  name: ServerId,
  serve: (id: ServerId) => Effect.Effect<ServerEnd, E, R>
): Effect.fn.Return<{ readonly type: "stopped" | "removed"; readonly id: ServerId }, E | StorageError, R> {
  for (let id = yield* presentId(folder, name);;) {
    const end: ServerEnd = yield* withOwnDeadTasks(serve(id))
    if (end.type !== "restart") return { type: end.type, id }
    const line = end.id === id ? `${id} restarts, because its log has lost its end` : `${end.id} replaces ${id}`
    yield* Effect.annotateLogs(Effect.logInfo(line), { server: end.id })
    id = end.id
  }
})
