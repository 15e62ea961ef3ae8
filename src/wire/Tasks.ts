/**
 * Starts the tasks of a server or a client. Effect drops the defect of a fiber that nobody joins, so no other file of
 * `src` forks one. A task that has died is never restarted: it may have left its work at any point, and a second
 * migration driver in one term would lose writes.
 *
 * The calls at the top level are marked as pure, or the playground would bundle Effect for the client's pure helpers.
 */
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as FiberSet from "effect/FiberSet"
import { dual } from "effect/Function"
import type * as Scope from "effect/Scope"

/** The names of a server's tasks that have ended with a defect. */
export const DeadTasks: Context.Reference<Set<string>> = /* @__PURE__ */ Context.Reference("lockstep/wire/DeadTasks", {
  defaultValue: () => new Set<string>()
})

/** Gives the server that `start` starts a set of its own, since a process may run several servers. */
export const withOwnDeadTasks = <A, E, R>(start: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.suspend(() => Effect.provideService(start, DeadTasks, new Set<string>()))

export type OnDefect = (task: string, cause: Cause.Cause<unknown>) => void

/** Is told of each task that ends with a defect. The simulations report a violation. */
export const DefectObserver: Context.Reference<OnDefect> = /* @__PURE__ */ Context.Reference(
  "lockstep/wire/DefectObserver",
  {
    defaultValue: (): OnDefect => () => {}
  }
)

export const deadTaskText = (name: string): string => `the task "${name}" has stopped after an internal error`

/**
 * The end of every task passes through this function. The log and `/status` show the task's name.
 */
const reportDefect = (context: Context.Context<never>, name: string, exit: Exit.Exit<unknown, unknown>): void => {
  if (Exit.isSuccess(exit) || !Cause.hasDies(exit.cause)) return
  Context.get(context, DeadTasks).add(name)
  Context.get(context, DefectObserver)(name, exit.cause)
  Effect.runForkWith(context)(Effect.logError(deadTaskText(name), exit.cause))
}

const asTask = <A, R>(work: Effect.Effect<A, never, R>, name: string): Effect.Effect<A, never, R> =>
  Effect.onExit(work, (exit) => Effect.map(Effect.context<never>(), (context) => reportDefect(context, name, exit)))

interface StartOptions {
  readonly startImmediately?: boolean
}

type Started<A, R> = Effect.Effect<Fiber.Fiber<A>, never, R>

/** Starts a task, which is interrupted when the current scope closes. */
export const startTask: {
  (name: string, options?: StartOptions): <A, R>(work: Effect.Effect<A, never, R>) => Started<A, R | Scope.Scope>
  <A, R>(work: Effect.Effect<A, never, R>, name: string, options?: StartOptions): Started<A, R | Scope.Scope>
} = /* @__PURE__ */ dual(
  (args) => Effect.isEffect(args[0]),
  <A, R>(work: Effect.Effect<A, never, R>, name: string, options?: StartOptions) =>
    Effect.forkScoped(asTask(work, name), options)
)

/** Starts a task, which is interrupted when `scope` closes. */
export const startTaskIn = <A, R>(work: Effect.Effect<A, never, R>, name: string, scope: Scope.Scope): Started<A, R> =>
  Effect.forkIn(asTask(work, name), scope)

/** Starts a task that belongs to no scope, and so must end by itself. */
export const startDetachedTask = <A, R>(
  work: Effect.Effect<A, never, R>,
  name: string,
  options?: StartOptions
): Started<A, R> => Effect.forkDetach(asTask(work, name), options)

/** Starts a task at once, from a callback. */
export type RunTask = <A, E = never>(work: Effect.Effect<A, E>) => Fiber.Fiber<A, E>

/** A request or a save starts a task, so this path adds only an observer, which all tasks of the name share. */
const observed = (run: RunTask, context: Context.Context<never>, name: string): RunTask => {
  const onExit = (exit: Exit.Exit<unknown, unknown>): void => reportDefect(context, name, exit)
  return (work) => {
    const fiber = run(work)
    fiber.addObserver(onExit)
    return fiber
  }
}

/** Returns a function that starts tasks of this name with these services. The tasks belong to no scope. */
export const taskRunnerWith = (context: Context.Context<never>, name: string): RunTask =>
  observed(Effect.runForkWith(context), context, name)

/** `taskRunnerWith` the current services. */
export const taskRunner = (name: string): Effect.Effect<RunTask> =>
  Effect.map(Effect.context<never>(), (context) => taskRunnerWith(context, name))

/** Like `taskRunner`, but the tasks are interrupted when the current scope closes. */
export const scopedTaskRunner = (name: string): Effect.Effect<RunTask, never, Scope.Scope> =>
  Effect.zipWith(FiberSet.makeRuntime(), Effect.context<never>(), (run, context) => observed(run, context, name))
