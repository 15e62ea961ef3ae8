/** The health of the process, apart from its replicas: certificates, connections and memory. */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import { getHeapStatistics } from "node:v8"
import type { ServerId } from "../../raft/Server.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import type { RespServer } from "../resp/RespServer.ts"
import { RenewableCertificates } from "../transport/RenewableCertificates.ts"
import { trialHandshake } from "../transport/trialHandshake.ts"
import type { HandshakeFailure } from "../transport/trialHandshake.ts"
import { expiryProblems, inspectCertificates } from "./CertificateChecks.ts"
import type { CertificateReport } from "./CertificateChecks.ts"
import { descriptorLimit } from "./Descriptors.ts"
import { nearLimit } from "../replica/Quota.ts"
import { startTask } from "../../wire/Tasks.ts"
import { warning } from "./Health.ts"
import type { Finding, Problem } from "./Health.ts"

export interface ProcessFigures extends CertificateReport {
  readonly handshakeFailure?: HandshakeFailure | undefined
  /** Milliseconds since 1970. */
  readonly now: number
  /** The three figures of the client port are absent if the server has none. */
  readonly clients?: number
  readonly maxClients?: number
  readonly refusedClients?: number
  readonly maxDescriptors: number
  readonly heapBytes: number
  readonly maxHeapBytes: number
}

export class ProcessHealth extends Context.Service<ProcessHealth, Effect.Effect<ProcessFigures>>()(
  "lockstep/shell/ProcessHealth"
) {}

/** The heap includes garbage, so its warning starts later than the others. */
const nearHeapLimit = 0.9

/** The texts contain no figure that changes often, because each new text is logged. */
export const processProblems = (figures: ProcessFigures): ReadonlyArray<Finding> => {
  const { clients = 0, defects, heapBytes, maxClients = Infinity, maxDescriptors, maxHeapBytes, now, validities } =
    figures
  const problems = [
    ...expiryProblems(validities, now),
    ...defects.map((defect) => warning("the server's certificate has a defect", defect))
  ]
  if (figures.handshakeFailure !== undefined) {
    const { reason } = figures.handshakeFailure
    problems.push(
      warning("the certificates fail a trial handshake", `the certificates fail a trial handshake: ${reason}`)
    )
  }
  const connections = `${maxClients} client connections are in use (the process has ${maxDescriptors} file descriptors)`
  if (clients >= maxClients)
    problems.push(warning("new clients are refused", `new clients are refused: all ${connections}`))
  else if (clients >= nearLimit * maxClients)
    problems.push(warning("most client connections are in use", `over ${100 * nearLimit}% of the ${connections}`))
  if (heapBytes >= nearHeapLimit * maxHeapBytes) {
    problems.push(
      warning(
        "memory is nearly exhausted",
        `memory is nearly exhausted: over ${100 * nearHeapLimit}% of the heap limit of ${maxHeapBytes} bytes is in use`
      )
    )
  }
  return problems
}

/**
 * Each run logs the problems that have begun, and the end of the last one. A problem ends when `quietRuns` runs have
 * not found it, so a figure that wavers around its threshold is logged once.
 */
export const logChanges = (problems: Effect.Effect<ReadonlyArray<Problem>>, quietRuns = 10): Effect.Effect<void> => {
  const lastFound = new Map<string, number>()
  let run = 0
  return Effect.gen(function*() {
    const hadProblems = lastFound.size > 0
    run++
    for (const { text } of yield* problems) {
      if (!lastFound.has(text)) yield* Effect.logWarning(text)
      lastFound.set(text, run)
    }
    for (const [text, found] of lastFound) if (run - found >= quietRuns) lastFound.delete(text)
    if (hadProblems && lastFound.size === 0)
      yield* Effect.logInfo("all warnings about certificates, connections and memory have cleared")
  })
}

/** A certificate that TLS accepts and the checks cannot parse must not stop the server. */
const reportOn = (certificates: Certificates | undefined, id: ServerId): CertificateReport => {
  try {
    return certificates === undefined ? { validities: [], defects: [] } : inspectCertificates(certificates, id)
  } catch (error) {
    return { validities: [], defects: [`the certificates cannot be checked: ${(error as Error).message}`] }
  }
}

/** Provides `ProcessHealth`, and logs the problems of the process. */
export const layerProcessHealth = (
  certificates: Certificates | undefined,
  id: ServerId,
  port?: RespServer["Service"]
): Layer.Layer<ProcessHealth> =>
  Layer.effect(
    ProcessHealth,
    Effect.gen(function*() {
      let report = reportOn(certificates, id)
      let trial: Promise<HandshakeFailure | undefined> | undefined
      if (certificates instanceof RenewableCertificates) {
        const stop = certificates.onRenewal(() => {
          report = reportOn(certificates, id)
          trial = undefined
        })
        yield* Effect.addFinalizer(() => Effect.sync(stop))
      }
      const figures = Effect.gen(function*(): Effect.fn.Return<ProcessFigures> {
        const now = yield* Clock.currentTimeMillis
        // The result is kept until the next renewal, so the trial waits until the certificates are valid.
        const isValid = certificates !== undefined && report.validities.every(({ from, to }) => from <= now && now < to)
        const handshakeFailure = isValid
          ? yield* Effect.promise(() => trial ??= trialHandshake(certificates))
          : undefined
        const heap = getHeapStatistics()
        return {
          ...report,
          handshakeFailure,
          now,
          ...port && { clients: yield* port.clients, maxClients: port.maxClients, refusedClients: yield* port.refused },
          maxDescriptors: descriptorLimit(),
          heapBytes: heap.used_heap_size,
          maxHeapBytes: heap.heap_size_limit
        }
      })
      yield* logChanges(Effect.map(figures, processProblems)).pipe(
        Effect.repeat(Schedule.spaced("1 second")),
        startTask("process health check"),
        Effect.annotateLogs({ server: id })
      )
      return figures
    })
  )
