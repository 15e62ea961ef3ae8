/** A library must not take its program's signals, so a server finds renewed certificates by reading their files. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { readFile } from "node:fs/promises"
import type { ServerId } from "../../raft/Server.ts"
import type { ClusterFile } from "../../shell/ClusterFile.ts"
import { reloadCertificates } from "../../shell/startup/CertificateReload.ts"
import { startTask } from "../../wire/Tasks.ts"
import { RenewableCertificates } from "../../shell/transport/RenewableCertificates.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { decodeUtf8 } from "../../wire/utf8.ts"

export const renewalIntervalMs = 5000

const textOf = ({ ca, cert, key }: Certificates): string => [ca, cert, key].join()

/** Returns the cluster file with certificates that follow their files, until the scope closes. */
export const withRenewal = Effect.fnUntraced(function*(
  file: ClusterFile,
  id: ServerId
): Effect.fn.Return<ClusterFile, never, Scope.Scope> {
  const paths = file.certificatePaths
  if (file.certificates === undefined || paths === undefined) return file
  const certificates = new RenewableCertificates(file.certificates)
  // The reload reports why a file is unusable.
  const read = (path: string): Promise<string> => readFile(path).then((bytes) => decodeUtf8(bytes) ?? "", () => "")
  let tried = textOf(file.certificates)
  yield* Effect.gen(function*() {
    yield* Effect.sleep(renewalIntervalMs)
    const found = yield* Effect.promise(async () =>
      textOf({ ca: await read(paths.ca), cert: await read(paths.cert), key: await read(paths.key) })
    )
    if (found === tried) return
    tried = found
    yield* reloadCertificates(certificates, paths, id, file.addresses.size > 1)
  }).pipe(Effect.forever, startTask("certificate renewal"), Effect.annotateLogs({ server: id }))
  return { ...file, certificates }
})
