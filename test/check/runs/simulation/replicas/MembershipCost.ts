/**
 * Measures the cost of membership changes to clients, with one machine for each server. Under load and in virtual time,
 * three servers become five, and then three others. Messages and fsyncs take time and computation takes none, so the
 * result is the cost of the protocol alone.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ServerId } from "../../../../../src/raft/Server.ts"
import { servedSettings } from "../../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../../src/shell/Configuration.ts"
import { nextStep } from "../../../../../src/shell/admin/MembershipPlan.ts"
import type { Aim } from "../../../../../src/shell/admin/MembershipPlan.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { inOrder } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { World } from "../../../../../check/runs/simulation/replicas/World.ts"

export interface Cost {
  /** The writes a second meanwhile, of those of three servers before anything changed. */
  readonly ratio: number
  readonly takesMs: number
  /** Of any write meanwhile, and of any before. */
  readonly longestMs: number
  readonly usualLongestMs: number
}

export interface Growth {
  readonly grown: Cost
  readonly shrunk: Cost
}

interface Span {
  readonly from: number
  readonly to: number
}

const configuration: Configuration = {
  servers: ["s1", "s2", "s3"],
  electionTimeout: { min: 300, max: 600 },
  heartbeatInterval: 60,
  maxRaftStateBytes: 100_000,
  settings: servedSettings
}
/** Milliseconds between an administrator's looks at the cluster: few, so that no idle time makes a change look cheap. */
const betweenLooks = 5
/** A change counts for so many milliseconds after its end, in which clients may still look for the leader. */
const aftermath = 100

/** The steps of `lockstep admin`, until the aim is reached. */
const carryOut = Effect.fnUntraced(function*(world: World, aim: Aim) {
  for (;;) {
    const id = yield* world.leader
    const leader = world.replica(id)!
    const next = nextStep(aim, yield* leader.status)
    if (next.type === "done") return
    if (next.type === "refused") return yield* Effect.die(next.reason)
    if (next.type === "change") {
      const heir = next.wish.voters.includes(id) ? undefined : next.wish.voters[0]
      yield* world.within(id, heir === undefined ? leader.reconfigure(next.wish) : leader.transfer(heir))
    }
    yield* Effect.sleep(betweenLooks)
  }
})

const oneRun = (clients: number, seed: number): Growth => {
  const joining: ReadonlyArray<ServerId> = ["s4", "s5"]
  const world = new World({
    configuration,
    joining,
    conditions: inOrder,
    chance: new Chance(seed),
    choices: new Choices([])
  })
  const writes: Array<Span> = []
  const timed = Effect.fnUntraced(function*<E>(work: Effect.Effect<unknown, E>) {
    const from = world.simulator.now
    yield* work
    return { from, to: world.simulator.now }
  })
  let spans: ReadonlyArray<Span> = []
  const violation = world.run(() =>
    Effect.gen(function*() {
      let isOver = false
      yield* world.leader
      const writers = yield* Effect.forEach(
        Array.from({ length: clients }, (_, n) => `k${n}`),
        (key) =>
          Effect.flatMap(world.clerk(), (clerk) =>
            Effect.forkChild(Effect.whileLoop({
              while: () => !isOver,
              body: () => timed(clerk.put(key, `${writes.length}`)),
              step: (span) => writes.push(span)
            })))
      )
      yield* Effect.sleep(200)
      const usual = yield* timed(Effect.sleep(300))
      const change = (aims: ReadonlyArray<Aim>) =>
        timed(Effect.andThen(
          Effect.forEach(aims, (aim) => carryOut(world, aim)),
          Effect.sleep(aftermath)
        ))
      const grown = yield* change(joining.map((id) => ({ type: "add", id, place: id, learner: false })))
      // The leader is among those who go.
      const leader = yield* world.leader
      const gone = [leader, configuration.servers.find((id) => id !== leader)!]
      const shrunk = yield* change([{ type: "remove", ids: gone }])
      isOver = true
      yield* Fiber.joinAll(writers)
      spans = [usual, grown, shrunk]
    }), 60_000)
  if (violation !== undefined) throw new Error(`${violation.property}: ${violation.detail}`)

  const [usual, grown, shrunk] = spans as [Span, Span, Span]
  const rate = ({ from, to }: Span) => writes.filter((write) => from <= write.to && write.to < to).length / (to - from)
  const longest = ({ from, to }: Span) =>
    writes.reduce((most, write) => write.to < from || write.from > to ? most : Math.max(most, write.to - write.from), 0)
  const cost = (span: Span): Cost => ({
    ratio: rate(span) / rate(usual),
    takesMs: span.to - span.from,
    longestMs: longest(span),
    usualLongestMs: longest(usual)
  })
  return { grown: cost(grown), shrunk: cost(shrunk) }
}

/** A change takes a dozen syncs, which chance makes short or long. */
const seeds = [1, 2, 3, 4, 5]

/**
 * The means over several runs, and the longest write. All properties are checked after each step; a violation throws.
 */
export const growth = (clients: number): Growth => {
  const runs = seeds.map((seed) => oneRun(clients, seed))
  const ofAll = (change: keyof Growth): Cost => {
    const each = (figure: keyof Cost) => runs.map((run) => run[change][figure])
    const mean = (figure: keyof Cost) => each(figure).reduce((sum, one) => sum + one) / runs.length
    return {
      ratio: mean("ratio"),
      takesMs: mean("takesMs"),
      longestMs: Math.max(...each("longestMs")),
      usualLongestMs: Math.max(...each("usualLongestMs"))
    }
  }
  return { grown: ofAll("grown"), shrunk: ofAll("shrunk") }
}
