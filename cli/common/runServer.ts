/** The implementation of `lockstep serve`, called with flags that are already parsed. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import * as path from "node:path"
import packageJson from "../../package.json" with { type: "json" }
import type { ServerId, Settings } from "../../src/raft/Server.ts"
import { readStoreFile } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { missingRoles, portConflict } from "../../src/shell/clusterFileChecks.ts"
import type { Standing } from "../../src/shell/identity/IdentityService.ts"
import { reloadCertificates } from "../../src/shell/startup/CertificateReload.ts"
import { closingMs, OnClosing } from "../../src/shell/startup/GracefulShutdown.ts"
import { logStart } from "../../src/shell/startup/Ports.ts"
import { serverEnd, withRestarts } from "../../src/shell/startup/restarts.ts"
import type { ServerEnd } from "../../src/shell/startup/restarts.ts"
import { layerServer } from "../../src/shell/startup/Server.ts"
import type { ShardedServerOptions } from "../../src/shell/startup/ShardedServer.ts"
import type { Replica } from "../../src/shell/replica/Replica.ts"
import { RenewableCertificates } from "../../src/shell/transport/RenewableCertificates.ts"
import { textOf } from "../../src/wire/Address.ts"
import { isServerId, serverNameOf } from "../../src/wire/ServerAddresses.ts"
import { addressFromFlags } from "./addressFromFlags.ts"
import type { Ports } from "./addressFromFlags.ts"
import { refuseUnprepared, unmarkDefaultDirectory } from "./dataDirectories.ts"
import { badInput, Ending } from "./Ending.ts"
import { exitDeadline } from "./exitDeadline.ts"
import { sizeThreadPool } from "./threadPool.ts"

interface ServingFlags extends Ports {
  readonly cluster: string
  readonly id: string
  readonly data: string
  readonly trace: Option.Option<string>
  readonly join: boolean
}

/** Structured, on stderr. */
const logs = Logger.layer([Logger.withConsoleError(Logger.formatLogFmt)])

const toldToStop = Effect.callback<NodeJS.Signals>((resume) => {
  const stop = (signal: NodeJS.Signals) => resume(Effect.succeed(signal))
  process.once("SIGINT", stop).once("SIGTERM", stop)
  return Effect.sync(() => process.off("SIGINT", stop).off("SIGTERM", stop))
})

/** The trace of one of the server's groups: `trace.ndjson` becomes `trace.controller.ndjson`, `trace.1.ndjson`, … */
const ofGroup = (file: string, group: string): string => {
  const { dir, ext, name } = path.parse(file)
  return path.join(dir, `${name}.${group}${ext}`)
}

/** Most servers write none, and start sooner without what that takes. */
const layerTrace = (file: string, servers: ReadonlyArray<ServerId>, settings: Settings) =>
  Layer.unwrap(Effect.promise(async () => {
    const [{ layerTraceFile }, { headerOf }] = await Promise.all([
      import("../../check/runs/trace/TraceFile.ts"),
      import("../../check/runs/trace/TraceWriter.ts")
    ])
    return layerTraceFile(
      file,
      headerOf(servers, settings, null, { lockstep: packageJson.version, node: process.version })
    )
  }))

/** So it is with groups. */
const layerShared = <E>(options: ShardedServerOptions<E>) =>
  Layer.unwrap(
    Effect.promise(async () => (await import("../../src/shell/startup/ShardedServer.ts")).layerShardedServer(options))
  )

/** The file, and where the server is in it. */
const fileFor = Effect.fnUntraced(
  function*(flags: Ports & { readonly cluster: string; readonly id: ServerId; readonly join: boolean }) {
    const file = yield* readStoreFile(flags.cluster)
    const undecided = missingRoles(file)
    if (undecided !== undefined) return yield* badInput(`${flags.cluster}: ${undecided}`)
    if (file.sharing !== undefined) sizeThreadPool(file.sharing)
    const place = yield* addressFromFlags(flags, file.addresses)
    if (place !== undefined) {
      if (!flags.join) return yield* badInput("--peers, --clients and --http require --join")
      if (!isServerId(flags.id)) return yield* badInput(`--id ${flags.id}: expected an id like s1`)
      return { ...file, addresses: new Map([...file.addresses, [flags.id, place]]) }
    }
    if (file.addresses.has(flags.id)) {
      const conflict = portConflict(file, flags.id)
      return conflict === undefined ? file : yield* badInput(`${flags.cluster}: ${conflict}`)
    }
    const there = `no server ${flags.id} (there are ${[...file.addresses.keys()].join(", ")})`
    return yield* badInput(
      `${flags.cluster}: ${there}${flags.join ? ": give its addresses with --peers and --clients" : ""}`
    )
  }
)

/** Returns the cluster file with certificates that each SIGHUP renews, until the scope closes. */
const reloadOnHangUp = Effect.fnUntraced(function*(
  file: ClusterFile,
  id: ServerId
): Effect.fn.Return<ClusterFile, never, Scope.Scope> {
  const certificates = file.certificates && new RenewableCertificates(file.certificates)
  const reload = certificates === undefined || file.certificatePaths === undefined
    ? Effect.logInfo("SIGHUP is ignored: the server has no certificates to reload")
    : reloadCertificates(certificates, file.certificatePaths, id, file.addresses.size > 1)
  const run = Effect.runForkWith(yield* Effect.context())
  const listener = (): void => void run(Effect.annotateLogs(reload, { server: id }))
  process.on("SIGHUP", listener)
  yield* Effect.addFinalizer(() => Effect.sync(() => process.off("SIGHUP", listener)))
  return certificates === undefined ? file : { ...file, certificates }
})

export const serving = (flags: ServingFlags) =>
  Effect.gen(function*() {
    const read = yield* fileFor(flags)
    const owner = { cluster: read.cluster, id: flags.id }
    // Also with --join, which would otherwise leave data for a later start without it.
    yield* refuseUnprepared(flags.data, owner)
    yield* unmarkDefaultDirectory(flags.cluster, owner, flags.data)
    const file = yield* Effect.provide(reloadOnHangUp(read, flags.id), logs)
    const { configuration: { servers, settings }, sharing } = file
    const traceOf = (path: string, servers: ReadonlyArray<ServerId>) => layerTrace(path, servers, settings)
    const layerOf = (id: ServerId) => {
      const server = { file, folder: flags.data, id, joins: flags.join }
      const layer = sharing === undefined
        ? Layer.provide(
          layerServer(server),
          Option.match(flags.trace, { onNone: () => Layer.empty, onSome: (path) => traceOf(path, servers) })
        )
        : layerShared({
          ...server,
          sharing,
          observer: (group, members) =>
            Option.match(flags.trace, {
              onNone: () => Layer.empty,
              onSome: (path) => traceOf(ofGroup(path, group), members)
            })
        })
      return layer as Layer.Layer<Replica | Standing, Layer.Error<typeof layer>>
    }
    const log = (id: ServerId, line: string) => Effect.annotateLogs(Effect.logInfo(line), { server: id })
    const signal = yield* Effect.forkScoped(toldToStop)
    const deadline = yield* exitDeadline
    /** Until it ends, or is to go on by another id. */
    const live = (id: ServerId) => {
      const stopped = Fiber.join(signal).pipe(
        Effect.tap((name) => log(id, `${id} is shutting down after ${name}`)),
        Effect.as({ type: "stopped" } satisfies ServerEnd)
      )
      let serves = false
      const started = Effect.gen(function*() {
        serves = true
        const { clients } = file.addresses.get(serverNameOf(id))!
        yield* logStart(file, id)
        yield* log(id, `serves clients on ${textOf(clients!)}`)
        return yield* Effect.raceFirst(serverEnd, stopped)
      }).pipe(Effect.provide(layerOf(id)), Effect.provideService(OnClosing, deadline.set))
      // Who serves ends in order, which an interrupt would cut short.
      const gaveUp = Effect.flatMap(
        Fiber.join(signal),
        () => serves ? Effect.never : Effect.andThen(Effect.sync(() => deadline.set(closingMs.usual)), stopped)
      )
      return Effect.raceFirst(started, gaveUp)
    }
    const serve = (id: ServerId) => Effect.tap(live(id), () => Effect.sync(deadline.clear))
    const { id, type } = yield* Effect.provide(withRestarts(flags.data, flags.id, serve), logs)
    if (type === "removed") yield* new Ending({ ending: "removed", message: `${id} was removed from the cluster` })
  }).pipe(Effect.scoped)
