/** Starts a server of a user's machine on a real disk and network: as a scoped Effect, a Layer or a promise. */
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as LogLevel from "effect/LogLevel"
import * as References from "effect/References"
import type * as Scope from "effect/Scope"
import type { StateMachine, States } from "../machine/StateMachine.ts"
import { openServer } from "../server/openServer.ts"
import { StartError } from "../server/options.ts"
import type { Cluster, StartOptions } from "../server/options.ts"
import { closingOnFailure } from "./closingOnFailure.ts"
import { drainTimeoutOf, makeNode, timeoutOf } from "./makeNode.ts"
import type { EffectNode, NodeOptions } from "./makeNode.ts"
import { promised } from "./promised.ts"
import type { Node } from "./promised.ts"

/** `C` is the type of `cluster`: a path, or `ClusterOptions`. */
export interface OpenOptions<C extends Cluster = string> extends StartOptions<C>, NodeOptions {}

export interface PromiseOptions<C extends Cluster = string> extends OpenOptions<C> {
  /** The least severe level that the server logs to stderr; `Warn` by default. */
  readonly logLevel?: LogLevel.LogLevel | undefined
}

const openOptions: ReadonlyArray<keyof OpenOptions> = ["data", "cluster", "id", "join", "timeout", "drainTimeout"]

/** A misspelled `cluster` would start a server that runs alone. */
const unknownOption = (options: object, names: ReadonlyArray<string>): StartError | undefined => {
  const name = Object.keys(options).find((given) => !names.includes(given))
  if (name === undefined) return undefined
  return new StartError({ message: `unknown option ${name} (there are ${names.join(", ")})` })
}

/** Starts the server, which runs until the scope closes. */
export const open = <State, Command, Result, Earlier extends States = States>(
  machine: StateMachine<State, Command, Result, Earlier>,
  options: OpenOptions<Cluster>
): Effect.Effect<EffectNode<State, Command, Result, Earlier>, StartError, Scope.Scope> =>
  closingOnFailure(Effect.gen(function*() {
    const unknown = unknownOption(options, openOptions)
    if (unknown !== undefined) return yield* unknown
    if (Number.isNaN(timeoutOf(options)))
      return yield* new StartError({ message: 'timeout: expected a positive duration, such as 5000 or "5 seconds"' })
    if (Number.isNaN(drainTimeoutOf(options)))
      return yield* new StartError({ message: 'drainTimeout: expected 0 or a positive duration, such as "5 seconds"' })
    const { mail, replica } = yield* openServer(machine, options)
    return yield* makeNode(machine, replica, mail, options)
  }))

/** Provides the node as a service, whose key the program declares with the types of its machine. */
export const layer = <Id, State, Command, Result, Earlier extends States = States>(
  key: Context.Key<Id, EffectNode<State, Command, Result, Earlier>>,
  machine: StateMachine<State, Command, Result>,
  options: OpenOptions<Cluster>
): Layer.Layer<Id, StartError> => Layer.effect(key, open(machine, options))

/** Starts the server, which keeps the process alive until `close`. Rejects with a `StartError`. */
export const start = async <State, Command, Result, Earlier extends States = States>(
  machine: StateMachine<State, Command, Result, Earlier>,
  options: PromiseOptions<Cluster>
): Promise<Node<State, Command, Result, Earlier>> => {
  const { logLevel = "Warn", ...rest } = options ?? {}
  const unknown = unknownOption(rest, [...openOptions, "logLevel"])
  if (unknown !== undefined) throw unknown
  if (!LogLevel.values.includes(logLevel))
    throw new StartError({ message: `logLevel: expected one of ${LogLevel.values.join(", ")}` })
  return await promised(open(machine, rest)).pipe(
    Effect.provideService(Logger.CurrentLoggers, new Set([Logger.withConsoleError(Logger.formatLogFmt)])),
    Effect.provideService(References.MinimumLogLevel, logLevel),
    Effect.withTracerEnabled(false),
    Effect.runPromise
  )
}
