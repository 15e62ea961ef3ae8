/** What one life of a server has instead of a real machine. `Host.ts` adds the clock and the randomness. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as Scheduler from "effect/Scheduler"
import * as Scope from "effect/Scope"
import { CurrentLimits } from "../../../../src/client/CurrentLimits.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import { SharedLoop } from "../../../../src/shell/replica/Loop.ts"
import { SliceSizes } from "../../../../src/shell/SliceSizes.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import { Files } from "../../../../src/shell/storage/Files.ts"
import type { Life } from "../replicas/Machines.ts"
import { limits, smallSlices } from "./Server.ts"
import { filesOn } from "./SimulatedFiles.ts"
import { Process } from "./Sockets.ts"
import type { SystemOptions, SystemWorld } from "./SystemWorld.ts"

/** A server logs these texts only if it or a peer has a bug. */
const defects = /internal error|malformed|exceeds the (frame )?limit|before the handshake was complete/

/** The disk, with fsyncs that hang or are slow while the world says so. */
const stallable = (world: SystemWorld, id: ServerId, disk: Disk): Disk => {
  const after = <E>(path: string, sync: Effect.Effect<void, E>): Effect.Effect<void, E> =>
    Effect.suspend(() => {
      const hangs = (): boolean =>
        world.stalled.has(id) || (world.hungFiles.has(id) && path.startsWith(world.hungFiles.get(id)!))
      if (world.extraSyncMs > 0) world.happens("slowFsyncs")
      if (!hangs()) return world.extraSyncMs > 0 ? Effect.delay(sync, world.extraSyncMs) : sync
      world.happens(world.stalled.has(id) ? "stalledFsyncs" : "hungFiles")
      return Effect.andThen(world.until(() => !hangs()), sync)
    })
  return { ...disk, sync: (name) => after(name, disk.sync(name)), syncFolder: after("", disk.syncFolder) }
}

export const environmentOf = (
  world: SystemWorld,
  options: SystemOptions,
  id: ServerId,
  life: Life<unknown>,
  disk: Disk
): Context.Context<Process | Scope.Scope> => {
  const { applyMs = 0, memory, pieceSize, slices = smallSlices, windowBytes } = options
  const host = world.hostOf(id)
  const budget = new ByteBudget(memory.limit, memory)
  world.budgets.set(id, budget)
  const dispatcher: Scheduler.SchedulerDispatcher = {
    ...world.simulator.scheduler.makeDispatcher(),
    scheduleTask: (task) =>
      host.arrives(() => {
        if (!life.over) host.works(applyMs / 5)
        task()
      })
  }
  const logger = Logger.make(({ logLevel, message }) => {
    if (life.over || (logLevel !== "Warn" && logLevel !== "Error")) return
    world.tell(id, `logs: ${String(message)}`)
    world.origins.see(id, String(message))
    if (defects.test(String(message))) world.violate("Exception", `${id} logs: ${String(message)}`)
  })
  const process = Process.of({
    address: id,
    isAlive: () => !life.over,
    run: (callback) => host.arrives(() => life.over || callback()),
    busyMs: () => host.busyMs,
    windowBytes
  })
  return Context.make(Process, process).pipe(
    Context.add(Scope.Scope, life.scope),
    Context.add(Files, filesOn(world.storedAt(id), stallable(world, id, disk))),
    Context.add(Scheduler.Scheduler, { ...world.simulator.scheduler, makeDispatcher: () => dispatcher }),
    Context.add(SharedLoop, undefined),
    Context.add(Logger.CurrentLoggers, new Set([logger])),
    Context.add(Budget, budget),
    Context.add(CurrentLimits, limits),
    Context.add(SliceSizes, { ...slices, shardChunk: pieceSize })
  )
}
