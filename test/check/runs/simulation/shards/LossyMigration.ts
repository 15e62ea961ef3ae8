/** One migration between two groups of three servers, under steady writes, on a network that loses messages. */
import * as Effect from "effect/Effect"
import { figure2 } from "../../../../../src/raft/Server.ts"
import type { Violation } from "../../../../../check/runs/fuzz/Run.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { calm } from "../../../../../check/runs/simulation/replicas/Network.ts"
import type { Conditions } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { configurationOf } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { wish } from "../../../../../check/runs/simulation/shards/SimulatedAdmin.ts"
import { ShardedSimulation } from "../../../../../check/runs/simulation/shards/ShardedSimulation.ts"

export interface Migration {
  readonly violation: Violation | undefined
  /** Virtual time from the admin request until the source has deleted its copy; `Infinity` after the limit. */
  readonly durationMs: number
  /** Writes acknowledged, and messages lost, during the migration. */
  readonly writes: number
  readonly lost: number
  /** Keys whose value afterwards is not the last one acknowledged. */
  readonly wrongKeys: ReadonlyArray<string>
}

const limitMs = 40_000
const writers = 3
const keysPerWriter = 8
const [source, target] = [["s1", "s2", "s3"], ["s4", "s5", "s6"]]

/** Moves all `shards` from group 1 to group 2. */
export const migrate = (seed: number, conditions: Conditions, shards: number): Migration => {
  let [writes, writesMeanwhile, lost, durationMs] = [0, 0, 0, Infinity]
  const wrongKeys: Array<string> = []
  const world = new ShardedSimulation({
    sharing: { shards, groups: new Map([[1, source], [2, target]]), controller: ["s1"] },
    pieceSize: 100,
    configuration: configurationOf({ servers: 6, maxRaftStateBytes: -1, settings: { ...figure2, preVote: true } }),
    choices: new Choices([]),
    chance: new Chance(seed),
    count: (what) => void (lost += what === "lost" ? 1 : 0)
  })
  const acknowledged = new Map<string, string>()
  let isOver = false

  const write = Effect.fnUntraced(function*(writer: number) {
    const clerk = yield* world.clerk({ patience: 2 * limitMs })
    for (let n = 0; !isOver; n++) {
      const [key, value] = [`key ${writer} ${n % keysPerWriter}`, `value ${n}`.padEnd(30, ".")]
      yield* clerk.put(key, value)
      acknowledged.set(key, value)
      writes++
      yield* Effect.sleep(20)
    }
    for (const [key, value] of acknowledged) {
      if (key.startsWith(`key ${writer} `) && (yield* clerk.get(key)) !== value) wrongKeys.push(key)
    }
  })

  const move = Effect.gen(function*() {
    yield* wish(world, { type: "join", groups: [1] }, limitMs)
    yield* world.until(() => acknowledged.size === writers * keysPerWriter)
    const start = world.simulator.now
    writes = 0
    world.network.conditions = conditions
    yield* wish(world, { type: "join", groups: [2] }, limitMs)
    yield* wish(world, { type: "leave", groups: [1] }, limitMs)
    const isDone = (): boolean => world.config.num === 3 && world.isSettled
    yield* world.until(() => isDone() || world.simulator.now > start + limitMs)
    if (isDone()) durationMs = world.simulator.now - start
    world.network.conditions = calm
    writesMeanwhile = writes
    isOver = true
  })

  const story = [move, ...Array.from({ length: writers }, (_, writer) => write(writer))]
  const violation = world.run(() => Effect.all(story, { concurrency: "unbounded", discard: true }), 4 * limitMs)
  return { violation, durationMs, writes: writesMeanwhile, lost, wrongKeys }
}
