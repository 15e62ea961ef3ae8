// Goal: a cut that the coordinator returns is a moment that has existed. Method: the coordinator and two servers on
// virtual time, with slow messages and changes of leader, while a client writes to the three groups in turn.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { takeCut, takeLeaders } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { CutServers } from "../../../../src/shell/backup/BackupCoordinator.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { makeConsistentCuts } from "../../../../src/shell/backup/ConsistentCut.ts"
import type { Source, Taken } from "../../../../src/shell/backup/ConsistentCut.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { long } from "../../../support/long.ts"

const leaders = new Map([["1", "s1"], ["controller", "s2"], ["2", "s1"]])
const empty = { pieces: piecesOf(mapMachine, mapMachine.init), placement: { config: 0, awaits: [], leaving: [] } }

const cluster = Effect.fnUntraced(function*(random: Random, refusals: Set<string>) {
  const logs = new Map([...leaders.keys()].map((name) => [name, { index: 0, term: 1, isDeposed: false }]))
  const delay = Effect.suspend(() => Effect.sleep(random.below(random.percent(4) ? 2500 : 200)))
  const sourceOf = (name: string): Source => {
    const log = logs.get(name)!
    return {
      term: Effect.sync(() => log.term),
      read: Effect.map(
        delay,
        () =>
          log.isDeposed
            ? { type: "notLeader", leader: null }
            : { type: "replied", reply: { ...empty, index: log.index } }
      )
    }
  }
  const servers = new Map<string, Effect.Success<ReturnType<typeof makeConsistentCuts>>>()
  for (const id of ["s1", "s2"]) {
    servers.set(id, yield* makeConsistentCuts((name) => leaders.get(name) === id ? sourceOf(name) : undefined))
  }
  const write = (name: string) =>
    Effect.suspend(() => {
      const log = logs.get(name)!
      const append = Effect.sync(() => log.index++)
      // Another leader holds no request.
      return Effect.andThen(log.isDeposed ? append : servers.get(leaders.get(name)!)!.pass(append), Effect.sleep(10))
    })
  const depose = Effect.gen(function*() {
    yield* Effect.sleep(random.below(1200))
    const log = random.of([...logs.values()])
    log.isDeposed = true
    yield* Effect.sleep(random.below(300))
    Object.assign(log, { isDeposed: false, term: log.term + 2 })
  })
  yield* Effect.forkScoped(Effect.forever(Effect.forEach([...logs.keys()], write)))
  yield* Effect.forkScoped(Effect.forever(depose))
  return {
    leaders: Effect.succeed(leaders),
    tell: (server, step, id, groups) =>
      Effect.tap(
        Effect.andThen(delay, Effect.suspend(() => servers.get(server)![step](id, groups))),
        (reason) => Effect.sync(() => reason && refusals.add(`${step}: ${reason.replace(/group \w+/, "group")}`))
      ),
    fetch: (server, id, group) => Effect.sync(() => servers.get(server)!.hand(id, group)!)
  } satisfies CutServers<Taken, never>
})

const coordinators = [["takeCut", takeCut], ["takeLeaders", takeLeaders]] as const

test.each(coordinators)("%s returns a prefix of the client's writes", long, (_, take) => {
  const refusals = new Set<string>()
  let cuts = 0
  for (let seed = 0; seed < 80; seed++) {
    const cut = runVirtually(Effect.flatMap(cluster(new Random(seed), refusals), (servers) => take(servers)), seed)
    if (typeof cut === "string") continue
    const indices = [...leaders.keys()].map((name) => cut.get(name)!.index)
    const writes = indices.reduce((sum, index) => sum + index)
    expect(indices, `seed ${seed}`).toEqual([0, 1, 2].map((n) => Math.floor((writes + 2 - n) / 3)))
    cuts++
  }
  expect(cuts).toBeGreaterThan(70)
  expect([...refusals]).toEqual(expect.arrayContaining([
    "take: doesn't lead group",
    "release: group has had another leader",
    "release: requests have waited too long"
  ]))
})

test.each(coordinators)("%s fetches nothing if any step fails on any server, and retries under a new id", (_, take) => {
  for (const failing of ["hold", "take", "release"].flatMap((step) => [`${step} s1`, `${step} s2`])) {
    const released: Array<string> = []
    expect(runVirtually(take({
      leaders: Effect.succeed(leaders),
      tell: (server, step, id) =>
        Effect.sync(() => {
          if (step === "release") released.push(`${server} ${id}`)
          return `${step} ${server}` === failing ? failing : undefined
        }),
      fetch: () => Effect.die("a failed cut is fetched")
    }))).toBe(failing)
    expect(released.length).toBeGreaterThan(2)
    expect(new Set(released).size).toBe(released.length)
  }
})
