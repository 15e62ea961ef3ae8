/** The layer that provides `Standing` for a server with a data directory on disk. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { ServerId } from "../../raft/Server.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"
import { openDirectory } from "../storage/Files.ts"
import { keep } from "./IdentityStore.ts"
import { Standing } from "./IdentityService.ts"
import type { Participants } from "./IdentityService.ts"

/**
 * Each build of the layer counts as a start. `first` has the initial members of the cluster, and is empty for a server
 * that waits to be added.
 */
export const layerStanding = (
  directory: string,
  id: ServerId,
  first: ReadonlyArray<ServerId>,
  confirmers?: Participants["voters"]
): Layer.Layer<Standing, StorageError, Storage> =>
  Layer.effect(
    Standing,
    Effect.gen(function*() {
      // The storage is already open, so this process has exclusive access to the directory.
      const storage = yield* Storage
      const hasData = (yield* storage.load) !== undefined
      const { disk, fileName } = yield* openDirectory(directory)
      return yield* keep(disk, fileName, { id, first, confirmers, hasData, log: storage })
    })
  )
