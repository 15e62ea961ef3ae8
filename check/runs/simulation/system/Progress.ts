/**
 * Progress: in each group with a working majority, each server of that majority applies entries while there is anything
 * to apply, whatever happens to the other servers and groups. The check only watches, so an idle cluster stays idle.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { ReplicaStatus } from "../../../../src/shell/replica/Replica.ts"
import { serverNameOf } from "../../../../src/wire/ServerAddresses.ts"
import { folderOfLog } from "./SimulatedFiles.ts"
import type { SystemWorld } from "./SystemWorld.ts"

const intervalMs = 100

/** A silent connection is given up after 3 s, and dialled again within 1 s. Loss may take several such attempts. */
const limitMs = { lossless: 4500, lossy: 15_000 }

/**
 * Slow disks take about an election timeout for each fsync, and Raft then promises no progress. A server with an edited
 * cluster file may lack a voter's address, or be refused by its peers.
 */
const works = (world: SystemWorld, log: string, id: ServerId): boolean =>
  world.extraSyncMs === 0 && !world.hostOf(id).isPaused && !world.stalled.has(id) && !world.editedFiles.has(id)
  && !world.hungFiles.get(id)?.startsWith(`${folderOfLog(log)}/`)

/** The working servers that reach each other, if they are a majority of the voters. */
const majorityOf = (
  world: SystemWorld,
  log: string,
  all: ReadonlyArray<ReplicaStatus>
): ReadonlyArray<ReplicaStatus> => {
  const reach = (a: ReplicaStatus, b: ReplicaStatus): boolean => world.network.connects(a.id, b.id)
  const working = all.filter(({ id }) => works(world, log, id))
  const isMajority = (some: ReadonlyArray<ReplicaStatus>): boolean =>
    all[0]!.configuration.voters.every((ids) =>
      2 * ids.filter((voter) => some.some(({ id }) => id === serverNameOf(voter))).length > ids.length
    )
  const cliques = working.map((a) => working.filter((b) => reach(a, b)))
  return cliques.find((some) => isMajority(some) && some.every((a) => some.every((b) => reach(a, b)))) ?? []
}

export const watchProgress = (world: SystemWorld): Effect.Effect<never> => {
  /** The servers with work to do, by log and id: what they had applied, and since when. */
  let waiting = new Map<string, { readonly lastApplied: number; readonly since: number }>()
  return Effect.forever(Effect.map(Effect.sleep(intervalMs), () => {
    const before = waiting
    waiting = new Map()
    for (const log of world.logs.keys()) {
      // A server that waits to be added has no voters yet.
      const members = world.statusesOf(log).filter(({ configuration }) => configuration.voters.flat().length > 0)
      const majority = majorityOf(world, log, members)
      // A leader whose fsyncs would hang rightly keeps its office while it has nothing to save.
      const leader = members.find(({ id, role }) =>
        role === "leader" && !world.hostOf(id).isPaused && majority.every((one) => world.network.connects(id, one.id))
      )
      for (const { id, lastApplied } of majority) {
        if (leader?.waiting === 0 && lastApplied >= leader.lastIndex) continue
        const known = before.get(`${log} ${id}`)
        const since = known?.lastApplied === lastApplied ? known.since : world.now
        waiting.set(`${log} ${id}`, { lastApplied, since })
        if (known !== undefined && since > known.since && world.hungFiles.size > 0)
          world.happens("progressBesideHungFile")
        if (world.now - since <= limitMs[world.network.conditions.lossPercent > 0 ? "lossy" : "lossless"]) continue
        const state = leader === undefined ? "has no leader" : `has entries up to ${leader.lastIndex}`
        world.violate(
          "Progress",
          `log ${log} ${state}, and ${id} has stayed at ${lastApplied} since ${since.toFixed(0)}`
        )
      }
    }
  }))
}
