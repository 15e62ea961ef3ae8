/**
 * `restore --data DIR` writes a server's data into `DIR/ID`, and `serve --data` takes the directory itself. A server
 * that was given the wrong one of the two would begin an empty store beside its data.
 */
import * as Effect from "effect/Effect"
import * as path from "node:path"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { identityFile } from "../identity/IdentityFile.ts"
import type { Owner } from "../identity/Owner.ts"
import { StorageError } from "../Storage.ts"
import { Files } from "../storage/Files.ts"
import { ownerOf } from "./Identity.ts"

/** Whether the directory, or that of one of its groups, belongs to this server. What cannot be read does not count. */
const holdsDataOf = Effect.fnUntraced(function*(folder: string, { cluster, id }: Owner): Effect.fn.Return<boolean> {
  const { list } = yield* Files
  const groups = path.join(folder, "groups")
  const names = yield* Effect.orElseSucceed(Effect.try(() => list(groups)), () => [])
  for (const directory of [folder, ...names.map((name) => path.join(groups, name))]) {
    const owner = yield* Effect.orElseSucceed(ownerOf(directory), () => undefined)
    if (owner?.cluster === cluster && serverNameOf(owner.id ?? "") === serverNameOf(id)) return true
  }
  return false
})

/** Fails with `foreign` if `DIR` or `DIR/ID` is new, and the other one holds this server's data. Changes nothing. */
export const refuseMisplaced = Effect.fnUntraced(function*(
  folder: string,
  owner: Owner
): Effect.fn.Return<void, StorageError> {
  const { exists } = yield* Files
  if ([identityFile, "groups"].some((name) => exists(path.join(folder, name)))) return
  const name = serverNameOf(owner.id)
  const { base, dir } = path.parse(path.resolve(folder))
  for (const other of [path.resolve(folder, name), ...base === name ? [dir] : []]) {
    if (!(yield* holdsDataOf(other, owner))) continue
    const reason = `the directory has no data, but ${other} holds the data of ${name}: start the server with that one`
    return yield* new StorageError({ kind: "foreign", file: folder, reason })
  }
})
