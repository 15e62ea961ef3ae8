/**
 * What may befall a cluster, and how we know that it did: a fault that nobody felt has tested nothing. Each strikes, lasts,
 * ends, and then says what it has done.
 */
import * as Effect from "effect/Effect"
import type { ServerId, Term } from "../../../src/raft/Server.ts"
import type { Random } from "../../tools/support/Random.ts"
import type { Load } from "./Clients.ts"
import type { Clocks } from "./FaultyClocks.ts"
import type { Deadlines } from "./Deadlines.ts"
import type { Disks } from "./DiskFaults.ts"
import type { Members } from "./MembershipFaults.ts"
import type { Seen } from "./MissingEvents.ts"
import type { Network, Way } from "./Network.ts"
import type { ServerProcess } from "./Processes.ts"
import type { Conditions, Toll } from "./Proxy.ts"
import type { Watch } from "./Watch.ts"

/** Where it happens. */
export interface Scene {
  readonly servers: ReadonlyMap<ServerId, ServerProcess>
  readonly network: Network
  readonly watch: Watch
  readonly clients: Load
  readonly random: Random
  /** Microseconds of the run. */
  readonly now: () => number
  readonly deadlines: Deadlines
  /** What a server has read from its disk at the start of a life, from 1, in words; `undefined`: nothing. */
  readonly recovery: (server: ServerId, life: number) => string | undefined
  /** Who takes part in a cluster of ours that is one group. */
  readonly members?: Members
  /** Its disks. */
  readonly disks?: Disks
  /** Its clocks, where they can be made to lie. */
  readonly clocks?: Clocks
  /** What else is known of what has happened so far. */
  readonly seen?: () => Partial<Seen>
  /** So old may answers be that are marked `stale`, in microseconds; absent: no older than others. */
  readonly staleBound?: number
}

/** Whether it was felt, and by what one sees that. */
export interface Bite {
  readonly bit: boolean
  readonly evidence: string
}

/** A fault under way. */
export interface Strike {
  /** Whom it struck. */
  readonly label: string
  /** Asked while it lasts, which is until it is felt: on a busy machine that takes its time. */
  readonly bite: () => Bite
  readonly end: Effect.Effect<void>
  /** What shows only when the cluster is well again. */
  readonly aftermath?: () => Bite
}

export interface Fault {
  readonly name: string
  /** Groups of bars in pictures. */
  readonly kind: "kill" | "stop" | "partition" | "link" | "migration" | "members" | "clock"
  /** It needs clocks that can be changed; whether they keep to `clockDrift`. */
  readonly clock?: "keeps" | "lies"
  /** Milliseconds, at least. */
  readonly lasts: number
  readonly strike: (scene: Scene) => Effect.Effect<Strike>
}

const ids = ({ servers }: Scene) => [...servers.keys()]
const minorityOf = (scene: Scene) => Math.floor((scene.servers.size - 1) / 2)

/** In an order of chance. */
const shuffled = <A>(all: ReadonlyArray<A>, random: Random): ReadonlyArray<A> =>
  all.map((a) => ({ a, place: random.fraction() })).sort((a, b) => a.place - b.place).map(({ a }) => a)

/** Who leads, or, if nobody does just now, anybody. */
export const leaderOf = (scene: Scene): ServerId => scene.watch.leader?.id ?? scene.random.of(ids(scene))
export const followers = (scene: Scene): ReadonlyArray<ServerId> => {
  const leader = leaderOf(scene)
  return shuffled(ids(scene).filter((id) => id !== leader), scene.random)
}

export const all = (...bites: ReadonlyArray<Bite>): Bite => ({
  bit: bites.every(({ bit }) => bit),
  evidence: bites.map(({ evidence }) => evidence).filter((text) => text !== "").join("; ")
})

/** Another leads, or the same one anew, in a later term than that in which it was struck. */
export const deposed = ({ watch }: Scene, term: Term): Bite =>
  watch.term > term
    ? { bit: true, evidence: `${watch.leaders.get(watch.term)} leads term ${watch.term} after ${term}` }
    : { bit: false, evidence: `term ${term} continued` }

// Processes.

const kill = (name: string, choose: (scene: Scene) => ReadonlyArray<ServerId>): Fault => ({
  name,
  kind: "kill",
  lasts: 900,
  strike: Effect.fnUntraced(function*(scene) {
    const struck = choose(scene).map((id) => scene.servers.get(id)!)
    const term = scene.watch.term
    const led = struck.some(({ id }) => id === scene.watch.leader?.id)
    yield* Effect.promise(() => Promise.all(struck.map((server) => server.kill())))
    const from = scene.now()
    const isDead = struck.length > minorityOf(scene)
    const succession = () => led ? deposed(scene, term) : all()
    return {
      label: struck.map(({ id }) => id).join(" "),
      bite: () => isDead ? silence(scene, from, scene.now()) : succession(),
      end: Effect.sync(() => {
        for (const server of struck) server.start()
      }),
      aftermath: () => {
        const found = struck.map(({ id, lives }): Bite => {
          const recovery = scene.recovery(id, lives)
          return { bit: recovery !== undefined, evidence: `${id} read ${recovery ?? "nothing"}` }
        })
        return all(...found, isDead ? succession() : all())
      }
    }
  })
})

/** Without a majority nothing may be answered; if nobody asked for anything, that says nothing. */
const silence = ({ clients }: Scene, from: number, to: number): Bite => {
  const { answered, inVain } = clients.during(from, to)
  const evidence = `${inVain} operations without a result${answered > 0 ? `, but ${answered} were answered without a majority` : ""}`
  return { bit: answered === 0 && inVain > 0, evidence }
}

const stop = (name: string, choose: (scene: Scene) => ServerId): Fault => ({
  name,
  kind: "stop",
  lasts: 1_200,
  strike: (scene) =>
    Effect.sync(() => {
      const id = choose(scene)
      const { term } = scene.watch
      const led = scene.watch.leader?.id === id
      const commit = () => Math.max(0, ...[...scene.watch.statuses.values()].map(({ commitIndex }) => commitIndex))
      const before = commit()
      const missing = (missed: number): Bite => ({ bit: missed > 0, evidence: `${missed} entries were committed without it` })
      scene.servers.get(id)!.stop()
      return {
        label: id,
        bite: () => led ? deposed(scene, term) : missing(commit() - before),
        end: Effect.sync(() => scene.servers.get(id)!.goOn())
      }
    })
})

// Links.

/** A condition of the links that are chosen, and the count that shows it. */
const links = (
  name: string,
  kind: Fault["kind"],
  conditions: Partial<Conditions>,
  choose: (scene: Scene) => { readonly label: string; readonly which: (way: Way) => boolean; readonly deposes?: boolean },
  evidence: (toll: Toll) => Bite
): Fault => ({
  name,
  kind,
  lasts: 1_300,
  strike: (scene) =>
    Effect.sync(() => {
      const { label, which, deposes = false } = choose(scene)
      const { term } = scene.watch
      const before = scene.network.toll()
      const toll = () =>
        Object.fromEntries(Object.entries(scene.network.toll()).map(([k, n]) => [k, n - before[k as keyof Toll]])) as unknown as Toll
      scene.network.make(conditions, which)
      return {
        label,
        bite: () => all(evidence(toll()), deposes ? deposed(scene, term) : all()),
        end: Effect.sync(() => scene.network.heal())
      }
    })
})

const partition = (
  name: string,
  choose: (scene: Scene) => { readonly label: string; readonly which: (way: Way) => boolean; readonly deposes?: boolean }
) =>
  links(name, "partition", { blocked: true }, choose, ({ blockedBytes, refused }) => ({
    bit: blockedBytes > 0,
    evidence: `${blockedBytes} bytes held${refused > 0 ? `, ${refused} connections refused` : ""}`
  }))

const count = (name: string, conditions: Partial<Conditions>, of: "delayed" | "throttled" | "lost" | "doubled" | "overtaken") =>
  links(name, "link", conditions, () => ({ label: "all links", which: () => true }), (toll) => ({
    bit: toll[of] > 0,
    evidence: `${toll[of]} frames ${of}, ${toll.passed} passed`
  }))

/** Groups that don't hear each other. */
const apart = (groups: ReadonlyArray<ReadonlyArray<ServerId>>) => ({
  label: groups.map((group) => group.join(" ")).join(" | "),
  which: ({ from, to }: Way) => !groups.some((group) => group.includes(from) && group.includes(to))
})

/** Everything that can befall a cluster of three servers or more. */
export const faults: ReadonlyArray<Fault> = [
  kill("kill-leader", (scene) => [leaderOf(scene)]),
  kill("kill-one", (scene) => followers(scene).slice(0, 1)),
  kill("kill-minority", (scene) => shuffled(ids(scene), scene.random).slice(0, minorityOf(scene))),
  kill("kill-majority", (scene) => shuffled(ids(scene), scene.random).slice(0, minorityOf(scene) + 1)),
  kill("kill-all", ids),
  stop("stop-leader", leaderOf),
  stop("stop-one", (scene) => followers(scene)[0]!),
  partition("isolate-leader", (scene) => ({ ...apart([[leaderOf(scene)], followers(scene)]), deposes: true })),
  partition("halves", (scene) => {
    const some = shuffled(ids(scene), scene.random)
    const [few, most] = [some.slice(0, minorityOf(scene)), some.slice(minorityOf(scene))]
    return { ...apart([few, most]), deposes: few.includes(leaderOf(scene)) }
  }),
  // Two halves that only one server hears both of. Each half has a majority with it; the leader has half a cluster to lose.
  partition("bridge", (scene) => {
    const bridge = followers(scene)[0]!
    const others = shuffled(ids(scene).filter((id) => id !== bridge), scene.random)
    const half = Math.floor(others.length / 2)
    const [left, right] = [others.slice(0, half), others.slice(half)]
    const { which } = apart([left, right])
    return {
      label: `${left.join(" ")} | ${right.join(" ")}, ${bridge} reaches both`,
      which: (way) => way.from !== bridge && way.to !== bridge && which(way)
    }
  }),
  // Each hears its two neighbours only, or, of three servers, the one before it.
  partition("ring", (scene) => {
    const some = shuffled(ids(scene), scene.random)
    const next = (id: ServerId) => some[(some.indexOf(id) + 1) % some.length]
    const hears = ({ from, to }: Way) => next(from) === to || (some.length > 3 && next(to) === from)
    return { label: some.join(" → "), which: (way) => !hears(way) }
  }),
  // It hears the others, who don't hear it.
  partition("leader-unheard", (scene) => {
    const leader = leaderOf(scene)
    return { label: leader, which: ({ from }) => from === leader, deposes: true }
  }),
  // The others hear it; CheckQuorum makes it step down.
  partition("leader-deaf", (scene) => {
    const leader = leaderOf(scene)
    return { label: leader, which: ({ to }) => to === leader, deposes: true }
  }),
  count("delay", { delay: 30, jitter: 60 }, "delayed"),
  count("rate-limit", { bytesPerSecond: 20_000 }, "throttled"),
  count("lose", { lost: 15 }, "lost"),
  count("double", { doubled: 30 }, "doubled"),
  count("overtake", { overtaken: 30 }, "overtaken")
]

/** Seconds that a fault needs, with what comes before and after it. */
const secondsEach = 6

/** How many different faults must be felt in a run of so many seconds: all, if there is time for all. */
export const owed = (asked: ReadonlyArray<Fault>, seconds: number): number =>
  Math.min(asked.length, Math.floor(seconds / secondsEach))

/** Those that need to know neither what servers say to each other nor which of two says it: for databases of others. */
export const plainFaults: ReadonlyArray<Fault> = faults.filter(({ kind, name }) =>
  kind !== "link" && !["ring", "leader-unheard", "leader-deaf"].includes(name)
)
