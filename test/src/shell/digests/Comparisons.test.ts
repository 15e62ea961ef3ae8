// Goal: nothing but two digests of one state raises an alarm, and hashing keeps to its share of time and memory.
// Method: one server on virtual time, whose replica and peers the test plays.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Logger from "effect/Logger"
import { describe, expect, it } from "vitest"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import packageJson from "../../../../package.json" with { type: "json" }
import type { Sliced } from "../../../../src/raft/Machine.ts"
import { compact, Configuration, figure2, InitServer, lastIndex, replaceAfter } from "../../../../src/raft/Server.ts"
import type { Entry, Server } from "../../../../src/raft/Server.ts"
import { withComparisons } from "../../../../src/shell/digests/Comparisons.ts"
import { decodeDigestLetter, encodeDigestLetter } from "../../../../src/shell/digests/DigestLetters.ts"
import type { DigestLetter } from "../../../../src/shell/digests/DigestLetters.ts"
import { OnDivergence } from "../../../../src/shell/digests/DivergenceError.ts"
import type { RunningReplica } from "../../../../src/shell/replica/Replicated.ts"
import type { Letter } from "../../../../src/shell/Transport.ts"

const format = `${packageJson.version} plain`
const noop: Entry = { term: 1, type: "noop", value: "" }

/** Server s1, a follower of s2. A state is its own digest. */
class Rig {
  readonly steps = {
    server: InitServer("s1", ["s1", "s2", "s3"], figure2),
    state: "",
    leader: "s2",
    isRestoring: false
  }
  readonly disk = Latch.makeUnsafe(true)
  readonly hashed: Array<string> = []
  readonly posted: Array<DigestLetter> = []
  readonly alarms: Array<string> = []
  readonly lines: Array<string> = []
  /** The milliseconds that slices have taken, which virtual time does not count. */
  busyMs = 0
  slices: () => Sliced<void> = function*() {}
  listener: (letter: Letter) => void = () => {}
  onApplied = (): void => {}
  store = (): unknown => undefined

  change(fields: Partial<Server>): void {
    this.steps.server = { ...this.steps.server, ...fields }
  }

  append(entry = noop): void {
    const { log } = this.steps.server
    this.change({ log: replaceAfter(log, lastIndex(log), [entry]) })
  }

  apply(state: string): void {
    const { lastApplied, log } = this.steps.server
    if (lastApplied === lastIndex(log)) this.append()
    this.change({ lastApplied: lastApplied + 1 })
    this.steps.state = state
    this.onApplied()
  }

  receive(source: string, letter: Partial<DigestLetter>): void {
    this.listener({ source, text: encodeDigestLetter({ index: 1, format, life: "now", ...letter }) })
  }

  /** The digests that the server has sent. */
  get answers(): ReadonlyArray<string> {
    return [...new Set(this.posted.flatMap(({ digest }) => digest ?? []))]
  }
}

const onRig = (scenario: (rig: Rig) => Generator<Effect.Effect<unknown>, void, never>): void => {
  const simulator = new Simulator(new Choices([]))
  const rig = new Rig()
  const replica = {
    applied: rig.disk.await,
    status: Effect.succeed({}),
    onApplied: (listener: () => void) => void (rig.onApplied = listener),
    refuseWrites: (reason?: string) => reason && rig.alarms.push(reason),
    fail: ({ message }: Error) => rig.alarms.push(message)
  } as unknown as RunningReplica<string, never, never>
  function* of(state: string): Sliced<string> {
    yield* rig.slices()
    rig.hashed.push(state)
    return state
  }
  const mail = {
    listen: (listener: Rig["listener"]) => void (rig.listener = listener),
    post: (_: string, text: string) => void rig.posted.push(decodeDigestLetter(text)!)
  }
  const program = Effect.gen(function*() {
    const clock = yield* Clock.Clock
    const monotonicTimeNanosUnsafe = () => clock.monotonicTimeNanosUnsafe() + BigInt(rig.busyMs * 1e6)
    const logger = Logger.make(({ message }) => void rig.lines.push(String(message)))
    yield* withComparisons({ digest: { format: "plain", of } }, replica, {
      steps: rig.steps,
      mail,
      life: "now",
      groups: () => 1
    }).pipe(
      Effect.provideService(Clock.Clock, { ...clock, monotonicTimeNanosUnsafe }),
      Effect.provideService(OnDivergence, () => rig.store()),
      Effect.provideService(Logger.CurrentLoggers, new Set([logger]))
    )
    yield* Effect.gen(() => scenario(rig))
  })
  const ending = simulator.run(Effect.scoped(program), new Host(simulator, new Chance(1)).context, 10_000_000)
  if (ending.type !== "done") throw new Error(`the scenario is ${ending.type}`)
  Effect.runSync(ending.exit)
}

const aWhile = Effect.sleep(3000)

describe("The state that a server hashes", () => {
  it("is the one at the named index, although later entries are applied at once", () =>
    onRig(function*(rig) {
      rig.receive("s2", { index: 2 })
      for (const state of ["one", "two", "three"]) rig.apply(state)
      yield* aWhile
      expect([rig.hashed, rig.answers]).toEqual([["two"], ["two"]])
    }))

  it("is none if the index has passed, or if another server than the leader names it", () =>
    onRig(function*(rig) {
      for (const state of ["one", "two"]) rig.apply(state)
      rig.receive("s2", { index: 1 })
      rig.receive("s3", { index: 2 })
      yield* aWhile
      expect([rig.hashed, rig.posted]).toEqual([[], []])
    }))

  it("is not the old state while an installed snapshot is decoded", () =>
    onRig(function*(rig) {
      rig.apply("old")
      rig.change({ lastApplied: 2, log: { lastIncludedIndex: 2, lastIncludedTerm: 1, pages: [] } })
      rig.steps.isRestoring = true
      rig.receive("s2", { index: 2 })
      yield* aWhile
      Object.assign(rig.steps, { isRestoring: false, state: "installed" })
      rig.receive("s2", { index: 2 })
      yield* aWhile
      expect(rig.hashed).toEqual(["installed"])
    }))

  it("is durable before its digest leaves", () =>
    onRig(function*(rig) {
      rig.disk.closeUnsafe()
      rig.apply("one")
      rig.receive("s2", {})
      yield* aWhile
      expect(rig.answers).toEqual([])
      rig.disk.openUnsafe()
      yield* aWhile
      expect(rig.answers).toEqual(["one"])
    }))

  it.each<[string, (rig: Rig) => void]>([
    ["a later snapshot", (rig) => rig.change({ log: compact(rig.steps.server.log, 2) })],
    ["the next comparison", (rig) => rig.receive("s2", { index: 5 })]
  ])("is discarded in favour of %s", (_, overtake) =>
    onRig(function*(rig) {
      rig.slices = function*() {
        rig.apply("two")
        overtake(rig)
        yield
      }
      rig.apply("one")
      rig.receive("s2", {})
      yield* aWhile
      expect([rig.steps.state, rig.hashed, rig.answers]).toEqual(["two", [], []])
    }))

  it("may be one that cannot be hashed: the server refuses writes until it has hashed another", () =>
    onRig(function*(rig) {
      for (const index of [1, 2, 3]) {
        rig.slices = function*() {
          yield
          if (index < 3) throw new Error("no such field")
        }
        rig.apply(`${index}`)
        rig.receive("s2", { index })
        yield* aWhile
      }
      const refusal = "the state at index 1 cannot be hashed, so writes are refused: no such field"
      expect(rig.lines).toEqual([refusal, expect.stringContaining("writes are taken again")])
      expect([rig.answers, rig.alarms[0]]).toEqual([["3"], refusal])
    }))
})

describe("Digests of both peers that differ from the server's", () => {
  const alarmsAfter = (letter: Partial<DigestLetter>, prepare?: (rig: Rig) => void): ReadonlyArray<string> => {
    let alarms: ReadonlyArray<string> = []
    onRig(function*(rig) {
      prepare?.(rig)
      rig.apply("own")
      rig.receive("s2", {})
      yield* aWhile
      for (const source of ["s2", "s2", "s3"]) rig.receive(source, { digest: "other", ...letter })
      yield* aWhile
      alarms = rig.alarms
    })
    return alarms
  }
  const stop = expect.stringContaining("s1 differs from that of a majority at index 1 (s1: own; s2, s3: other)")

  it("stop the server", () => expect(alarmsAfter({})).toContainEqual(stop))

  it("are stored before the server stops", () =>
    expect(alarmsAfter({}, (rig) => rig.store = () => rig.alarms.push("stored")).slice(0, 2)).toEqual(["stored", stop]))

  it("stop the server even if they cannot be stored", () => {
    const store = (): never => {
      throw new Error("no space")
    }
    expect(alarmsAfter({}, (rig) => rig.store = store)[0])
      .toMatch(/^the state of s1 differs.*could not be stored: Error: no space$/)
  })

  it.each<[string, Partial<DigestLetter>]>([
    ["are of another index", { index: 2 }],
    ["have another format", { format: `${packageJson.version} other` }],
    ["come from another release", { format: "0.0.1 plain" }],
    ["answer an earlier process, perhaps from before a restore", { life: "earlier" }]
  ])("are ignored if they %s", (_, letter) => expect(alarmsAfter(letter)).toEqual([]))

  it("are judged by the configuration at the index, and not by a later one", () => {
    const alone: Entry = { term: 1, type: "configuration", value: JSON.stringify(Configuration([["s1"]], [])) }
    expect(alarmsAfter({}, (rig) => [noop, alone].forEach((entry) => rig.append(entry)))).toContainEqual(stop)
    expect(alarmsAfter({}, (rig) => rig.append(alone))).toEqual([])
  })
})

it("ignores control messages that are malformed, or of another kind", () =>
  onRig(function*(rig) {
    rig.apply("one")
    const indexes = [0, -1, 1.5, "1"].map((index) => `#${JSON.stringify({ index, format, life: "now" })}`)
    for (const text of ["", "#", "#null", "#{}", `{"vouch":[1,1]}`, ...indexes]) rig.listener({ source: "s2", text })
    yield* aWhile
    expect([rig.hashed, rig.posted]).toEqual([[], []])
  }))

describe("A leader under constant writes", () => {
  const lead = function*(rig: Rig, seconds: number) {
    rig.change({ role: "leader" })
    rig.steps.leader = "s1"
    for (let n = 0; n < seconds; n++) {
      rig.apply("state")
      yield* Effect.sleep(1000)
    }
  }

  it("hashes for about 1% of the time, and no more", () =>
    onRig(function*(rig) {
      rig.slices = function*() {
        rig.busyMs += 200
        yield
      }
      yield* lead(rig, 400)
      // The savings at the start, and the hashing that overdraws the budget, come on top.
      expect(rig.busyMs).toBeLessThanOrEqual((400_000 + rig.busyMs) / 100 + 100 + 200)
      expect(rig.busyMs).toBeGreaterThanOrEqual(3600)
    }))

  it("hashes nothing if it has no peers", () =>
    onRig(function*(rig) {
      rig.steps.server = InitServer("s1", ["s1"], figure2)
      yield* lead(rig, 5)
      expect(rig.hashed).toEqual([])
    }))
})
