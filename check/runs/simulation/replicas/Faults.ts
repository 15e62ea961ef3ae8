/** What goes wrong, and when: each at its own moment, so any of them can be left out. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { connected, partitionKinds } from "../../fuzz/Network.ts"
import type { PartitionKind } from "../../fuzz/Network.ts"
import type { Changed, Wish } from "../../../../src/shell/replica/MembershipStatus.ts"
import type { Chance } from "../rules/Chance.ts"
import { clockTroubleOf } from "./SimulatedClocks.ts"
import type { SimulatedClockFaults } from "./SimulatedClocks.ts"
import { isIdentified, loseDisk } from "./DiskLoss.ts"
import type { LostDisk } from "./DiskLoss.ts"
import type { CrashKind, Machines, Serving } from "./Machines.ts"

/** Whom it befalls: the server at this place, or whoever leads then. */
type Whom = number | "leader"

/** `at` and `lasts` in milliseconds. */
export type Fault = { readonly at: number; readonly lasts: number } & (
  /** Before an operation of its disk: the `nth` from then. */
  | { readonly type: "crash"; readonly whom: Whom; readonly kind: CrashKind; readonly moment: "now" | "inSync" | "beforeSends" | number }
  | { readonly type: "stop" | "pause"; readonly whom: Whom }
  /** It has no vote for a while; or it is to lead, or, if it does, somebody else. */
  | { readonly type: "demote" | "transfer"; readonly whom: Whom }
  /** The `nth` operation of its disk from then fails; or the disk is full. */
  | { readonly type: "disk"; readonly whom: Whom; readonly nth: number; readonly kind: "fail" | "full" }
  /** `order` has all places, the first of which it is about, unless that is the leader (check/runs/fuzz/Network.ts). */
  | {
    readonly type: "divide"
    readonly kind: PartitionKind
    readonly order: ReadonlyArray<number>
    readonly leaderFirst: boolean
    readonly outward: boolean
  }
  | { readonly type: "snapshot"; readonly whom: Whom }
  | { readonly type: "clock"; readonly whom: Whom; readonly trouble: SimulatedClockFaults }
  /** Only in an `Identified` world. */
  | LostDisk & { readonly whom: Whom }
  /** A third of all servers, side by side: a whole group, where there are three. */
  | { readonly type: "blackout"; readonly third: number; readonly kind: CrashKind }
)

export type FaultType = Fault["type"]

/** One of this type at this moment. */
export const faultOf = (type: FaultType, at: number, servers: number, chance: Chance): Fault => {
  const whom = chance.percent(50) ? "leader" : chance.below(servers)
  const lasts = chance.percent(70) ? chance.between(0, 200) : chance.between(200, 900)
  switch (type) {
    case "crash": {
      const kind = chance.percent(60) ? "power" : "kill"
      const dice = chance.below(10)
      if (dice < 2) return { type, at, lasts, whom: "leader", kind, moment: "inSync" }
      return { type, at, lasts, whom, kind, moment: dice < 4 ? "now" : dice < 7 ? "beforeSends" : 1 + chance.below(8) }
    }
    case "stop":
    case "snapshot":
    case "demote":
    case "transfer":
      return { type, at, lasts, whom }
    case "wipe":
    case "restore":
    case "swap":
      return { type, at, lasts, whom, stopped: chance.percent(50), replaced: chance.percent(85) }
    case "pause":
      // Mostly longer than an election takes: the others go on without it.
      return { type, at, lasts: chance.between(50, 900), whom }
    case "disk":
      return { type, at, lasts, whom, nth: 1 + chance.below(6), kind: chance.percent(70) ? "fail" : "full" }
    case "clock":
      return { type, at, lasts: chance.between(500, 1500), whom, trouble: clockTroubleOf(chance) }
    case "blackout":
      return { type, at, lasts: chance.between(200, 1500), third: chance.below(3), kind: chance.percent(60) ? "power" : "kill" }
    case "divide": {
      const order = chance.shuffled(Array.from({ length: servers }, (_, n) => n))
      const [leaderFirst, outward] = [chance.percent(70), chance.percent(50)]
      return { type, at, lasts: chance.between(100, 1200), kind: chance.pick(partitionKinds), order, leaderFirst, outward }
    }
  }
}

/** It happens, and is over after a while. */
export const carryOut = (world: Machines<Serving>, fault: Fault): Effect.Effect<void> =>
  Effect.gen(function*() {
    yield* Effect.sleep(fault.at)
    if (fault.type === "divide") {
      divide(world, fault)
      yield* Effect.sleep(fault.lasts)
      world.tell("all", "are connected")
      return world.network.heal()
    }
    if (fault.type === "blackout") {
      const size = Math.ceil(world.ids.length / 3)
      const all = world.ids.slice(fault.third * size, (fault.third + 1) * size)
      world.happens("blackouts")
      for (const id of all) world.crash(id, fault.kind)
      yield* Effect.sleep(fault.lasts)
      for (const id of all) world.start(id)
      return
    }
    const id = fault.whom === "leader" ? world.leading : world.ids[fault.whom]
    if (id === undefined) return
    switch (fault.type) {
      case "wipe":
      case "restore":
      case "swap":
        return isIdentified(world) ? yield* loseDisk(world, id, fault) : undefined
      case "snapshot": {
        const program = world.program(id)
        if (program !== undefined) yield* Effect.forkChild(program.snapshot)
        return
      }
      case "stop":
        yield* world.stop(id)
        break
      case "demote":
        yield* change(world, { voters: world.ids.filter((j) => j !== id), learners: [id] })
        yield* Effect.sleep(fault.lasts)
        return yield* change(world, { voters: world.ids, learners: [] })
      case "transfer": {
        const leader = world.leading
        const transfer = leader === undefined ? undefined : world.program(leader)?.transfer
        if (transfer !== undefined) yield* told(world, leader!, transfer(id === leader ? undefined : world.idOf(id)))
        return
      }
      case "pause":
        world.pause(id)
        yield* Effect.sleep(fault.lasts)
        return world.resume(id)
      case "clock":
        world.troubleClock(id, fault.trouble)
        yield* Effect.sleep(fault.lasts)
        return world.mendClock(id, fault.trouble)
      case "crash":
        if (fault.moment === "now") world.crash(id, fault.kind)
        else if (fault.moment === "inSync") world.crashInSync(id, fault.kind)
        else if (fault.moment === "beforeSends") world.crashBeforeItSends(id, fault.kind)
        else world.crashAtDisk(id, fault.moment, fault.kind)
        break
      case "disk":
        world.failDisk(id, fault.nth, fault.kind)
    }
    // What lies in wait comes soon, or not at all.
    const limit = world.simulator.now + 300
    yield* world.until(() => !world.isUp(id) || world.simulator.now > limit)
    world.disarm(id)
    yield* Effect.sleep(fault.lasts)
    world.start(id)
  })

/** Times that somebody leading is asked for a change, and milliseconds between them, and for an answer. */
const attempts = 8
const pause = 60
const patience = 400

/** What the server answers, if it lives to do so. */
const told = (world: Machines<Serving>, id: ServerId, asked: Effect.Effect<Changed>) =>
  Effect.timeoutOption(world.within(id, asked), patience)

/** Lets other servers vote, if there is a leader to do so. Whatever is under way when nobody asks any more comes to its end, too. */
const change = Effect.fnUntraced(function*(world: Machines<Serving>, wish: Wish) {
  for (let n = 0; n < attempts; n++) {
    const leader = world.leading
    const reconfigure = leader === undefined ? undefined : world.program(leader)?.reconfigure
    const answer = reconfigure === undefined ? Option.none() : yield* told(world, leader!, reconfigure(wish))
    if (Option.isSome(answer) && answer.value.type === "done") {
      world.happens("changesOfMembers")
      return
    }
    yield* Effect.sleep(pause)
  }
})

const divide = (world: Machines<Serving>, { kind, leaderFirst, order: places, outward }: Extract<Fault, { type: "divide" }>): void => {
  const { ids, leading, network } = world
  const order = places.map((n) => ids[n]!)
  const first: ReadonlyArray<ServerId> = leading !== undefined && leaderFirst ? [leading] : []
  const about = [...first, ...order.filter((id) => !first.includes(id))]
  const n = about.length
  network.heal()
  world.happens(`partition.${kind}`)
  for (const [a, from] of about.entries()) {
    for (const [b, to] of about.entries()) {
      if (a !== b && !connected(kind, a, b, n, (n - 1) >> 1, outward)) network.close(from, to)
    }
  }
  const way = kind === "oneWay" ? (outward ? ", outward" : ", inward") : ""
  world.tell("all", `are partitioned: ${kind}${way}, around ${about.join(" ")}`)
}
