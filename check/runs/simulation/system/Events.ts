/** Carries out the events of a plan, and notes which periods they may add to a TTL. */
import * as Effect from "effect/Effect"
import { carryOut } from "../replicas/Faults.ts"
import { vanishTogether } from "./Blackout.ts"
import { stallDisk } from "./DiskStall.ts"
import { readFromAfar } from "./DistantServer.ts"
import { editVoters } from "./EditedFile.ts"
import { hangFile } from "./HungFile.ts"
import { probeLimits } from "./LimitProbes.ts"
import { queueForLock } from "./LockWaiters.ts"
import { loseLogEnd } from "./LostLogEnd.ts"
import { drain, evacuate, grow, leaveOrJoin, recreate, reconfigure, reload, retire } from "./Operator.ts"
import { outage } from "./Outage.ts"
import type { Event } from "./Plan.ts"
import { applyPressure } from "./Pressure.ts"
import { raceQuota } from "./QuotaRace.ts"
import { rebuild } from "./Rebuild.ts"
import { restartOneByOne } from "./RollingRestart.ts"
import { salvageDisks } from "./Salvage.ts"
import { slowDisks } from "./SlowDisks.ts"
import { uploadSlowly } from "./SlowUploads.ts"
import type { Stage } from "./Stage.ts"
import { addStray } from "./StrayServer.ts"
import { changeBack, fallBehind, flood, readSlowly, strand } from "./WatchFaults.ts"
import type { Workload } from "./Workload.ts"

/** A restart may lose this much log time, beside the downtime. The server's own constant is under test. */
const checkpointPeriodMs = 5000
/** After a fault, a group has a leader that has caught up within this time. */
const recoveryMs = 1200

const lastWrite = (workload: Workload): ReadonlyArray<string> =>
  workload.newFamily("mixed", 1).keys.flatMap((key) => [key, workload.value(key)])

const happen = Effect.fnUntraced(function*(stage: Stage, event: Event): Effect.fn.Return<void> {
  const { backups, clients, delays, health, probes, watchers, workload, world } = stage
  const from = world.now
  /** A server that applies an entry late, or again, takes its log time from that entry. */
  const wasFault = (): void => delays.ofAll(from - checkpointPeriodMs, world.now + recoveryMs)
  switch (event.type) {
    case "work": {
      const end = from + event.forMs
      const work = health.during(clients.work(end, event.vanishPercent))
      return yield* watchers === undefined
        ? work
        : Effect.all([work, watchers.work(end)], { concurrency: 2, discard: true })
    }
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
      yield* reconfigure(
        world,
        ({ groups, holder }) =>
          groups.length === 2 ? { type: "move", shard: event.shard, group: 3 - holder[event.shard - 1]! } : undefined
      )
      return
    case "turn":
      return yield* leaveOrJoin(world, event.group)
    case "drain":
      return yield* drain(stage)
    case "evacuate":
      return yield* evacuate(stage)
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
    case "rebuild":
      yield* rebuild(stage, event.crashesLeader)
      return wasFault()
    case "isolatedBackup":
      yield* backups.askIsolatedLeader()
      return wasFault()
    case "disaster":
      yield* clients.each([["SET", ...lastWrite(workload)]])
      yield* backups.takeFromSurvivor()
      yield* backups.restore()
      return wasFault()
    case "grow":
      yield* grow(world)
      return wasFault()
    case "recreate":
      yield* recreate(stage)
      // The event ends with a backup.
      return delays.ofAll(from, world.now)
    case "stall":
      yield* stallDisk(stage, event.role)
      return wasFault()
    case "strand":
      yield* stage.watchers!.oneFault.withPermit(changeBack(stage))
      for (const trouble of event.troubles) yield* stage.watchers!.oneFault.withPermit(strand(stage, trouble))
      return wasFault()
    case "fallBehind":
      yield* fallBehind(stage)
      return wasFault()
    case "flood":
      return yield* stage.watchers!.oneFault.withPermit(flood(stage))
    case "salvage":
      yield* salvageDisks(stage, event.during)
      return wasFault()
    case "raceQuota":
      return yield* raceQuota(stage, from + event.forMs, event.quotaBytes)
    case "probeLimits":
      return yield* probeLimits(stage, Effect.forEach(event.between, (one) => happen(stage, one), { discard: true }))
    case "pressure":
      return yield* applyPressure(stage)
    case "reload":
      yield* reload(world)
      return wasFault()
    case "outage":
      yield* outage(stage, event.group, event.cause)
      return wasFault()
    case "edit":
      for (const edit of event.edits) yield* editVoters(stage, edit)
      return wasFault()
    case "stray":
      yield* addStray(stage)
      return wasFault()
    case "queueForLock":
      return yield* queueForLock(stage)
    case "uploadSlowly":
      return yield* uploadSlowly(stage)
    case "loseLogEnd":
      yield* loseLogEnd(stage)
      return wasFault()
    case "rollingRestart":
      yield* restartOneByOne(stage)
      return wasFault()
    case "hangFile":
      yield* hangFile(stage)
      return wasFault()
    case "vanishTogether":
      yield* vanishTogether(stage)
      return wasFault()
    case "readFromAfar":
      yield* readFromAfar(stage)
      return wasFault()
    case "slowDisks":
      yield* slowDisks(stage)
      return wasFault()
    case "readSlowly":
      return yield* readSlowly(stage)
  }
})

/** The events during which a healthy server must serve. */
const harmless: ReadonlySet<Event["type"]> = new Set(
  [
    "work",
    "workAlone",
    "setTtls",
    "readTtls",
    "raceQuota",
    "queueForLock",
    "flood",
    "uploadSlowly",
    "rollingRestart"
  ] as const
)

const carryOutOne = (stage: Stage, event: Event): Effect.Effect<void> =>
  harmless.has(event.type) ? happen(stage, event) : stage.health.excusing(happen(stage, event))

export const carryOutAll = (stage: Stage, events: ReadonlyArray<Event>): Effect.Effect<void> =>
  Effect.forEach(events, (event) => Effect.delay(carryOutOne(stage, event), event.at), {
    concurrency: "unbounded",
    discard: true
  })
