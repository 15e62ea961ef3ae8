/** Replaces the certificates of a running server by those in its files, unless the new ones would cut it off. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import type { ServerId } from "../../raft/Server.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { decodeText } from "../../wire/decodeText.ts"
import type { RenewableCertificates } from "../transport/RenewableCertificates.ts"
import { checkFiles, reasonOf } from "../transport/Tls.ts"
import { expiryProblems, inspectCertificates } from "../monitoring/CertificateChecks.ts"

const read = (paths: Certificates): Certificates => {
  const textOf = (path: string): string => decodeText(readFileSync(path))
  return { ca: textOf(paths.ca), cert: textOf(paths.cert), key: textOf(paths.key) }
}

/** A defect that the current certificate has too is no objection: a single server works without `clientAuth`. */
const objectionsTo = (next: Certificates, current: Certificates, id: ServerId, now: number): ReadonlyArray<string> => {
  const { defects, validities } = inspectCertificates(next, id)
  const known = inspectCertificates(current, id).defects
  return [
    ...defects.filter((defect) => !known.includes(defect)),
    ...expiryProblems(validities, now).flatMap(({ severity, text }) => severity === "error" ? [text] : [])
  ]
}

/** Logs one line, whatever the outcome. */
export const reloadCertificates = (
  current: RenewableCertificates,
  paths: Certificates,
  id: ServerId
): Effect.Effect<void> =>
  Effect.gen(function*() {
    const next = yield* Effect.try({ try: () => read(paths), catch: reasonOf })
    yield* Effect.mapError(checkFiles(next), ({ message }) => message)
    const now = yield* Clock.currentTimeMillis
    const objections = yield* Effect.try({ try: () => objectionsTo(next, current, id, now), catch: reasonOf })
    if (objections.length > 0) return yield* Effect.fail(objections.join("; "))
    current.renew(next)
    const expiry = new Date(inspectCertificates(next, id).validities[0]!.to).toISOString()
    yield* Effect.logInfo(`the certificates were reloaded: the server's certificate is valid until ${expiry}`)
  }).pipe(Effect.catch((reason) =>
    Effect.logWarning(`the old certificates stay in use, because the new ones are unusable: ${reason}`)
  ))
