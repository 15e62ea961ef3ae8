/** Replaces the certificates of a running server by those in its files, unless the new ones would cut it off. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import { readFileSync } from "node:fs"
import type { ServerId } from "../../raft/Server.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { decodeFile } from "../../wire/utf8.ts"
import type { RenewableCertificates } from "../transport/RenewableCertificates.ts"
import { checkFiles, reasonOf } from "../transport/Tls.ts"
import { trialHandshake } from "../transport/trialHandshake.ts"
import type { HandshakeFailure } from "../transport/trialHandshake.ts"
import { expiryProblems, inspectCertificates } from "../monitoring/CertificateChecks.ts"

const read = (paths: Certificates): Certificates => {
  const textOf = (path: string): string => decodeFile(path, readFileSync(path))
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

/** Whether the new files exclude someone whom the old ones admit. */
const isWorse = (next: HandshakeFailure, old: HandshakeFailure | undefined, hasPeers: boolean): boolean =>
  next.excludes === "everyone" ? old?.excludes !== "everyone" : hasPeers && old === undefined

/** Reloads run one at a time, so that the files that were read last stay in use. */
const reloads = Semaphore.makeUnsafe(1)

/** Logs the outcome, and warns if the accepted files fail the trial handshake. */
export const reloadCertificates = (
  current: RenewableCertificates,
  paths: Certificates,
  id: ServerId,
  hasPeers: boolean
): Effect.Effect<void> =>
  Effect.gen(function*() {
    const next = yield* Effect.try({ try: () => read(paths), catch: reasonOf })
    yield* Effect.mapError(checkFiles(next), ({ message }) => message)
    const now = yield* Clock.currentTimeMillis
    const objections = yield* Effect.try({ try: () => objectionsTo(next, current, id, now), catch: reasonOf })
    if (objections.length > 0) return yield* Effect.fail(objections.join("; "))
    const failure = yield* Effect.promise(() => trialHandshake(next))
    if (failure !== undefined && isWorse(failure, yield* Effect.promise(() => trialHandshake(current)), hasPeers)) {
      return yield* Effect.fail(failure.reason)
    }
    yield* Effect.promise(() => current.renew(next))
    const expiry = new Date(inspectCertificates(next, id).validities[0]!.to).toISOString()
    yield* Effect.logInfo(`the certificates were reloaded: the server's certificate is valid until ${expiry}`)
    if (failure !== undefined) {
      yield* Effect.logWarning(`the new certificates are in use, but fail a trial handshake: ${failure.reason}`)
    }
  }).pipe(
    reloads.withPermits(1),
    Effect.catch((reason) =>
      Effect.logWarning(`the old certificates stay in use, because the new ones are unusable: ${reason}`)
    )
  )
