/** A server of a user's state machine: the assembly of `lockstep serve`, without a client port. */
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import type { ServerId } from "../../raft/Server.ts"
import type { Restorable } from "../../shell/backup/BackupFile.ts"
import { Standing } from "../../shell/identity/IdentityService.ts"
import { assemble } from "../../shell/startup/Assembly.ts"
import type { ServerOptions, Service } from "../../shell/startup/Assembly.ts"
import { presentId } from "../../shell/startup/Identity.ts"
import { logStart } from "../../shell/startup/Ports.ts"
import { layerProcessHealth } from "../../shell/monitoring/ProcessHealth.ts"
import { errorMessage } from "../../wire/errors.ts"
import { startTask, startTaskIn } from "../../wire/Tasks.ts"
import { Mail } from "../../shell/Transport.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import type { StateMachine } from "../machine/StateMachine.ts"
import { readsOlderData } from "../machine/lineage.ts"
import { problemOf } from "../machine/problemOf.ts"
import { replayGuard } from "../replay/replayGuard.ts"
import { withVersions } from "../versions/withVersions.ts"
import { snapshotOnClose } from "./closingSnapshot.ts"
import { keyGuard } from "./keyGuard.ts"
import { Lasting } from "./lasting.ts"
import { serverFor, StartError } from "./options.ts"
import type { Cluster, StartOptions } from "./options.ts"
import { withRenewal } from "./renewal.ts"

export { StartError } from "./options.ts"
export type { StartOptions } from "./options.ts"

/** A stored state that the machine cannot decode is a defect of the replica, and one more reason not to start. */
const asStartError = (cause: Cause.Cause<unknown>): Effect.Effect<never, StartError> => {
  if (Cause.hasInterruptsOnly(cause)) return Effect.interrupt
  const error = Cause.squash(cause)
  const message = errorMessage(error)
  return Effect.fail(error instanceof StartError ? error : new StartError({ message, cause: error }))
}

const open = Effect.fnUntraced(function*<State extends Restorable, Request, Reply, Gauges extends string>(
  service: Omit<Service<State, Request, Reply, Gauges, never>, "front">,
  server: ServerOptions
) {
  const file = yield* withRenewal(server.file, server.id)
  const lives = yield* Scope.fork(yield* Effect.scope)
  const begin = Effect.fnUntraced(function*(id: ServerId) {
    const scope = yield* Scope.fork(lives)
    const front = () => layerProcessHealth(file.certificates, id)
    const { replica, services } = yield* Scope.provide(assemble({ ...server, file, id }, { ...service, front }), scope)
    const { adopted, hasOtherDisk } = Context.get(services, Standing)
    return { replica, scope, mail: Context.get(services, Mail), adopted, hasOtherDisk }
  })
  const first = yield* begin(yield* presentId(server.folder, server.id))
  yield* logStart(file, first.replica.id)
  const lasting = new Lasting(first)
  const started = Effect.gen(function*() {
    for (let life = first;;) {
      const next = yield* Effect.raceFirst(life.replica.started, life.adopted)
      const { id } = life.replica
      if (typeof next !== "string") {
        // A replica starts at most once, so the program must restart. The server then waits for its replacement.
        const reason = `its log has lost its end. Restart it, and run lockstep admin replace ${serverNameOf(id)}`
        yield* startTaskIn(
          Effect.map(life.adopted, () => next.fail(new Error(reason))),
          "check of the log's end",
          life.scope
        )
        return next
      }
      const news = next === id ? `${id} restarts, because its log has lost its end` : `${next} replaces ${id}`
      yield* Effect.annotateLogs(Effect.logInfo(news), { server: next })
      yield* Scope.close(life.scope, Exit.void)
      life = yield* Effect.orDie(begin(next))
      lasting.restart(life)
    }
  })
  yield* startTask(lasting.attach(started), "start of the replica", { startImmediately: true })
  return lasting.server
})

/**
 * Starts a server, which runs until the scope closes. The effect does not wait for a leader or for the other servers.
 * A failure releases the directory and the ports at once.
 */
export const openServer = <State, Command, Result>(
  machine: StateMachine<State, Command, Result>,
  options: StartOptions<Cluster>
) =>
  Effect.gen(function*() {
    // A changed copy of a machine has not been through `defineMachine`.
    const problem = problemOf(machine)
    if (problem !== undefined) return yield* new StartError({ message: `machine: ${problem}` })
    const server = yield* serverFor(machine.name, options)
    const guard = replayGuard(machine, server.folder)
    const refusing = yield* keyGuard(machine, server)
    // A server with a new disk has no replica until it is admitted.
    let canDeletePrevious = Effect.succeed(!readsOlderData(machine))
    const scope = yield* Scope.fork(yield* Effect.scope)
    const { mail, replica } = yield* open({
      name: machine.name,
      machine: guard.machine,
      verify: guard.verify,
      gate: Effect.fnUntraced(function*(running) {
        yield* startTask(guard.discard(running), "deletion of old outcomes")
        yield* snapshotOnClose(machine, server.file.configuration, running)
        const versioned = yield* withVersions(machine, running, yield* Mail)
        canDeletePrevious = versioned.canDeletePrevious
        return refusing(versioned)
      })
    }, server).pipe(Scope.provide(scope), Effect.onError((cause) => Scope.close(scope, Exit.failCause(cause))))
    const addresses = options.cluster === undefined ? undefined : server.file.addresses
    const more = { addresses, canDeletePrevious: Effect.suspend(() => canDeletePrevious) }
    return { mail, replica: Object.assign(replica, more) }
  }).pipe(Effect.catchCause(asStartError))
