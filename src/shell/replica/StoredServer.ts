/** The start of a server: its stored Raft state, and its first step. */
import * as Effect from "effect/Effect"
import { CurrentLimits } from "../../client/CurrentLimits.ts"
import { Restart } from "../../raft/Raft.ts"
import { InitServer, NoConfiguration } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import { settingsWithin } from "../Configuration.ts"
import type { Configuration } from "../Configuration.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"
import type { Core } from "./Core.ts"
import { Observer } from "./Observer.ts"
import { logAt } from "./Output.ts"
import type { Output } from "./Output.ts"

export interface StoredServer {
  readonly server: Server
  /** The number of the last step before this start. */
  readonly number: number
  /** The number of the last saved step; `undefined` if nothing is stored. */
  readonly sequence: number | undefined
}

export const loadServer = Effect.fnUntraced(function*(
  id: ServerId,
  { servers, settings }: Pick<Configuration, "servers" | "settings">
): Effect.fn.Return<StoredServer, StorageError, Storage> {
  const persisted = yield* (yield* Storage).load
  const { frame } = yield* CurrentLimits
  // A server that is not an initial member waits until a leader sends it a configuration.
  const initial = InitServer(id, servers.includes(id) ? servers : NoConfiguration, settingsWithin(settings, frame))
  const server: Server = persisted === undefined
    ? initial
    : { ...initial, ...persisted, snapshot: persisted.snapshot ?? initial.snapshot }
  const observer = yield* Observer
  const number = yield* observer.resume(id, persisted?.sequence ?? 0)
  return { server, number, sequence: persisted?.sequence }
})

/** A restart is a step; the very first start is not. */
export const resume = Effect.fnUntraced(function*<State>(
  { number, sequence, server }: StoredServer,
  { steps, timers }: Pick<Core<State, never, never>, "steps" | "timers">,
  output: Output
): Effect.fn.Return<void> {
  const from = sequence === undefined ? "with no stored state" : `from its stored state, at step ${sequence}`
  yield* logAt(server, `${server.id} starts ${from}`)
  if (sequence === undefined && number === 0) timers.startElection()
  else steps.take("RestartAction", Restart(server))
  yield* output.updatePeers
  yield* output.handOver()
})
