/**
 * Disk-loss faults: a server restarts with an empty disk, an older copy of its own, or a copy of another server's. The
 * cluster must refuse that server until an administrator lets it rejoin. In a sharded cluster, the fault may affect the
 * data of a single group.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { Members } from "../../../../src/raft/Server.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { meant, nextStep, successorOf } from "../../../../src/shell/admin/MembershipPlan.ts"
import type { Replicated } from "../../../../src/shell/replica/Replica.ts"
import { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { placeIn } from "./IdentityHandshakes.ts"
import type { IdentityHandshakes } from "./IdentityHandshakes.ts"
import type { Machines, Serving } from "./Machines.ts"

export const diskFaults = ["wipe", "restore", "swap"] as const

export interface LostDisk {
  /** What it comes back with: nothing, an older copy, or a copy of another server's disk. */
  readonly type: typeof diskFaults[number]
  readonly lasts: number
  /** The older copy is of a server that had stopped in order. */
  readonly stopped: boolean
  /** At once; else only when all else is well. */
  readonly replaced: boolean
  /** Which of its groups has lost its folder; absent: all have, with the whole disk. */
  readonly part?: number
}

/** Servers that have a log in common. */
export interface Group {
  /** Of its folder; absent: it is the only one, and has the disk to itself. */
  readonly name?: string
  readonly ids: ReadonlyArray<ServerId>
  readonly leading: () => ServerId | undefined
  readonly replica: (id: ServerId) => Pick<Replicated<never, unknown>, "reconfigure" | "status"> | undefined
}

/** A world whose servers know each other's disks. */
export interface Identified extends Machines<Serving> {
  readonly introductions: Pick<IdentityHandshakes<never>, "hasAnotherDisk" | "isKnown" | "lost">
  /** Those that the server is in. */
  readonly groupsOf: (id: ServerId) => ReadonlyArray<Group>
  /** Whether the server counts, in all of its groups, with what it has. */
  readonly counts: (id: ServerId) => boolean
  /** Whether it has heard that it doesn't with what it has, in one of them at least. */
  readonly isRefused: (id: ServerId) => boolean
  /** `group`: another folder of that only. */
  readonly giveDisk: (id: ServerId, disk: ForgetfulDisk, group?: string) => void
}

export const isIdentified = (world: Machines<Serving>): world is Identified => "introductions" in world

/** Milliseconds in which a server that has just started gets to know others, unless it is cut off. */
const soon = 300
/** Between two attempts, and for an answer. */
const pause = 50
const patience = 400

/** A group can do without fewer than half, and only once the others count. */
const canSpare = (world: Identified, id: ServerId): boolean => {
  const { introductions } = world
  const { lost } = introductions
  return !lost.has(id) && introductions.hasAnotherDisk(id)
    && world.groupsOf(id).every(({ ids }) =>
      2 * (ids.filter((j) => lost.has(j)).length + 1) < ids.length && ids.every((j) => lost.has(j) || world.counts(j))
    )
}

export const loseDisk = Effect.fnUntraced(function*(world: Identified, id: ServerId, fault: LostDisk) {
  if (!canSpare(world, id)) return
  const { lost } = world.introductions
  const groups = world.groupsOf(id)
  const group = fault.part === undefined ? undefined : groups[fault.part % groups.length]
  lost.add(id)
  const other = yield* otherDisk(world, id, fault, group)
  if (other === undefined) return void lost.delete(id)
  world.crash(id, "kill")
  world.giveDisk(id, group === undefined ? other : withPart(world.copyOfDisk(id), other, `${group.name}/`), group?.name)
  world.happens(`disks.${fault.type}`)
  if (group !== undefined) world.happens("disks.ofOneGroup")
  world.tell(
    id,
    `restarts with another disk: ${fault.type}${group === undefined ? "" : `, only of group ${group.name}`}`
  )
  yield* Effect.sleep(fault.lasts)
  world.start(id)
  yield* world.until(() => world.isRefused(id) || world.counts(id))
  if (!world.counts(id)) {
    if (!fault.replaced) yield* world.until(() => world.isQuiet)
    // With somebody else's it doesn't even start.
    yield* replace(world, id, group !== undefined && fault.type !== "swap" && fault.stopped)
  }
  lost.delete(id)
})

/** What it comes back with; `undefined`: there is nothing that it would lack. */
const otherDisk = Effect.fnUntraced(
  function*(world: Identified, id: ServerId, { lasts, stopped, type }: LostDisk, group: Group | undefined) {
    if (type === "wipe") return new ForgetfulDisk()
    if (type === "swap") return world.copyOfDisk((group?.ids ?? world.ids).find((j) => j !== id)!)
    if (stopped) yield* world.stop(id)
    const copy = world.copyOfDisk(id)
    world.start(id)
    // What nobody has heard of isn't missed.
    const limit = world.simulator.now + soon
    const isKnown = () => group === undefined ? world.introductions.isKnown(id) : world.counts(id)
    yield* world.until(() => isKnown() || world.simulator.now > limit)
    if (!isKnown()) return undefined
    yield* Effect.sleep(lasts)
    return copy
  }
)

/** The disk, where this folder is the other one's. */
const withPart = (disk: ForgetfulDisk, other: ForgetfulDisk, folder: string): ForgetfulDisk => {
  for (const name of disk.files) if (name.startsWith(folder)) disk.lose(name)
  for (const name of other.files) if (name.startsWith(folder)) disk.put(name, other.get(name))
  return disk
}

/** As docs/run/members.md says, with an empty disk; or, `asItIs`, with what is left of it. Asks until it is done. */
const replace = Effect.fnUntraced(function*(world: Identified, id: ServerId, asItIs: boolean) {
  if (!asItIs) {
    yield* world.stop(id)
    // One that has adopted another id meanwhile starts again by itself.
    while (world.isUp(id)) yield* Effect.andThen(Effect.sleep(5), world.stop(id))
    world.giveDisk(id, new ForgetfulDisk())
    world.start(id)
  }
  let by: ServerId | undefined
  for (const group of world.groupsOf(id)) by = yield* replaceIn(world, id, group, by)
  world.happens("disksReplaced")
})

/** By which id it takes part then: the same in all groups. */
const replaceIn = Effect.fnUntraced(
  function*(world: Identified, id: ServerId, group: Group, known: ServerId | undefined) {
    let by = known
    for (;;) {
      yield* Effect.sleep(pause)
      const leader = group.leading()
      const replica = leader === undefined ? undefined : group.replica(leader)
      if (leader === undefined || replica === undefined) continue
      const told = <A>(asked: Effect.Effect<A>) => Effect.timeoutOption(world.within(leader, asked), patience)
      const status = yield* told(replica.status)
      if (Option.isNone(status)) continue
      by ??= successorOf(meant(id, Members(status.value.configuration)))
      const next = nextStep({ type: "replace", by, place: placeIn(id) }, status.value)
      if (next.type === "done") return by
      if (next.type === "refused") {
        world.violate("DisksAreReplaced", next.reason)
        return by
      }
      if (next.type === "wait") continue
      const { learners, voters } = next.wish
      world.tell("admin", next.does)
      yield* told(
        replica.reconfigure({
          learners,
          voters,
          places: Object.fromEntries([...voters, ...learners].map((j) => [j, placeIn(j)]))
        })
      )
    }
  }
)
