/** A server without a cluster file: its settings, its transport, and the move of its data into a cluster. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { clusterFrom } from "../../shell/ClusterFile.ts"
import type { ClusterFile } from "../../shell/ClusterFile.ts"
import { readIdentity, writeIdentity } from "../../shell/identity/IdentityFile.ts"
import { fileNameIn } from "../../shell/storage/Files.ts"
import { noCluster, qualifiedName } from "../../shell/machineName.ts"
import type { ServerOptions } from "../../shell/startup/Assembly.ts"
import { ownerOf } from "../../shell/startup/Identity.ts"
import { StorageError } from "../../shell/Storage.ts"
import { claim } from "../../shell/storage/Claim.ts"
import { realDisk } from "../../shell/storage/Disk.ts"
import { Mail, SharedTransport } from "../../shell/Transport.ts"
import { Inbox } from "../../shell/transport/Inboxes.ts"
import { TransportCounts } from "../../shell/transport/Tcp.ts"

export const standaloneId = "s1"

/** The default settings. The address is never used. */
export const standaloneFile: Effect.Effect<ClusterFile> = clusterFrom("the default settings", {
  cluster: "standalone",
  servers: { [standaloneId]: { peers: "127.0.0.1:1" } }
}).pipe(Effect.map((file) => ({ ...file, cluster: noCluster })), Effect.orDie)

/** A transport without a port, which delivers only the server's letters to itself. */
export const layerNoPeers: Layer.Layer<Mail | SharedTransport | TransportCounts> = Layer.syncContext(() => {
  const letters = new Inbox()
  const post = (dest: string, text: string): void => {
    if (dest === standaloneId) letters.put({ source: dest, text })
  }
  const mail = Mail.of({ post, listen: letters.listen })
  const transport = { send: () => {}, listen: () => {}, mail }
  return Context.make(Mail, mail).pipe(
    Context.add(SharedTransport, { of: () => Effect.succeed(transport) }),
    Context.add(TransportCounts, Effect.succeed(new Map()))
  )
})

const howToGrow = `the directory holds the data of a server without a cluster file. To grow it into a cluster, start `
  + `it as ${standaloneId} with a cluster file that lists only ${standaloneId} and has the default storage, start the `
  + "other servers with join, and run lockstep admin add for each"

/**
 * Gives the directory of a standalone server to the cluster, and leaves any other directory as it is. The cluster must
 * have no other initial member: two of those could elect a leader that lacks this server's log.
 */
export const adoptStandalone = Effect.fnUntraced(function*(
  { file: { addresses, cluster, storage }, folder, id, joins }: ServerOptions,
  machine: string
) {
  const standalone = qualifiedName(noCluster, machine)
  if ((yield* ownerOf(folder))?.cluster !== standalone) return
  if (id !== standaloneId || addresses.size > 1 || joins === true || storage !== "file") {
    return yield* new StorageError({ kind: "foreign", file: folder, reason: howToGrow })
  }
  yield* claim(folder, () => false)
  const disk = yield* realDisk(folder)
  const found = yield* readIdentity(disk, fileNameIn(folder))
  if (found?.owner.cluster !== standalone) return
  const owner = { ...found.owner, cluster: qualifiedName(cluster, machine) }
  yield* writeIdentity(disk, fileNameIn(folder), owner, found.folder)
}, Effect.scoped)
