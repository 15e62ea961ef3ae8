// Goal: a waiting client gets the reply to its own entry, or is sent to the leader; it never gets another's reply.
// Method: random requests, retries, timeouts, commits and changes of leader, beside a list of what the log holds.
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { Requests } from "../../../../src/shell/replica/Requests.ts"

interface Client {
  readonly request: string
  readonly answer: Deferred.Deferred<Answer<string>>
  expected?: Answer<string>
}

const clock = { monotonicTimeNanosUnsafe: () => 0n } as Clock.Clock
const redirect = { type: "notLeader", leader: "s2" } as const
const timedOut = { type: "unreachable", reason: "timeout" } as const

test("each client gets the outcome of its own request", () => {
  const met = new Set<string>()
  for (let seed = 0; seed < 40; seed++) {
    const random = new Random(seed)
    const requests = new Requests<string, string>(clock, 1000, () => 1, () => {})
    const clients: Array<Client> = []
    /** The requests that are not in the log yet, and the entries that are not applied yet. */
    let queued: Array<string> = []
    const log: Array<{ readonly request: string; readonly term: number; isAwaited: boolean }> = []
    let [applied, term] = [0, 5]
    const waitingFor = (request: string) =>
      clients.filter((one) => one.request === request && one.expected === undefined)

    const ask = (step: number): void => {
      const id = random.percent(70) ? `id ${random.below(6)}` : undefined
      const client: Client = { request: id ?? `step ${step}`, answer: Deferred.makeUnsafe() }
      clients.push(client)
      const isPending = queued.includes(client.request) || log.some((e) => e.isAwaited && e.request === client.request)
      expect(requests.joins(id, client.answer)).toBe(isPending)
      if (isPending) return
      requests.ask(client.request, client.answer, id)
      queued.push(client.request)
    }
    const propose = (): void => {
      const asked = requests.take()
      expect(asked.map(({ request }) => request)).toEqual(queued.filter((request) => waitingFor(request).length > 0))
      queued = []
      requests.proposed(asked, applied + log.length + 1, term)
      log.push(...asked.map(({ request }) => ({ request, term, isAwaited: true })))
    }
    const apply = (): void => {
      const own = log.shift()
      // Another leader's entry may have taken the index, and an entry may have no reply.
      const fate = own === undefined
        ? "later term"
        : random.of(["own", "own", "own", "later term", "earlier term", "no reply"])
      const entry = {
        type: "command",
        value: "",
        term: (own?.term ?? term) + (fate === "later term" ? 1 : fate === "earlier term" ? -1 : 0)
      } as const
      const reply = fate === "no reply" ? undefined : random.percent(20) ? "" : `reply ${applied}`
      const told = requests.applied(++applied, entry, reply, "s2")
      for (const client of own?.isAwaited === true ? waitingFor(own.request) : []) {
        // A reply leaves only when the caller says so, after its save.
        expect(Deferred.isDoneUnsafe(client.answer)).toBe(false)
        client.expected = fate === "own" ? { type: "replied", reply: reply! } : redirect
        met.add(fate)
      }
      for (const tell of told) tell()
    }
    const dismiss = (): void => {
      for (const entry of log.filter(({ isAwaited }) => isAwaited)) {
        for (const client of waitingFor(entry.request)) client.expected = redirect
        entry.isAwaited = false
      }
      for (const client of queued.splice(0).flatMap(waitingFor)) client.expected = redirect
      for (const tell of requests.dismiss("s2")) tell()
      term += 2
    }
    const timeOut = (): void => {
      const client = clients.at(-1 - random.below(4))
      if (client !== undefined && Deferred.doneUnsafe(client.answer, Effect.succeed(timedOut)))
        client.expected ??= timedOut
    }

    for (let step = 0; step < 150; step++) {
      random.of([ask, ask, ask, ask, propose, propose, apply, apply, apply, timeOut, dismiss])(step)
      expect(requests.size).toBe(queued.length + log.filter(({ isAwaited }) => isAwaited).length)
    }
    const heard = clients.map(({ answer }) =>
      Deferred.isDoneUnsafe(answer) ? Effect.runSync(Deferred.await(answer)) : undefined
    )
    expect(heard).toEqual(clients.map(({ expected }) => expected))
  }
  expect(met).toEqual(new Set(["own", "later term", "earlier term", "no reply"]))
})
