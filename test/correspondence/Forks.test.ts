// Goal: the server starts every task through src/wire/Tasks.ts, which reports its defect. Method: a search of the
// sources for the functions of Effect that start a fiber and do not return its result.
import { expect, it } from "vitest"
import { files, isIn, read } from "./readImports.ts"

const tasks = "src/wire/Tasks.ts"

/** `Scope.fork` and `Scope.forkUnsafe` make a scope, and start no fiber. */
const bareFork = /\b(?:(?<!Scope\.)fork[A-Z]\w*|run(?:Fork|Callback)\w*|Fiber(?:Set|Map|Handle)|ManagedRuntime)\b/g

const bareForksIn = (text: string): ReadonlyArray<string> => text.match(bareFork) ?? []

it("only one file of the server and its client forks a fiber", () => {
  const server = files.filter((file) => isIn(file, "src"))
  const forking = server.filter((file) => bareForksIn(read(file)).length > 0)
  expect(forking, `start a task with a function of ${tasks}`).toEqual([tasks])
})

it.each([
  "yield* Effect.forkScoped(work)",
  "work.pipe(Effect.forkChild)",
  "Effect.forkIn(work, scope)",
  `import { forkDetach } from "effect/Effect"`,
  "Effect.runFork(work)",
  "Effect.runForkWith(context)",
  "Effect.runCallback(work)",
  `import * as Fibers from "effect/FiberSet"`,
  "FiberMap.run(map, key, work)"
])("the search finds %s", (line) => {
  expect(bareForksIn(line)).toHaveLength(1)
})
