/** One server, put together: its disk, its peers, its replica, and the ports for clients and for who looks after it. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { mapMachine } from "../../kv/Machine.ts"
import type { ServerId } from "../../raft/Server.ts"
import { agreementOf, fingerprint } from "../ClusterSettings.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import { layerStanding } from "../identity/layer.ts"
import { Standing } from "../identity/IdentityService.ts"
import { Replica } from "../replica/Replica.ts"
import { defaultGroup } from "../Transport.ts"
import { layerTcp, TransportCounts } from "../transport/Tcp.ts"
import { backupRoute } from "./BackupHttp.ts"
import { layerData } from "./DataDirectory.ts"
import { Directory, logConfigDifference } from "./AddressBook.ts"
import { serveGroup } from "./GroupReplica.ts"
import type { Heeded } from "./GroupReplica.ts"
import { layerFront } from "./UnshardedFront.ts"
import { layerGracefulShutdown } from "./GracefulShutdown.ts"
import { isFor } from "./Identity.ts"
import { layerHttp } from "./Http.ts"
import { adminRoutes } from "./AdminHttp.ts"
import { membersRoutes } from "./MembersHttp.ts"
import { withVersionGate, withExpiryVersionGate } from "./VersionGate.ts"
import { layerClients, peersOf, watch, whenHostsAreKnown } from "./Ports.ts"
import { awaited } from "./AwaitingAdmission.ts"

export interface ServerOptions {
  readonly file: ClusterFile
  /** One of the file's servers, or a later disk of one. */
  readonly id: ServerId
  /** Of its data; it is made if need be. */
  readonly folder: string
  /** It isn't one of the first servers: it waits until a leader tells it that it takes part. */
  readonly joins?: boolean
}

/** Starts the server. Fails, in one line, with whatever keeps it from starting; nothing is changed then. */
export const layerServer = ({ file, folder, id, joins = false }: ServerOptions) => {
  const { addresses, cluster, configuration, storage } = file
  const first = joins || !addresses.has(id) ? [] : configuration.servers
  const directory = new Directory(addresses)
  const transport = layerTcp({
    ...peersOf(file, id),
    configuration: fingerprint(configuration),
    agreement: agreementOf(configuration),
    first
  })

  const tell = logConfigDifference(addresses, id)
  const heed = (heeded: Heeded) =>
    Effect.suspend(() => {
      directory.goBy(heeded.configuration, heeded.index)
      return tell(heeded)
    })

  const replica = Layer.effect(Replica, Effect.gen(function*() {
    const { counts, own, waitingFor } = yield* Standing
    const peers = yield* TransportCounts
    const olderAreThere = Effect.map(peers, (peers) => [...peers.values()].some((peer) => peer.in.isOlder))
    const start = Effect.map(
      serveGroup(mapMachine, id, { ...configuration, servers: first }, defaultGroup, heed),
      (replica) => withVersionGate({ ...replica, ask: withExpiryVersionGate(replica.ask, peers) }, olderAreThere)
    )
    return own.blank ? yield* awaited({ id, waitingFor, start: Effect.andThen(counts, start) }) : yield* start
  })).pipe(
    Layer.provideMerge(transport),
    Layer.provideMerge(layerStanding(folder, id, first)),
    Layer.provide(layerData({ cluster, id, folder, storage })),
    Layer.provide(Layer.effectDiscard(isFor(folder, "one")))
  )
  const clients = Layer.provide(layerClients(file, id, directory), layerFront)
  const contact = Layer.effectDiscard(Effect.gen(function*() {
    const { status } = yield* Replica
    const { counts } = yield* Standing
    // Before that it has nothing to do with the others, and says why.
    yield* Effect.forkScoped(Effect.andThen(counts, watch(file, id, Effect.map(status, ({ leader }) => leader))))
  }))
  const routes = Layer.mergeAll(adminRoutes, membersRoutes(addresses), backupRoute(cluster))
  const ports = Layer.mergeAll(contact, layerHttp(file, id, routes)).pipe(Layer.provideMerge(clients))
  return Layer.unwrap(Effect.as(whenHostsAreKnown(file, id), layerGracefulShutdown(configuration).pipe(Layer.provideMerge(ports), Layer.provideMerge(replica))))
}
