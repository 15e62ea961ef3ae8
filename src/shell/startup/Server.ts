/** A server of the key-value store: the shared assembly, with the store's client port. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { mapMachine } from "../../kv/Machine.ts"
import { withSnapshotDigest } from "../digests/hash.ts"
import { Replica } from "../replica/Replica.ts"
import { assemble } from "./Assembly.ts"
import type { ServerOptions } from "./Assembly.ts"
import { layerClients } from "./Ports.ts"
import { layerFront } from "./UnshardedFront.ts"

export type { ServerOptions } from "./Assembly.ts"

/** Starts the server. Fails, in one line, with whatever keeps it from starting; nothing is changed then. */
export const layerServer = (options: ServerOptions) =>
  Layer.effectContext(Effect.map(
    assemble(options, {
      machine: withSnapshotDigest(mapMachine),
      front: (replica, addressBook) =>
        layerClients(options.file, options.id, addressBook).pipe(
          Layer.provide(layerFront),
          Layer.provide(Layer.succeed(Replica, replica))
        )
    }),
    ({ replica, services }) => Context.add(services, Replica, replica)
  ))
