/** The fault loop: injects one fault at a time while clients run, and waits for the cluster to recover after each. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as fs from "node:fs"
import { join } from "node:path"
import type { ServerId } from "../../../src/raft/Server.ts"
import { History } from "../../tools/linearizability/history/History.ts"
import { kv } from "../../tools/linearizability/models/kv.ts"
import type { CheckResult } from "../../tools/linearizability/history/Result.ts"
import { checkBoundedStaleness } from "../../tools/linearizability/weaker/staleness.ts"
import type { Random } from "../../tools/support/Random.ts"
import { all, owed } from "./Faults.ts"
import type { Bite, Fault, Scene } from "./Faults.ts"
import { missing } from "./MissingEvents.ts"
import type { Sighting } from "./Watch.ts"

export interface FaultLoopOptions {
  /** Of torment, at least: on a busy machine it takes longer until enough of it is felt (`owed`). */
  readonly seconds: number
  /** Whether it takes longer, too, until the run has seen all that its report asks for (`MissingEvents.ts`). */
  readonly thorough?: boolean
  /** Chooses the faults and whom they strike, and what the clients ask. The rest is up to the machine. */
  readonly seed: number
  /** In an order of chance, again and again; the first one comes first. */
  readonly faults: ReadonlyArray<Fault>
  /** An empty folder; what happened is left in it: data, logs, and the history. */
  readonly folder: string
  readonly onProgress: (line: string) => void
}

/** A fault that struck; times in milliseconds of the run. */
export interface InjectedFault extends Bite {
  readonly name: string
  readonly kind: Fault["kind"]
  readonly label: string
  readonly from: number
  readonly to: number
  /** When an operation that was called after its end had been answered; `null`: too late to wait for. */
  readonly recovered: number | null
}

export interface FaultLoopResult {
  readonly seed: number
  readonly servers: ReadonlyArray<ServerId>
  /** The first operation, in milliseconds of the run; and how long it was from there to the last one's answer. */
  readonly started: number
  readonly duration: number
  readonly struck: ReadonlyArray<InjectedFault>
  readonly sightings: ReadonlyArray<Sighting>
  /** Terms with a leader that was seen. */
  readonly leaders: ReadonlyArray<readonly [term: number, leader: ServerId]>
  /** Microseconds. */
  readonly history: History
  /** So many of its operations were under torment; the others read every key in the end, one after the other. */
  readonly tormented: number
  readonly linearizable: CheckResult
  /** What must not happen: a server that ended by itself, a cluster that didn't recover, an answer that makes no sense. */
  readonly wrong: ReadonlyArray<string>
  /** What came too late on a machine that was late itself: nobody knows whose fault that is. */
  readonly late: ReadonlyArray<string>
}

/** Milliseconds in which a cluster that is left alone must be well again: some election timeouts, and starts on a busy machine. */
const recoveryLimit = 180_000
/** Milliseconds for the last read of a key, and what it is when there is none. */
const readLimit = 120_000
const unread = "a key is no longer readable"
/** Milliseconds that a fault may take to be felt, and a run beyond its time to have felt enough of them. */
const biteLimit = 30_000
const overtimeLimit = 300_000
/** What so many faults more haven't brought about, these faults don't. */
const mostMore = 20
/** Answers for each second that was asked for, at least: a fifth of what a machine gives that does nothing else. */
const answersEach = 20
/** Between two faults. */
const rest = 300

/** Starts the servers, injects the faults, and stops the servers. */
export const play = Effect.fnUntraced(
  function*(scene: Scene, { faults, folder, onProgress, seconds, seed, thorough = false }: FaultLoopOptions) {
    const { clients, deadlines, random, seen, servers, staleBound = 0, watch } = scene
    const now = () => scene.now() / 1000
    const wrong: Array<string> = []
    const ended = () => [...servers.values()].flatMap(({ ended }) => ended ?? [])
    const becomesWell = Effect.fnUntraced(function*(since: number) {
      const isServed = () => clients.during(since, scene.now()).answered > 0
      const well = watch.comes(() => ended().length > 0 || (watch.isWell && isServed()))
      const isWell = yield* deadlines.meets(
        well,
        recoveryLimit,
        `at ${(now() / 1000).toFixed(1)} s: the cluster has not recovered`
      )
      wrong.push(...ended())
      return ended().length === 0 && isWell === true
    })

    for (const server of servers.values()) server.start()
    yield* Effect.forkScoped(watch.look)
    const struck: Array<InjectedFault> = []
    onProgress("nemesis: starting the cluster")
    yield* watch.until(() => watch.isWell || ended().length > 0, recoveryLimit)
    const first = now()
    const working = yield* Effect.forkScoped(clients.work)
    const order = inOrder(faults, random)
    let goesOn = yield* becomesWell(first * 1000)
    const felt = new Set<string>()
    let more = 0
    const hasSeenAll = () => {
      // In the end each key is read once more.
      const all = clients.history.length + new Set(clients.history.map(({ key }) => key)).size
      const [first] = missing(
        { struck, all, unknown: clients.unknown, areTransactions: false, ...seen?.() },
        faults,
        seconds
      )
      if (first !== undefined) onProgress(`nemesis: goes on, since ${first}`)
      return first === undefined
    }
    while (goesOn) {
      let fault = order.next().value
      // The last one, too, must have the time to be survived.
      if (now() - first + fault.lasts + 1_000 > 1000 * seconds) {
        if (struck.length === 0 || felt.size < owed(faults, seconds)) {
          if (now() - first > 1000 * seconds + overtimeLimit) break
          if (felt.has(fault.name)) continue
        } else {
          yield* Effect.sleep(Math.max(0, 1000 * seconds - (now() - first)))
          yield* watch.until(() => ended().length > 0 || clients.answered >= answersEach * seconds, overtimeLimit)
          if (!thorough || more++ === mostMore || hasSeenAll()) break
        }
        // What has struck in vain strikes again.
        fault = faults.find(({ name }) => !felt.has(name) && struck.some((one) => one.name === name)) ?? fault
      }
      yield* Effect.sleep(rest * (1 + random.fraction()))
      const from = now()
      const { aftermath = all, bite, end, label } = yield* fault.strike(scene)
      onProgress(`nemesis: ${(from / 1000).toFixed(1)} s ${fault.name} ${label}`)
      yield* Effect.sleep(fault.lasts)
      yield* watch.until(() => bite().bit, biteLimit)
      const bitten = bite()
      yield* end
      const to = now()
      goesOn = yield* becomesWell(to * 1000)
      const whole = all(bitten, aftermath())
      if (whole.bit) felt.add(fault.name)
      struck.push({ name: fault.name, kind: fault.kind, label, from, to, recovered: goesOn ? now() : null, ...whole })
    }
    if (goesOn) wrong.push(...ended())
    clients.finish()
    yield* Fiber.join(working)
    const tormented = clients.history.length
    for (const read of goesOn ? clients.lastReads() : []) {
      const isRead = yield* deadlines.meets(read, readLimit, unread)
      if (isRead === false) wrong.push(unread)
      if (isRead !== true) break
    }
    const duration = now() - first
    yield* Effect.promise(() => Promise.all([...servers.values()].map((server) => server.kill())))

    onProgress("nemesis: checking the history")
    fs.writeFileSync(join(folder, "history.jsonl"), clients.history.map((x) => `${JSON.stringify(x)}\n`).join(""))
    const history = History.of(clients.history)
    return {
      seed,
      servers: [...servers.keys()],
      started: first,
      duration,
      struck,
      sightings: watch.sightings,
      leaders: [...watch.leaders].sort(([a], [b]) => a - b),
      history,
      tormented,
      linearizable: checkBoundedStaleness(history, kv, staleBound, { timeoutMs: 60_000 }),
      wrong: [...wrong, ...deadlines.missed, ...new Set(clients.complaints)],
      late: deadlines.undecided
    } satisfies FaultLoopResult
  }
)

/** The first one, then all the others in an order of chance, and so on, all of them. */
function* inOrder(all: ReadonlyArray<Fault>, random: Random): Generator<Fault, never> {
  let [first, ...left] = all as [Fault, ...Array<Fault>]
  yield first
  for (;;) {
    while (left.length > 0) yield left.splice(random.below(left.length), 1)[0]!
    left = [...all]
  }
}
