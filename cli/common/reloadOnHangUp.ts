/** SIGHUP reloads a server's certificates. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../src/raft/Server.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { reloadCertificates } from "../../src/shell/operating/CertificateReload.ts"
import { RenewableCertificates } from "../../src/shell/transport/RenewableCertificates.ts"

/** Returns the cluster file with certificates that each SIGHUP renews, until the scope closes. */
export const reloadOnHangUp = Effect.fnUntraced(function*(
  file: ClusterFile,
  id: ServerId
): Effect.fn.Return<ClusterFile, never, Scope.Scope> {
  const certificates = file.certificates && new RenewableCertificates(file.certificates)
  const reload = certificates === undefined || file.certificatePaths === undefined
    ? Effect.logInfo("SIGHUP is ignored: the server has no certificates to reload")
    : reloadCertificates(certificates, file.certificatePaths, id)
  const run = Effect.runForkWith(yield* Effect.context())
  const listener = (): void => void run(Effect.annotateLogs(reload, { server: id }))
  process.on("SIGHUP", listener)
  yield* Effect.addFinalizer(() => Effect.sync(() => process.off("SIGHUP", listener)))
  return certificates === undefined ? file : { ...file, certificates }
})
