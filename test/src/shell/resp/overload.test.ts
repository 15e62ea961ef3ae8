// Goal: large writes finish while clients offer more than the cluster can commit in time. Method: conversations without
// sockets, a fake clock, and a store that also works on the writes that have missed their deadline, as a log does.
import * as Effect from "effect/Effect"
import { setImmediate as nextTurn } from "node:timers/promises"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Gateway } from "../../../../src/client/Gateway.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { Intake } from "../../../../src/shell/resp/Intake.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { MemoryGateway, Terminal, testServer } from "./fakes.ts"

const [commandTimeout, writeMs, stepMs] = [1000, 200, 50]
const request = encodeCommand(["SET", "k", "v".repeat(20_000)])

const slowStore = (): Gateway["Service"] => {
  let idleAt = 0
  const unknown = Effect.fail({ _tag: "OutcomeUnknown", message: "outcome unknown" } as const)
  return {
    ...new MemoryGateway().service,
    execute: (_, timeoutMs = commandTimeout) =>
      Effect.suspend(() => {
        idleAt = Math.max(idleAt, Date.now()) + writeMs
        const latencyMs = idleAt - Date.now()
        return latencyMs <= timeoutMs ? Effect.as(Effect.sleep(latencyMs), null) : Effect.delay(unknown, timeoutMs)
      })
  }
}

/** Uploads the request until its reply is OK. Each call of `next` is one step. */
function* insist(terminal: Terminal): Generator<void, void> {
  while (terminal.output !== "+OK\r\n") {
    terminal.output = ""
    terminal.send(request.slice(0, 5000))
    while (terminal.paused) yield
    terminal.send(request.slice(5000))
    while (terminal.output === "") yield
  }
}

test("clients that retry all finish, although half a budget of their writes takes four timeouts", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] })
  onTestFinished(() => void vi.useRealTimers())
  const server = {
    ...testServer(slowStore()),
    commandTimeout,
    limits: { key: 64, value: 2 ** 20 },
    intake: new Intake(new ByteBudget(840_000, { smallBytes: 2000 })),
    now: (): number => Date.now()
  }
  let clients = Array.from({ length: 30 }, () => insist(new Terminal(server)))
  for (let ms = 0; ms < 60_000 && clients.length > 0; ms += stepMs) {
    clients = clients.filter((client) => client.next().done !== true)
    vi.advanceTimersByTime(stepMs)
    await nextTurn()
  }
  expect(clients.length).toBe(0)
})
