// Goal: no task of a server ends in silence. Method: tasks that throw, started in each way, and the reply of /health.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import type * as Scope from "effect/Scope"
import * as HttpRouter from "effect/http/HttpRouter"
import { describe, expect, test } from "vitest"
import { healthRoutes } from "../../../src/shell/admin/AdminHttp.ts"
import { TransportCounts } from "../../../src/shell/transport/Tcp.ts"
import { ProcessHealth } from "../../../src/shell/monitoring/ProcessHealth.ts"
import * as Tasks from "../../../src/wire/Tasks.ts"
import { figures } from "../shell/wholeServer/processFigures.ts"

type Start = (work: Effect.Effect<void>) => Effect.Effect<Fiber.Fiber<void>, never, Scope.Scope>

const starters: Readonly<Record<string, Start>> = {
  startTask: (work) => Tasks.startTask(work, "gossip"),
  "startTask in a pipe": (work) => work.pipe(Tasks.startTask("gossip", { startImmediately: true })),
  startTaskIn: (work) => Effect.flatMap(Effect.scope, (scope) => Tasks.startTaskIn(work, "gossip", scope)),
  startDetachedTask: (work) => Tasks.startDetachedTask(work, "gossip"),
  taskRunner: (work) => Effect.map(Tasks.taskRunner("gossip"), (run) => run(work)),
  scopedTaskRunner: (work) => Effect.map(Tasks.scopedTaskRunner("gossip"), (run) => run(work))
}

interface Reports {
  readonly dead: ReadonlyArray<string>
  readonly observed: ReadonlyArray<string>
  readonly logged: ReadonlyArray<string>
}

const reportsOf = async (program: Effect.Effect<unknown, never, Scope.Scope>): Promise<Reports> => {
  const [observed, logged]: [Array<string>, Array<string>] = [[], []]
  const logger = Logger.make(({ cause, logLevel, message }) =>
    logged.push(`${logLevel} ${message}: ${Cause.squash(cause)}`)
  )
  const dead = await Effect.scoped(program).pipe(
    Effect.andThen(Effect.service(Tasks.DeadTasks)),
    Tasks.withOwnDeadTasks,
    Effect.provideService(Tasks.DefectObserver, (task) => void observed.push(task)),
    Effect.provide(Logger.layer([logger])),
    Effect.runPromise
  )
  return { dead: [...dead], observed, logged }
}

const bug = (): never => {
  throw new TypeError("a secret key")
}

const reported: Reports = {
  dead: ["gossip"],
  observed: ["gossip"],
  logged: [`Error the task "gossip" has stopped after an internal error: TypeError: a secret key`]
}
const nothing: Reports = { dead: [], observed: [], logged: [] }

describe.each(Object.entries(starters))("%s", (_, start) => {
  const interrupted = (work: Effect.Effect<void>) =>
    Effect.flatMap(start(work), (task) => Effect.andThen(Effect.yieldNow, Fiber.interrupt(task)))

  test("reports a defect once, and does not restart the task", async () => {
    let runs = 0
    const work = Effect.forever(Effect.sync(() => ++runs === 3 && bug()))
    expect(await reportsOf(Effect.flatMap(start(work), Fiber.await))).toEqual(reported)
    expect(runs).toBe(3)
  })

  test("reports the defect of a finalizer during an interruption", async () => {
    expect(await reportsOf(interrupted(Effect.ensuring(Effect.never, Effect.sync(bug))))).toEqual(reported)
  })

  test("reports neither a success nor an interruption", async () => {
    expect(await reportsOf(Effect.flatMap(start(Effect.void), Fiber.await))).toEqual(nothing)
    expect(await reportsOf(interrupted(Effect.never))).toEqual(nothing)
  })
})

test("an expected failure is left to the task's owner", async () => {
  expect(await reportsOf(Effect.map(Tasks.taskRunner("save"), (run) => run(Effect.fail("disk full"))))).toEqual(nothing)
})

test("/health stays 200, and /status names a dead task without the text of its error", async () => {
  const dead = new Set<string>()
  const routes = healthRoutes(Effect.succeed({}), { problems: () => [], outage: () => undefined }).pipe(
    Layer.provide([
      Layer.succeed(ProcessHealth, Effect.succeed(figures)),
      Layer.succeed(Tasks.DeadTasks, dead),
      Layer.succeed(TransportCounts, Effect.succeed(new Map()))
    ])
  )
  const { dispose, handler } = HttpRouter.toWebHandler(routes, { disableLogger: true })
  const health = async (): Promise<string> => {
    const response = await handler(new Request("http://localhost/health"))
    return `${response.status} ${await response.text()}`
  }
  expect(await health()).toBe("200 ok\n")
  const task = Effect.flatMap(Tasks.startTask(Effect.sync(bug), "gossip"), Fiber.await)
  await reportsOf(Effect.provideService(task, Tasks.DeadTasks, dead))
  expect(await health()).toBe(`200 ok\nwarning: a task has stopped after an internal error\n`)
  expect(await (await handler(new Request("http://localhost/status"))).json()).toHaveProperty("problems", [
    { severity: "warning", text: 'the task "gossip" has stopped after an internal error' }
  ])
  await dispose()
})
