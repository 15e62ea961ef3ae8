/** Carries out the events of a plan, and notes which periods they may add to a TTL. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { Config, Wish } from "../../../../src/shards/Configs.ts"
import { awaited } from "../../../../src/shards/Group.ts"
import type { ControllerRequests } from "../../../../src/shell/shards/ControllerRequests.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import { carryOut } from "../replicas/Faults.ts"
import type { Backups } from "./Backups.ts"
import type { Clients } from "./Clients.ts"
import type { ExpiryDelays } from "./ExpiryDelays.ts"
import type { Event } from "./Plan.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Family, Workload } from "./Workload.ts"

/** The parts of a run. */
export interface Stage {
  readonly world: SystemWorld
  readonly clients: Clients
  readonly workload: Workload
  readonly backups: Backups
  readonly delays: ExpiryDelays
  /** The keys of `setTtls`. */
  readonly probes: Array<Family>
}

/** A restart may lose this much log time, beside the downtime. The server's own constant is under test. */
const checkpointPeriodMs = 5000
/** After a fault, a group has a leader that has caught up within this time. */
const recoveryMs = 1200
const migrationLimitMs = 15_000

/** Asks the controller's leader until it replies, or until the timeout. */
const askController = Effect.fnUntraced(function*(
  world: SystemWorld,
  request: (wishes: ControllerRequests) => ControllerRequests["latest"],
  timeoutMs: number
): Effect.fn.Return<Config | undefined> {
  for (const end = world.now + timeoutMs; world.now < end; yield* Effect.sleep(50)) {
    const leader = world.leaderOf(controllerName)
    const wishes = leader === undefined ? undefined : world.program(leader)?.sharded!.shards.wishes()
    if (wishes === undefined) continue
    const outcome = yield* Effect.timeoutOption(world.within(leader!, request(wishes)), 1000)
    if (outcome._tag === "None") continue
    if (outcome.value.type === "done") return outcome.value.config
    if (outcome.value.type === "refused") break
  }
  return undefined
})

const latestConfig = (world: SystemWorld, timeoutMs: number): Effect.Effect<Config | undefined> =>
  askController(world, ({ latest }) => latest, timeoutMs)

/** Changes the configuration. `wishFor` gives the request by the latest one, or none. */
export const reconfigure = Effect.fnUntraced(function*(
  world: SystemWorld,
  wishFor: (config: Config) => Wish | undefined,
  timeoutMs = 2000
) {
  const before = yield* latestConfig(world, timeoutMs)
  const wish = before && wishFor(before)
  if (wish === undefined) return
  const after = yield* askController(world, ({ grant }) => grant(wish), timeoutMs)
  const outcome = after === undefined ? "no reply" : `holders ${after.holder.join(" ")}`
  world.tell("adm", `${JSON.stringify(wish)}: ${outcome}`)
})

/** Waits until all groups have what the latest configuration gives them. */
export const settle = Effect.fnUntraced(function*({ world }: Stage, limitMs: number) {
  if (world.sharing === undefined) return
  const end = world.now + limitMs
  const config = yield* latestConfig(world, limitMs)
  const isSettled = (): boolean => {
    const groups = [...world.groups]
    return config !== undefined && groups.length === 2 && groups.every(([g, state]) =>
      state.config.num >= config.num && state.leaving.length === 0 && awaited(state, g).length === 0)
  }
  while (!isSettled() && world.now < end) yield* Effect.sleep(25)
  if (!isSettled()) world.violate("MigrationsEnd", `configuration ${config?.num} is not in place within ${limitMs} ms`)
})

const leave = (group: number) => ({ groups }: Config): Wish | undefined =>
  groups.length === 2 ? { type: "leave", groups: [group] } : undefined

const drain = Effect.fnUntraced(function*(stage: Stage) {
  const { clients, world } = stage
  const writers = yield* Effect.forkChild(clients.writeSteadily)
  yield* Effect.sleep(500)
  yield* reconfigure(world, leave(1), migrationLimitMs)
  yield* settle(stage, migrationLimitMs)
  world.happens("migrationsUnderLoss")
  yield* Fiber.interrupt(writers)
})

const retire = Effect.fnUntraced(function*(stage: Stage) {
  const { backups, world } = stage
  yield* reconfigure(world, leave(2))
  yield* settle(stage, migrationLimitMs)
  for (const id of world.logs.get("2")!) world.crash(id, "kill")
  const refusal = yield* backups.take(3000)
  if (refusal === undefined) return world.happens("backupsWithoutGroup")
  world.violate("BackupsSucceed", `after group 2 has left and stopped: ${refusal}`)
})

/** As `lockstep admin convert`: each leader converts its shards, one at a time here, until all are converted. */
const convert = Effect.fnUntraced(function*(world: SystemWorld) {
  world.converts = true
  const end = world.now + migrationLimitMs
  for (let shard = 1; shard <= world.shards; yield* Effect.sleep(world.chance.between(10, 100))) {
    if (world.now > end) return world.violate("ConversionEnds", `shard ${shard} is not converted`)
    const served = world.served.get(shard)
    const leader = served && world.leaderOf(`${served.group}`)
    if (served?.content.ledger !== undefined) shard++
    else if (leader !== undefined) {
      const { router } = world.program(leader)!.sharded!.shards
      yield* Effect.timeoutOption(world.within(leader, router.transact({ type: "convert" }, 1000, shard)), 1000)
    }
  }
  world.tell("adm", "has converted all shards")
  world.happens("conversions")
})

const lastWrite = (workload: Workload): ReadonlyArray<string> =>
  workload.newFamily("mixed", 1).keys.flatMap((key) => [key, workload.value(key)])

const happen = Effect.fnUntraced(function*(stage: Stage, event: Event): Effect.fn.Return<void> {
  const { backups, clients, delays, probes, workload, world } = stage
  const from = world.now
  /** A server that applies an entry late, or again, takes its log time from that entry. */
  const wasFault = (): void => delays.ofAll(from - checkpointPeriodMs, world.now + recoveryMs)
  switch (event.type) {
    case "work":
      return yield* clients.work(from + event.forMs, event.vanishPercent)
    case "workAlone":
      return yield* clients.workAlone()
    case "setTtls": {
      const family = workload.newFamily("expiring", world.shards)
      probes.push(family)
      const commands = family.keys.map((key) => ["SET", key, workload.value(key), "PX", `${event.ttlMs}`])
      return yield* clients.each(commands)
    }
    case "readTtls":
      return yield* clients.each(probes.flatMap(({ keys }) => keys.flatMap((key) => [["PTTL", key], ["GET", key]])))
    case "fault":
      yield* carryOut(world, event.fault)
      if (event.fault.type === "crash") world.happens("crashesUnderLoad")
      return event.fault.type === "snapshot" || event.fault.type === "clock" ? undefined : wasFault()
    case "restart": {
      const ids = event.servers.map((place) => world.ids[place]!)
      for (const id of ids) world.crash(id)
      yield* Effect.sleep(event.downMs)
      for (const id of ids) world.start(id)
      world.happens("idleRestarts")
      return wasFault()
    }
    case "lead": {
      const id = world.ids[event.server]!
      for (const [log, members] of world.logs) {
        const leader = world.leaderOf(log)
        if (leader === undefined || leader === id || !members.includes(id)) continue
        yield* Effect.timeoutOption(world.within(leader, world.program(leader)!.replicaOf(log)!.transfer(id)), 500)
        if (world.leaderOf(log) === id) world.happens("leadershipTransfers")
      }
      world.tell(id, "is asked to lead")
      return delays.ofAll(from, world.now + recoveryMs)
    }
    case "move":
      return yield* reconfigure(world, ({ groups, holder }) =>
        groups.length === 2 ? { type: "move", shard: event.shard, group: 3 - holder[event.shard - 1]! } : undefined)
    case "turn":
      return yield* reconfigure(world, (config) =>
        leave(event.group)(config) ?? { type: "join", groups: [3 - config.groups[0]!] })
    case "drain":
      return yield* drain(stage)
    case "retire":
      return yield* retire(stage)
    case "backup": {
      const isTaken = event.isFileStale && (yield* backups.take(0, "2")) === undefined
      if (!isTaken) yield* backups.take(1500)
      // Leaders take no request meanwhile.
      return delays.ofAll(from, world.now)
    }
    case "restore":
      yield* backups.restore()
      return wasFault()
    case "disaster":
      yield* clients.each([["SET", ...lastWrite(workload)]])
      yield* backups.takeFromSurvivor()
      yield* backups.restore()
      return wasFault()
    case "convert":
      return yield* convert(world)
  }
})

export const carryOutAll = (stage: Stage, events: ReadonlyArray<Event>): Effect.Effect<void> =>
  Effect.forEach(events, (event) => Effect.delay(happen(stage, event), event.at), {
    concurrency: "unbounded",
    discard: true
  })
