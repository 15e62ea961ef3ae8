// Goal: contended requests are proposed in the order of their arrival, and no client that goes away blocks a key for long.
// Method: the queue alone, with a clock that the test sets and proposals whose results it chooses.
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { describe, expect, test, vi } from "vitest"
import type { Reservation, ReservingSwap } from "../../../../src/client/Reservations.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { swapArguments, swapIn } from "../../../../src/client/swapArguments.ts"
import { encode } from "../../../../src/kv/Encoding.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import type { Command } from "../../../../src/kv/Sessions.ts"
import {
  graceMs,
  KeyQueue,
  reservationMs,
  retryIntervalMs,
  stalledMs
} from "../../../../src/shell/queueing/KeyQueue.ts"
import type { Blocked, KeyRequest } from "../../../../src/shell/queueing/KeyQueue.ts"

const swapOn = (keys: string, reservation?: Reservation): ReservingSwap => ({
  op: "swap",
  from: [...keys].map((key) => [key, null]),
  to: [],
  ...reservation && { reservation }
})
const command = (session: number, operation: Operation): Command => ({
  type: "command",
  session,
  seq: 1,
  first: 1,
  operation
})
const write = (session: number, keys: string): Command => command(session, swapOn(keys))
const step = (session: number, keys: string, name: Reservation["step"], id = "r"): Command =>
  command(session, swapOn(keys, { step: name, id }))
const prepare = (id: string, keys: string): KeyRequest => ({
  type: "prepare",
  id,
  slot: { session: 1, seq: 1 },
  swap: swapOn(keys),
  timeoutMs: 1
})

const done: Answer<string> = { type: "replied", reply: "done" }
const blocked: Blocked = { type: "blocked", by: "intent" }

const leader = () => {
  const [time, server] = [{ ms: 0 }, { leads: true }]
  const queue = new KeyQueue(
    { monotonicTimeNanosUnsafe: () => BigInt(time.ms * 1e6) } as Clock.Clock,
    () => Effect.succeed(server.leads)
  )
  const answerTo = (request: KeyRequest, result: Answer<string> | Blocked = done, shard = 1) => {
    let isProposed = false
    const answer = Effect.runSync(queue.submit(shard, request, Effect.sync(() => (isProposed = true, result))))
    return { answer, isProposed }
  }
  return {
    server,
    time,
    queue,
    answerTo,
    proposes: (...args: Parameters<typeof answerTo>): boolean => answerTo(...args).isProposed
  }
}

describe("A request that an intent has blocked", () => {
  test("goes before later requests for its keys, and holds up no other key, shard or get", () => {
    const { proposes, queue } = leader()
    const [first, second, third] = [prepare("1", "ab"), write(2, "bc"), prepare("3", "c")]
    expect([proposes(first, blocked), proposes(second), proposes(third)]).toEqual([true, false, false])
    expect([proposes(write(4, "d")), proposes(write(5, "a"), done, 2), proposes(command(6, { op: "get", key: "a" }))])
      .toEqual([true, true, true])
    queue.ended(1, "intent")
    expect([third, second, first, third, second, third].map((request) => proposes(request))).toEqual([
      false,
      false,
      true,
      false,
      true,
      true
    ])
  })

  test("goes before all later transactions of its shard if it is a clear, and holds up no other shard", () => {
    const { proposes, queue } = leader()
    const [clear, later] = [command(1, { op: "clear" }), prepare("2", "z")]
    expect([proposes(clear, blocked), proposes(later), proposes(prepare("3", "z"), done, 2)]).toEqual([
      true,
      false,
      true
    ])
    queue.ended(1, "intent")
    expect([later, clear, later].map((request) => proposes(request))).toEqual([false, true, true])
  })

  test("is proposed again after the retry interval, which may start a recovery", () => {
    const { proposes, time } = leader()
    proposes(write(1, "a"), blocked)
    time.ms = retryIntervalMs - 1
    expect(proposes(write(1, "a"))).toBe(false)
    time.ms = retryIntervalMs
    expect(proposes(write(1, "a"))).toBe(true)
  })

  test("is told to wait longer when more requests are ahead of it", () => {
    const { answerTo } = leader()
    expect(
      [answerTo(prepare("1", "a"), blocked), answerTo(prepare("2", "a")), answerTo(prepare("3", "a"))].map(
        ({ answer }) => answer
      )
    )
      .toEqual(
        [1, 3, 5].map((retryAfterMs) => ({ type: "busy", locked: true, retryAfterMs, wakeUp: expect.anything() }))
      )
  })

  test("loses its place if its client does not retry", () => {
    const { proposes, time } = leader()
    proposes(prepare("1", "a"), blocked)
    time.ms = graceMs - 10
    expect(proposes(write(2, "a"))).toBe(false)
    time.ms = graceMs + 10
    expect(proposes(write(2, "a"))).toBe(true)
  })

  test("gives up its other keys if the intent cannot be recovered", () => {
    const { answerTo, proposes, time } = leader()
    for (; time.ms < stalledMs; time.ms += retryIntervalMs) proposes(prepare("1", "ab"), blocked)
    expect(answerTo(prepare("1", "ab"), blocked).answer).toEqual({ type: "busy", locked: true })
    expect(proposes(write(2, "b"))).toBe(true)
  })
})

describe("A client that waits", () => {
  const yes: Answer<string> = { type: "replied", reply: "yes" }
  const [first, second, third] = [prepare("1", "a"), prepare("2", "a"), prepare("3", "a")]
  const listen = ({ answer }: { readonly answer: Answer<string> }, listener: () => void): void =>
    answer.type === "busy" ? answer.wakeUp!.listen(listener) : expect.unreachable()
  const lineUp = () => {
    const [server, woken] = [leader(), new Array<number>()]
    for (const [n, request] of [first, second, third].entries())
      listen(server.answerTo(request, blocked), () => woken.push(n + 1))
    return { ...server, woken }
  }

  test("is woken once, in its turn, when the intent before it ends", () => {
    const { proposes, queue, woken } = lineUp()
    expect(woken).toEqual([])
    queue.ended(1, "intent")
    expect([proposes(first, yes), woken]).toEqual([true, [1]])
    queue.ended(1, "1")
    expect(woken).toEqual([1, 2])
    expect([proposes(second, { type: "replied", reply: "no" }), woken]).toEqual([true, [1, 2, 3]])
  })

  test("is woken at once if its turn has come before it listens", () => {
    const { answerTo, queue } = leader()
    const [refusal, listener] = [answerTo(first, blocked), vi.fn()]
    queue.ended(1, "intent")
    listen(refusal, listener)
    expect(listener).toHaveBeenCalledOnce()
  })

  test("keeps its place until its timeout, and is woken when the client before it does not retry", () => {
    const { proposes, queue, time, woken } = lineUp()
    queue.ended(1, "intent")
    time.ms = graceMs + 10
    expect([proposes(write(4, "a")), woken]).toEqual([false, [1, 2]])
  })

  test("meets the intent of a lost coordinator after the retry interval, which starts a recovery", () => {
    const { proposes, queue, time } = lineUp()
    queue.ended(1, "intent")
    expect([proposes(first, yes), proposes(second)]).toEqual([true, false])
    time.ms = retryIntervalMs + 1
    expect(proposes(second)).toBe(true)
  })
})

describe("A reservation", () => {
  test("lets only its holder write, until it ends", () => {
    const { proposes } = leader()
    expect(
      [step(1, "ab", "write"), write(2, "b"), step(3, "a", "use", "another"), step(4, "ab", "use")].map((request) =>
        proposes(request)
      )
    )
      .toEqual([true, false, false, true])
    expect([proposes(step(5, "z", "end")), proposes(write(2, "b"))]).toEqual([true, true])
  })

  test("is shared by readers, but a later reader does not overtake a writer", () => {
    const { proposes } = leader()
    expect(
      [step(1, "a", "read", "x"), step(2, "a", "read", "y"), write(3, "a"), step(4, "a", "read", "z")].map((request) =>
        proposes(request)
      )
    )
      .toEqual([true, true, false, false])
  })

  test("in try mode is granted on free keys, and is otherwise refused without a ticket", () => {
    const { answerTo, proposes } = leader()
    expect(
      [
        answerTo(step(1, "a", "try-write")),
        answerTo(step(2, "ab", "try-read", "x")),
        answerTo(step(3, "c", "try-read", "y"), blocked)
      ]
        .map(({ answer }) => answer.type)
    ).toEqual(["replied", "refused", "refused"])
    expect([write(4, "a"), write(5, "b"), write(6, "c")].map((request) => proposes(request))).toEqual([
      false,
      true,
      true
    ])
  })

  test("expires if its holder has gone", () => {
    const { proposes, time } = leader()
    proposes(step(1, "a", "write"))
    time.ms = reservationMs - 10
    expect(proposes(write(2, "a"))).toBe(false)
    time.ms = reservationMs + 10
    expect(proposes(write(2, "a"))).toBe(true)
  })

  test("is not held by a server that does not lead", () => {
    const { proposes } = leader()
    proposes(step(1, "a", "write"), { type: "notLeader", leader: "s2" })
    expect(proposes(write(2, "a"))).toBe(true)
  })

  test("delays no redirect once its server has lost the leadership or the shard", () => {
    const { proposes, server } = leader()
    proposes(step(1, "a", "write"))
    server.leads = false
    expect(proposes(write(2, "a"))).toBe(true)
  })

  test("travels as a clause of a swap, and stays out of the log", () => {
    const reserving = swapOn("ab", { step: "write", id: "r" })
    expect(swapIn(swapArguments(reserving, (text) => text))).toEqual(reserving)
    expect(encode({ time: 1, request: command(1, reserving) })).toBe(encode({ time: 1, request: write(1, "ab") }))
    const malformed = [
      ["reservation", "write", "r"],
      ["absent", "a", "reservation", "keep", "r"],
      ["absent", "a", "reservation", "read"]
    ]
    for (const words of malformed) expect(swapIn(words), words.join(" ")).toBeUndefined()
  })
})
