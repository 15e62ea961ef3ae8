/** The plan of a run: the cluster, and what happens to it when. Each run has one of a few profiles. */
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { tape } from "../replicas/Choices.ts"
import type { Tape } from "../replicas/Choices.ts"
import { faultOf } from "../replicas/Faults.ts"
import type { Fault, FaultType } from "../replicas/Faults.ts"
import { calm } from "../replicas/Network.ts"
import type { Conditions } from "../replicas/Network.ts"
import type { Chance } from "../rules/Chance.ts"
import type { VotersEdit } from "./EditedFile.ts"
import type { Cause } from "./Outage.ts"
import type { Moment } from "./Salvage.ts"
import type { Trouble } from "./WatchFaults.ts"

/** `at`: milliseconds from the moment at which the cluster first serves all shards. */
export type Event =
  & { readonly at: number }
  & (
    /** Clients of all kinds work for a while, and vanish in so many of 100 requests. */
    | { readonly type: "work"; readonly forMs: number; readonly vanishPercent: number }
    | { readonly type: "workAlone" }
    /** A client gives a new key in each shard this TTL; a client reads all such keys. */
    | { readonly type: "setTtls"; readonly ttlMs: number }
    | { readonly type: "readTtls" }
    | { readonly type: "fault"; readonly fault: Fault }
    /** Servers, by their places, lose power and start again. */
    | { readonly type: "restart"; readonly servers: ReadonlyArray<number>; readonly downMs: number }
    /** The server takes over the leadership of all its groups. */
    | { readonly type: "lead"; readonly server: number }
    /** The shard moves to the other group; the group leaves, or joins again. */
    | { readonly type: "move"; readonly shard: Shard }
    | { readonly type: "turn"; readonly group: GroupId }
    /** Group 1 leaves under steady writes, which must take no longer than `migrationLimitMs`. */
    | { readonly type: "drain" }
    /** Group 1 leaves and joins again, and then group 2 leaves: every shard migrates. */
    | { readonly type: "evacuate" }
    /** Group 2 leaves and stops; then a backup must succeed. */
    | { readonly type: "retire" }
    /** `isFileStale`: the first attempt is made with a cluster file that lacks group 2. */
    | { readonly type: "backup"; readonly isFileStale: boolean }
    | { readonly type: "restore" }
    /** All data is deleted, and a new cluster starts at the same addresses. Its first leader may lose power. */
    | { readonly type: "rebuild"; readonly crashesLeader: boolean }
    /** A leader is cut off, and asked for a backup. */
    | { readonly type: "isolatedBackup" }
    /** Right after a write, all servers but a follower are lost. Its backup is restored. */
    | { readonly type: "disaster" }
    /** Each log grows from its first server to all of them. */
    | { readonly type: "grow" }
    /** Group 2 leaves, stops, starts again with empty disks, and is asked to join. */
    | { readonly type: "recreate" }
    /** The fsyncs of a server in this role hang for many election timeouts. */
    | { readonly type: "stall"; readonly role: "leader" | "follower" }
    /** One after the other, each of these befalls a server with watchers, until the watchers have left it. */
    | { readonly type: "strand"; readonly troubles: ReadonlyArray<Trouble> }
    /** A server with watchers is cut off briefly, and then installs a snapshot. */
    | { readonly type: "fallBehind" }
    /** A watcher stops reading, while more is written than its connection holds. */
    | { readonly type: "flood" }
    /** All servers lose power. A backup is made from the disks of a majority of each log, and restored. */
    | { readonly type: "salvage"; readonly during: Moment }
    /** One client fills and frees the quota, while others change keys and keep their TTLs. */
    | { readonly type: "raceQuota"; readonly forMs: number; readonly quotaBytes: number }
    /** A client sends sizes and numbers at the limits. What was accepted must survive the events `between`. */
    | { readonly type: "probeLimits"; readonly between: ReadonlyArray<Event> }
    /** Clients ask for more than the budget and the heap hold. */
    | { readonly type: "pressure" }
    /** Every server takes its snapshots, loses power, and starts from them. */
    | { readonly type: "reload" }
    /** The group has no quorum for some seconds, while clients use both groups. */
    | { readonly type: "outage"; readonly group: GroupId; readonly cause: Cause }
    /** One after the other, each edit is made in the cluster file and undone, with restarts of all servers. */
    | { readonly type: "edit"; readonly edits: ReadonlyArray<VotersEdit> }
    /** A spare machine begins a log alone, and is added to the cluster. Then it is emptied, and replaced. */
    | { readonly type: "stray" }
    /** In a cluster without faults, clients wait for one lock. Some give up, and some die. */
    | { readonly type: "queueForLock" }
    | { readonly type: Epilogue }
  )

/**
 * Each run meets one of these troubles after its profile's own events, in whatever state those leave the cluster.
 */
export const epilogues = [
  "uploadSlowly",
  "loseLogEnd",
  "rollingRestart",
  "hangFile",
  "vanishTogether",
  "readFromAfar",
  "readSlowly",
  "slowDisks"
] as const
export type Epilogue = typeof epilogues[number]

export const isEpilogue = ({ type }: Event): boolean => (epilogues as ReadonlyArray<string>).includes(type)

export interface SystemPlan {
  readonly profile: Profile
  /** Of each of the two groups. The controller has the servers of the first. */
  readonly servers: number
  /** Whether the groups have no server in common; otherwise they have all but one. */
  readonly areDisjoint: boolean
  /** 0: the cluster is one group without shards. */
  readonly shards: number
  /** The groups of the first configuration; by default both. */
  readonly firstGroups?: ReadonlyArray<GroupId>
  /** Whether each log begins with one of its servers. */
  readonly startsAlone?: boolean
  /** Whether group 1 has only the first of its servers. The controller still has all of them. */
  readonly hasGroupOfOne?: boolean
  /** Whether clients race with DEL, EXISTS and FLUSHDB before the events, whose keys a flush would delete. */
  readonly racesSeveralKeys?: boolean
  /** Whether clients watch and list prefixes. */
  readonly hasWatchers: boolean
  readonly network: Conditions
  readonly maxStateBytes?: number
  readonly maxRaftStateBytes: number
  readonly pieceSize: number
  /** Machines that are in no group at first. */
  readonly spares?: number
  readonly sendWhileSaving: boolean
  /** Whether a server has a small budget for data in transit. */
  readonly hasTightBudget: boolean
  /** Whether its heaps are small too. */
  readonly hasTightHeaps?: boolean
  /** Whether segments, fragments, chunks and socket buffers are tiny. */
  readonly hasTinySlices: boolean
  /** The time to apply one entry. */
  readonly applyMs: number
  /** So many of 100 writes to a socket arrive in pieces. */
  readonly splitPercent: number
  readonly events: ReadonlyArray<Event>
  readonly tape: Tape
  /** Of all other randomness: timeouts, delays, requests. */
  readonly seed: number
}

export const machinesOf = ({ areDisjoint, servers, shards }: Base): number =>
  shards === 0 ? servers : areDisjoint ? 2 * servers : servers + 1

type Base = Omit<SystemPlan, "events" | "profile">
type Variation = Partial<Base> & Pick<SystemPlan, "events">

/** Some replies are slow, and none is lost. */
const jittery: Conditions = { ...calm, slowPercent: 5, slowest: 25 }
const lossy: Conditions = { delay: [0.5, 3], slowPercent: 5, slowest: 40, lossPercent: 10, repeatPercent: 3 }

const work = (at: number, forMs: number, vanishPercent = 12): Event => ({ at, type: "work", forMs, vanishPercent })

/** Events at random times before `endMs`, `everyMs` apart on average. */
const scattered = (chance: Chance, endMs: number, everyMs: number, make: (at: number) => Event): Array<Event> => {
  const events: Array<Event> = []
  for (let at = chance.below(everyMs); at < endMs; at += chance.below(2 * everyMs)) events.push(make(at))
  return events
}

const migration = (chance: Chance, { shards }: Base) => (at: number): Event =>
  chance.percent(75)
    ? { at, type: "move", shard: 1 + chance.below(shards) }
    : { at, type: "turn", group: 1 + chance.below(2) }

const faultTypes: ReadonlyArray<FaultType> = [
  "crash",
  "crash",
  "crash",
  "stop",
  "pause",
  "divide",
  "divide",
  "disk",
  "snapshot",
  "transfer",
  "transfer"
]

const fault = (chance: Chance, base: Base) => (at: number): Event => ({
  at,
  type: "fault",
  fault: faultOf(chance.pick(faultTypes), 0, machinesOf(base), chance)
})

const crashOfLeader = (chance: Chance): Fault => ({
  type: "crash",
  at: 0,
  lasts: chance.below(500),
  whom: "leader",
  kind: "power",
  moment: "now"
})

/** An operator sets a server's wall clock, which no TTL and no timeout may depend on. Only a restore reads it. */
const wallClockJump = (chance: Chance, base: Base) => (at: number): Event => {
  const trouble = { kind: "day", by: chance.pick([-100_000, 100_000]) } as const
  return { at, type: "fault", fault: { type: "clock", at: 0, lasts: 0, whom: chance.below(machinesOf(base)), trouble } }
}

const backup = (at: number, isFileStale = false): Event => ({ at, type: "backup", isFileStale })

const variations = {
  /** No server fails, so clients meet often and vanish often. */
  contention: (chance, base) => ({
    events: [
      work(0, 1500, 20),
      { at: 0, type: "workAlone" },
      ...scattered(chance, 1500, 1500, migration(chance, base)),
      backup(chance.below(1500))
    ]
  }),

  faults: (chance, base) => ({
    network: chance.pick([jittery, jittery, { ...lossy, lossPercent: 3 }]),
    events: [
      work(0, 3000),
      { at: chance.below(2500), type: "fault", fault: crashOfLeader(chance) },
      ...scattered(chance, 3000, 500, fault(chance, base)),
      ...scattered(chance, 3000, 700, migration(chance, base)),
      backup(chance.below(3000))
    ]
  }),

  /** Keys wait for their expiry in an idle cluster, which restarts or moves its shards shortly before that. */
  idle: (chance, base, round) => {
    const everyone = Array.from({ length: machinesOf(base) }, (_, n) => n)
    const moves = (at: number): ReadonlyArray<Event> => [{ at, type: "turn", group: 1 + chance.below(2) }]
    const restart = (at: number): ReadonlyArray<Event> => [{ at, type: "restart", servers: everyone, downMs: 200 }]
    const [ttlMs, before] = ([[4000, moves], [13_000, restart], [4000, moves], [4000, restart]] as const)[round % 4]!
    // After a restart, a key may be late by a checkpoint period.
    const endMs = before === moves ? ttlMs + 2000 : 2 * ttlMs + 1000
    return {
      network: calm,
      events: [
        { at: 0, type: "setTtls", ttlMs },
        ...before(ttlMs - 1000),
        ...chance.percent(50) ? [{ at: ttlMs + 1200, type: "readTtls" } as const] : [],
        { at: endMs, type: "readTtls" }
      ]
    }
  },

  /** A server restarts in an idle cluster, so that its log time is behind. It leads for a while, and then another. */
  failover: (chance, base) => {
    const server = Math.min(1, base.servers - 1)
    const idleMs = 2500 + chance.below(1500)
    return {
      areDisjoint: false,
      events: [
        { at: idleMs, type: "restart", servers: [server], downMs: 100 },
        { at: idleMs + 700, type: "lead", server },
        { at: idleMs + 1000, type: "setTtls", ttlMs: 2000 },
        work(idleMs + 1000, 1000),
        { at: idleMs + 1400, type: "lead", server: server + 1 },
        { at: idleMs + 1800, type: "readTtls" }
      ]
    }
  },

  quota: (chance, base) => {
    const quotaBytes = 250 + chance.below(250)
    return {
      maxStateBytes: quotaBytes,
      events: [
        { at: 0, type: "raceQuota", forMs: 600, quotaBytes },
        work(700, 2000),
        ...scattered(chance, 2700, 2000, migration(chance, base)),
        ...scattered(chance, 2700, 500, wallClockJump(chance, base))
      ]
    }
  },

  migration: (chance) => ({
    network: lossy,
    pieceSize: 100,
    racesSeveralKeys: true,
    events: [work(0, 1000), { at: 500 + chance.below(500), type: "drain" }]
  }),

  /** Clients live through one or two restores of one backup. */
  restore: (chance, base, round) => {
    const retires = round % 3 === 1
    const start = retires ? 1000 : 0
    const restores = (round % 3 === 0 ? [1300, 2300] : [1500]).map((at): Event => ({ at: start + at, type: "restore" }))
    return {
      areDisjoint: retires,
      events: [
        work(start, 3000),
        ...retires
          ? [{ at: 0, type: "retire" } as const, backup(start + 400)]
          : [backup(300, round % 3 === 0), migration(chance, base)(round % 3 === 0 ? 400 : 200 + chance.below(100))],
        ...restores
      ]
    }
  },

  /** A cluster without shards: faults and a restore, or the loss of its quorum. */
  unsharded: (chance, sharded, round) => {
    const faults = scattered(chance, 2500, 700, fault(chance, { ...sharded, shards: 0 }))
    const events: ReadonlyArray<Event> = round % 2 === 0
      ? [work(0, 2500), ...faults, backup(500), { at: 1500, type: "restore" }]
      : [work(0, 1000), { at: 1200, type: "disaster" }, work(1300, 1500)]
    return { shards: 0, racesSeveralKeys: true, events }
  },

  /** A cluster grows from one server in each log, under load. The added servers get a snapshot. */
  growth: (chance, base, round) => ({
    ...round % 2 === 0 ? {} : { shards: 0 },
    startsAlone: true,
    maxRaftStateBytes: 3000,
    events: [
      work(0, 1800),
      { at: 300 + chance.below(300), type: "grow" },
      ...round % 2 === 0 ? [migration(chance, base)(chance.below(1000))] : [],
      backup(chance.below(1800))
    ]
  }),

  /** The number of a group is used again. In every other run, the old group has joined after the first configuration. */
  recreation: (_, base, round) => ({
    spares: base.servers,
    areDisjoint: true,
    firstGroups: round % 2 === 0 ? [1, 2] : [1],
    events: [work(0, 2000), { at: 0, type: "setTtls", ttlMs: 60_000 }, { at: 300, type: "recreate" }]
  }),

  stall: (chance, _, round) => ({
    ...round % 3 === 2 ? { shards: 0 } : {},
    events: [work(0, 1500), {
      at: 200 + chance.below(300),
      type: "stall",
      role: round % 3 === 1 ? "follower" : "leader"
    }]
  }),

  /** The cluster is rebuilt from its disks. */
  salvage: (chance, _, round) => {
    const during = (["migration", "failover", "transaction", "failover"] as const)[round % 4]!
    return {
      ...round % 4 === 3 ? { shards: 0 } : { pieceSize: 100 },
      events: [
        { at: 0, type: "setTtls", ttlMs: 4000 },
        work(0, during === "failover" ? 300 : 1400),
        { at: 300 + chance.below(100), type: "salvage", during },
        { at: 2200, type: "readTtls" }
      ]
    }
  },

  /** What is accepted at the limits is replicated, migrated, loaded from a snapshot, backed up and restored. */
  limits: (_, __, round) => {
    const isSharded = round % 3 !== 1
    const between: ReadonlyArray<Event> = [
      { at: 0, type: "reload" },
      ...isSharded ? [{ at: 0, type: "evacuate" } as const] : [],
      backup(0),
      { at: 0, type: "restore" }
    ]
    return {
      ...isSharded ? {} : { shards: 0 },
      events: [{ at: 0, type: "probeLimits", between }]
    }
  },

  /** Watchers live through a snapshot, a restore and migrations. Then their servers fail silently. */
  watch: (chance, _, round) => ({
    ...round % 3 === 2 ? { shards: 0 } : {},
    hasWatchers: true,
    events: [
      work(0, 1200),
      backup(100),
      { at: 200, type: "fallBehind" },
      { at: 1400, type: "restore" },
      work(1900, 800),
      ...round % 3 === 2 ? [] : [{ at: 2100, type: "turn", group: 1 + chance.below(2) } as const],
      { at: 2700, type: "flood" },
      { at: 3200, type: "strand", troubles: round % 2 === 0 ? ["partition"] : ["stall", "pause"] }
    ]
  }),

  /** The cluster is rebuilt under running clients and watchers. */
  rebuild: (chance, _, round) => ({
    ...round % 2 === 0 ? { shards: 0 } : {},
    hasWatchers: true,
    events: [
      work(0, 2000),
      { at: 300 + chance.below(200), type: "rebuild", crashesLeader: round % 3 !== 1 },
      { at: 2500, type: "isolatedBackup" }
    ]
  }),

  /** The usual work goes on beside large requests and stalled clients, in servers with little memory. */
  pressure: (_, __, round) => ({
    ...round % 2 === 0 ? { firstGroups: [1] } : { shards: 0 },
    hasWatchers: false,
    hasTightBudget: true,
    hasTightHeaps: true,
    maxRaftStateBytes: 100_000,
    events: [work(0, 600), { at: 0, type: "pressure" }]
  }),

  /** One group is dead. If only its log hangs, its servers go on serving the other group. */
  outage: (_, __, round) => {
    const cause = (["kill", "hang", "power", "pause"] as const)[round % 4]!
    // Group 1 has the controller's servers.
    const group = round % 3 === 2 ? 1 : 2
    return { shards: 4, areDisjoint: cause !== "hang", events: [{ at: 0, type: "outage", group, cause }] }
  },

  /** The list of voters in the cluster file shrinks, and grows. */
  edit: (_, __, round) => {
    const [shrink, grow] = [{ change: "shrink", group: 1 }, { change: "grow", group: 1 }] as const
    const [cluster, ...edits] = ([
      [{ shards: 0, spares: 2 }, shrink, grow],
      // The two servers that group 1 gets are a majority, and their disks are admitted, so they begin a second log.
      [{ hasGroupOfOne: true }, { ...shrink, group: 2 }, grow],
      [{ shards: 0, servers: 1, spares: 2 }, grow],
      [{ spares: 2 }, grow, shrink]
    ] as const)[round % 4]!
    return {
      ...cluster,
      areDisjoint: false,
      // A snapshot has a configuration, which takes the place of the first voters. Most runs therefore have none.
      ...round % 3 === 2 ? {} : { maxRaftStateBytes: -1 },
      events: [work(0, 300), { at: 200, type: "edit", edits }]
    }
  },

  /** A watcher might connect to the stray server while it runs alone, and a snapshot would replace its entries. */
  stray: (_, __, round) => ({
    ...round % 2 === 0 ? { shards: 0 } : {},
    areDisjoint: false,
    spares: 1,
    hasWatchers: false,
    maxRaftStateBytes: -1,
    events: [{ at: 0, type: "stray" }]
  }),

  /** Nothing else delays the waiters of a lock, so their order and their delays are judged. */
  locks: (_, __, round) => ({
    ...round % 2 === 0 ? {} : { shards: 0 },
    hasWatchers: false,
    hasTightBudget: false,
    events: [{ at: 0, type: "queueForLock" }]
  })
} satisfies Record<string, (chance: Chance, base: Base, round: number) => Variation>

export type Profile = keyof typeof variations

export const profiles = Object.keys(variations) as ReadonlyArray<Profile>

/** The profiles that also test something with one server in each group. */
const needNoPeers: ReadonlyArray<Profile> = ["contention", "faults", "idle", "quota", "restore", "limits"]

/** The profiles whose own requests need more than a tight budget. */
const needRoom: ReadonlyArray<Profile> = ["limits", "watch"]

/** About the runs in one round. The number is fixed, so that a new profile changes no plan of the others. */
const epilogueStride = 17

/** The epilogues take turns, so that a small batch has each of them several times. Each cycle starts one later. */
const epilogueOf = (profile: Profile, round: number): Epilogue => {
  const turn = profiles.indexOf(profile) + round * epilogueStride
  return epilogues[(turn + Math.floor(turn / epilogues.length)) % epilogues.length]!
}

/** `round`: how many runs of this profile come before. It selects the variants that each batch must have. */
export const planOf = (
  profile: Profile,
  round: number,
  servers: number,
  chance: Chance,
  epilogue: Epilogue = epilogueOf(profile, round)
): SystemPlan => {
  // The first two rounds have the variants that the gates count on.
  const isAlone = chance.percent(25) && needNoPeers.includes(profile) && round >= 2
  const base: Base = {
    servers: isAlone ? 1 : servers,
    areDisjoint: chance.percent(30),
    shards: 2 + chance.below(3),
    // A listing settles keys, which the servers must also do unasked. The period is coprime to those of the variants.
    hasWatchers: [1, 2, 3].includes(round % 5),
    network: chance.pick([calm, jittery]),
    maxRaftStateBytes: chance.pick(epilogue === "rollingRestart" ? [-1] : [-1, 3000, 20_000]),
    sendWhileSaving: chance.percent(70),
    hasTightBudget: (chance.percent(20) || epilogue === "uploadSlowly") && !needRoom.includes(profile),
    hasTinySlices: chance.percent(40) || epilogue === "vanishTogether",
    applyMs: chance.pick([0, 0.02, 0.2]),
    splitPercent: chance.pick([0, 5, 30]),
    pieceSize: chance.pick([100, 8000]),
    tape: chance.percent(30) ? [] : tape(chance, 200, 2500),
    seed: chance.below(2 ** 31)
  }
  const { events, ...variation }: Variation = variations[profile](chance, base, round)
  return {
    profile,
    ...base,
    ...variation,
    events: [...events.toSorted((a, b) => a.at - b.at), { at: 0, type: epilogue }]
  }
}

export const planText = ({ events, tape: departures, ...cluster }: SystemPlan): string =>
  [
    `${JSON.stringify(cluster)}; ${departures.length} departures from the usual schedule`,
    ...events.map(({ at, type, ...details }) => `at ${at}: ${type} ${JSON.stringify(details)}`)
  ].join("\n")
