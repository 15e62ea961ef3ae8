// Goal: a request finds the leader quickly, sends little to other servers, and counts exactly the attempts that may
// have taken effect. Method: servers that reply from a script, on virtual time.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { leaders, transferTime } from "../../../src/client/Leader.ts"
import type { Asked } from "../../../src/client/Leader.ts"
import { Servers, silent } from "../../../src/client/Servers.ts"
import type { Answer } from "../../../src/client/Servers.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import { nowMs, runVirtually } from "../../check/runs/simulation/replicas/virtualTime.ts"

interface Attempt {
  readonly server: string
  readonly atMs: number
  readonly timeoutMs: number
}

/** `silence`: no reply until the attempt times out. */
type Script = (server: string, attempt: number, atMs: number) => Answer | "silence"

interface Setting {
  readonly deadlineMs?: number
  readonly shard?: number | undefined
  readonly request?: Request
  /** How many requests are made, one after the other. */
  readonly requests?: number
  readonly seed?: number
}

const open: Request = { type: "open", timeout: 1 }
const replied: Answer = { type: "replied", reply: { status: "OPENED", session: 1 } }
const notLeader = (leader: string | null): Answer => ({ type: "notLeader", leader })
const elsewhere = (server: string | null): Answer => ({ type: "elsewhere", server })
const unsent: Answer = { type: "unsent", reason: "connection refused" }
const inTurn = (...answers: ReadonlyArray<Answer | "silence">): Script => (_, n) => answers[n] ?? replied
const ids = ["s1", "s2", "s3", "s4", "s5"]

/** The client knows five servers and asks s1 first. */
const ask = (script: Script, { deadlineMs = 5_000, request = open, requests = 1, seed, shard }: Setting = {}) =>
  runVirtually(
    Effect.gen(function*() {
      const start = yield* nowMs
      const attempts: Array<Attempt> = []
      const servers = Servers.of({
        ids,
        ask: Effect.fnUntraced(function*(server, _, timeoutMs): Effect.fn.Return<Answer> {
          if (attempts.length > 10_000) throw new Error("the client does not pause")
          const atMs = (yield* nowMs) - start
          const answer = script(server, attempts.push({ server, atMs, timeoutMs }) - 1, atMs)
          if (answer !== "silence") return answer
          yield* Effect.sleep(timeoutMs)
          return { type: "unreachable", reason: `silent for ${timeoutMs} ms` }
        })
      })
      const leader = (yield* Effect.provideService(leaders, Servers, servers))("s1", shard)
      let last: Asked | undefined
      for (let n = 0; n < requests; n++) last = yield* leader.ask(() => request, start + deadlineMs)
      return { ...last!, attempts, asked: attempts.map(({ server }) => server), tookMs: (yield* nowMs) - start }
    }),
    seed
  )

/** The servers asked at each moment, and the pauses between these rounds. */
const roundsOf = (attempts: ReadonlyArray<Attempt>) => {
  const byTime = Map.groupBy(attempts, ({ atMs }) => atMs)
  const times = [...byTime.keys()]
  return {
    rounds: [...byTime.values()].map((round) => round.map(({ server }) => server)),
    pausesMs: times.slice(1).map((time, n) => Math.round(time - times[n]!))
  }
}

const seeds = [1, 2, 3, 4, 5, 6, 7, 8]

describe("The attempts that may have taken effect", () => {
  test.each<[string, Answer | "silence", number]>([
    ["a leader that stepped down", notLeader("s2"), 1],
    ["a silent server", "silence", 1],
    ["a server that says why it refused the request", { type: "notLeader", leader: null, reason: "it is stopping" }, 0],
    ["another group", elsewhere("s2"), 0],
    ["a busy leader", { type: "busy" }, 0],
    ["a server without a connection", unsent, 0]
  ])("are counted correctly after %s", (_, answer, taken) => {
    expect(ask(inTurn(answer)).puts).toBe(taken + 1)
    const refused = ask(inTurn(answer, { type: "refused", reason: "too large" }))
    expect(refused).toMatchObject({ reply: undefined, puts: taken, trouble: `${refused.asked[1]}: too large` })
    expect(refused.attempts).toHaveLength(2)
  })
})

describe("The next server", () => {
  test.each([notLeader, elsewhere])("is the one that a reply names, for the next request too", (redirect) => {
    for (const seed of seeds) {
      const { asked, tookMs } = ask(inTurn(redirect("s4"), redirect("s2")), { requests: 2, seed })
      expect([asked, tookMs]).toEqual([["s1", "s4", "s2", "s2"], 0])
    }
  })

  test.each([notLeader, elsewhere])("in a new round is the latest one named", (redirect) => {
    for (const seed of seeds) {
      // The second server names s1, which this round has asked already. The other three know nothing or are down.
      const script = inTurn(redirect(null), notLeader("s1"), redirect(null), unsent, redirect(null))
      expect(ask(script, { seed }).asked[5]).toBe("s1")
    }
  })

  test.each([notLeader(null), elsewhere(null), unsent])("in a new round varies if all servers replied %j", (answer) => {
    const firsts = seeds.map((seed) => ask((_, n) => n < 5 ? answer : replied, { seed }).asked[5])
    expect(new Set(firsts).size).toBeGreaterThan(1)
  })

  test("is one that was found by trying, from then on", () => {
    const { asked } = ask((server) => server === "s3" ? replied : unsent, { requests: 3 })
    expect(asked.slice(asked.indexOf("s3"))).toEqual(["s3", "s3", "s3"])
  })

  test("is a busy leader that was found by trying, and no other server", () => {
    const { asked } = ask((server) => server === "s3" ? { type: "busy" } : unsent)
    expect(new Set(asked.slice(asked.indexOf("s3")))).toEqual(new Set(["s3"]))
  })
})

describe("Rounds", () => {
  test("ask each server once, with random pauses that double from 10 ms to 250 ms, until the deadline", () => {
    const { attempts, tookMs } = ask(() => notLeader(null))
    const { pausesMs, rounds } = roundsOf(attempts)
    for (const round of rounds) expect(round.toSorted()).toEqual(ids)
    for (const [n, pauseMs] of pausesMs.entries()) {
      const longestMs = Math.min(10 * 2 ** n, 250)
      expect(pauseMs).toBeGreaterThanOrEqual(longestMs / 2)
      expect(pauseMs).toBeLessThanOrEqual(longestMs)
    }
    expect(new Set(pausesMs.slice(5)).size).toBeGreaterThan(5)
    expect(tookMs).toBe(5_000)
  })

  test("go on to the other servers without a pause when a group names a server that is down or knows nothing", () => {
    for (const second of [unsent, elsewhere(null), elsewhere("s5")]) {
      const { attempts } = ask((server) => server === "s1" ? elsewhere("s2") : server === "s2" ? second : unsent)
      const { pausesMs, rounds } = roundsOf(attempts)
      for (const round of rounds) expect(round).toHaveLength(5)
      expect(pausesMs.at(-1)).toBeGreaterThanOrEqual(125)
    }
  })

  test("poll only the two groups that name each other, often, and ask all servers once a second", () => {
    const script: Script = (server) => server === "s1" ? elsewhere("s2") : server === "s2" ? elsewhere("s1") : unsent
    const { attempts } = ask(script, { deadlineMs: 3_500 })
    const { pausesMs, rounds } = roundsOf(attempts)
    expect(Math.max(...pausesMs)).toBeLessThanOrEqual(25)
    expect(Math.min(...pausesMs)).toBeGreaterThanOrEqual(12)
    expect(new Set(rounds.map((round) => round.length))).toEqual(new Set([2, 5]))
    const secondsOfS5 = attempts.filter(({ server }) => server === "s5").map(({ atMs }) => Math.floor(atMs / 1000))
    expect(secondsOfS5).toEqual([1, 2, 3])
  })
})

describe("The timeout of an attempt", () => {
  const timeoutsOf = (script: Script, setting: Setting) => ask(script, setting).attempts.map((one) => one.timeoutMs)
  const value = "x".repeat(500_000)

  test("is one second, or what is left until the deadline", () => {
    expect(timeoutsOf(() => "silence", { deadlineMs: 2_300 })).toEqual([1_000, 1_000, 300])
    expect(ask(() => replied, { deadlineMs: 0 })).toMatchObject({ attempts: [], puts: 0, trouble: "no time left" })
  })

  test("doubles for a read after each attempt that timed out, since its reply may be large", () => {
    const timeouts: Array<number> = []
    const servers = Servers.of({
      ids,
      ask: () => Effect.die("a read needs no entry"),
      look: (_server, _keys, _mode, timeoutMs) =>
        Effect.succeed(
          timeouts.push(timeoutMs) <= 3 ? { type: "unreachable", reason: "silent" } : { type: "replied", reply: [null] }
        )
    })
    runVirtually(Effect.gen(function*() {
      const leader = (yield* Effect.provideService(leaders, Servers, servers))("s1")
      yield* leader.read(["key"], "linearizable", (yield* nowMs) + 60_000)
    }))
    expect(timeouts).toEqual([1_000, 2_000, 4_000, 8_000])
  })

  test("grows with a large value, and again after each attempt that timed out", () => {
    const operation: Operation = { op: "put", key: "k", value }
    const request: Request = { type: "command", session: 1, seq: 1, first: 1, operation }
    expect(timeoutsOf(inTurn(unsent, "silence", "silence"), { request, deadlineMs: 60_000 }))
      .toEqual([1_500, 1_500, 2_000, 2_500])
  })

  test.each<[string, Operation, number]>([
    ["get", { op: "get", key: "k" }, 0],
    ["append", { op: "append", key: "k", value }, 500],
    ["cas", { op: "cas", key: "k", from: null, to: value }, 500],
    ["cas that deletes", { op: "cas", key: "k", from: "v", to: null }, 0],
    ["swap", { op: "swap", from: [["a", value], ["b", null]], to: [["a", null], ["b", value]] }, 1_000]
  ])("allows a millisecond for each kilobyte of a %s", (_, operation, ms) => {
    expect(transferTime(operation)).toBe(ms)
  })
})

describe("The reason of a failure", () => {
  const reasonOf = (first: Answer | "silence", later: Answer | "silence", setting: Setting = {}) =>
    ask((_, n) => n === 0 ? first : later, setting).trouble

  test("is what a server said, rather than that other servers are down", () => {
    const short = { deadlineMs: 900 }
    expect(reasonOf(notLeader(null), unsent)).toBe("s1 knows no leader")
    expect(reasonOf(elsewhere(null), unsent)).toBe("s1 knows no group that has the key")
    expect(reasonOf(elsewhere(null), elsewhere("s9"), { shard: 7 })).toBe("s1 knows no group that has shard 7")
    expect(reasonOf(notLeader(null), elsewhere(null))).toMatch(/knows no group/)
    expect(reasonOf(notLeader("s2"), unsent, short)).toBe("s1 says that s2 leads")
    expect(reasonOf(elsewhere("s2"), unsent, short)).toBe("s1 says that the group of s2 has the key")
    expect(reasonOf({ type: "notLeader", leader: null, reason: "it is stopping" }, unsent)).toBe("it is stopping")
    expect(reasonOf({ type: "busy" }, { type: "busy" })).toBe("s1 is busy")
  })

  test("is that the named server is down, if there was time to find that out", () => {
    expect(reasonOf(notLeader("s2"), unsent)).toMatch(/connection refused$/)
    expect(reasonOf(elsewhere("s2"), unsent)).toMatch(/connection refused$/)
    expect(reasonOf(notLeader("s2"), "silence", { deadlineMs: 1_000 })).toBe("s2: silent for 1000 ms")
    expect(reasonOf("silence", "silence", { deadlineMs: 300 })).toBe("s1: silent for 300 ms")
  })
})

describe("after a request that has timed out", () => {
  const busy: Answer = { type: "busy", locked: true }

  /** The first request has `deadlineMs`, and s1 is busy until `silentFromMs`. Returns whom the next request asks first. */
  const askedNext = (silentFromMs: number, deadlineMs: number) =>
    runVirtually(
      Effect.gen(function*() {
        const start = yield* nowMs
        const servers = Servers.of({
          ids,
          ask: Effect.fnUntraced(function*(server, _, timeoutMs): Effect.fn.Return<Answer> {
            if (server === "s1" && (yield* nowMs) - start < silentFromMs) return busy
            yield* Effect.sleep(timeoutMs)
            return silent(timeoutMs)
          })
        })
        // Without a guess, a request begins with a random server, so each of several clients makes the two requests.
        const clients = yield* Effect.provideService(leaders, Servers, servers)
        return yield* Effect.forEach(
          Array.from({ length: 20 }, () => clients("s1")),
          Effect.fnUntraced(function*(leader) {
            yield* leader.ask(() => open, start + deadlineMs)
            const asked = yield* leader.find((reply) => Effect.succeed({ type: "replied", reply }), Infinity)
            return asked.reply
          }),
          { concurrency: "unbounded" }
        )
      })
    )

  test("a busy leader is still asked first, if only the deadline has cut its last attempt short", async () => {
    expect(new Set(await askedNext(1000, 1500))).toEqual(new Set(["s1"]))
  })

  test.for([
    ["has never replied to it", 0, 500],
    ["was busy, and then silent for a whole attempt", 100, 1500]
  ])("a server that %s is no longer asked first", async ([, silentFromMs, deadlineMs]) => {
    expect(new Set(await askedNext(silentFromMs, deadlineMs)).size).toBeGreaterThan(1)
  })
})
