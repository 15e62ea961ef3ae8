/**
 * Drives shard migration for one group on one of its servers. The leader proposes the necessary entries: the next
 * configuration, incoming chunks, and the confirmation that an outgoing shard has arrived. A proposal may be repeated,
 * or made by two servers that both believe they lead, because each entry identifies its subject
 * (`src/shards/Group.ts`).
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Scope from "effect/Scope"
import type { ServerId, Term } from "../../raft/Server.ts"
import type { Config, GroupId } from "../../shards/Configs.ts"
import { withCarriedTime } from "../../shards/Expiry.ts"
import { awaited } from "../../shards/Group.ts"
import type { Arrival, Piece } from "../../shards/Group.ts"
import { replyTo } from "../../shards/Machine.ts"
import type { GroupCommand, GroupReply, GroupState } from "../../shards/Machine.ts"
import { departuresOf, turn } from "../../shards/MigrationChunks.ts"
import type { Departure, Readiness } from "../../shards/MigrationChunks.ts"
import { now } from "../../wire/Timer.ts"
import type { Applied, Readable } from "../replica/Replica.ts"
import { Mail } from "../Transport.ts"
import type { ConfigCache } from "./ConfigCache.ts"
import { ClientTraffic } from "./ClientTraffic.ts"
import { IncomingChunks } from "./IncomingChunks.ts"
import { MigrationQueue } from "./MigrationQueue.ts"
import type { Letter } from "./MigrationQueue.ts"
import { Pacer } from "./Pacer.ts"
import { encodeShardMessage } from "./ShardMessages.ts"
import type { Opinion, ShardMessage } from "./ShardMessages.ts"
import type { TenureClaims } from "./TenureClaims.ts"

export type GroupReplica = Pick<Readable<GroupState, GroupCommand, GroupReply>, "applied" | "ask" | "glance" | "id" | "read">

/** Milliseconds between two looks at what the group has applied, at the most. */
const interval = 50

/** Milliseconds for an entry of these; then the group is looked at anew. */
const patience = 1000

export type GroupWord = Extract<ShardMessage, { readonly type: "offer" | "piece" | "opinion" | "owner" }>

/** Milliseconds for which the next configuration waits for groups that are down, or wait for others. */
const longestWait = 1000

export interface MigrationDriverOptions {
  readonly group: GroupId
  readonly replica: GroupReplica
  readonly catalogue: ConfigCache
  readonly tenures: TenureClaims
  /** The servers of each group. */
  readonly groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
  /** Of `Copy`; absent: the usual one. */
  readonly pieceSize?: number | undefined
  /** Shared by all groups of the process. By default, only this group's clients pace its migrations. */
  readonly traffic?: ClientTraffic
}

export interface MigrationDriver {
  readonly group: GroupId
  /** The replica for clients' requests and reads. */
  readonly replica: GroupReplica
  /** What the group had applied at the latest look; none yet: `undefined`. */
  readonly seen: () => Applied<GroupState> | undefined
  /** At the leader: why the group cannot take its shards, if only an operator can change that. */
  readonly refusal: () => string | undefined
  /** Takes a word that is meant for the group. */
  readonly hear: (source: ServerId, word: GroupWord) => Effect.Effect<void>
}

/** Drives the group's migrations until the scope closes. */
export const driveMigrations = Effect.fnUntraced(function*(
  { catalogue, group, groups, pieceSize, replica, tenures, traffic = new ClientTraffic() }: MigrationDriverOptions
): Effect.fn.Return<MigrationDriver, never, Mail | Scope.Scope> {
  const mail = yield* Mail
  const clock = yield* Clock.Clock
  const scope = yield* Scope.Scope
  /** What goes to other groups: one that is down holds up no other. */
  const queues = new Map<GroupId, MigrationQueue>()
  const pacer = new Pacer(traffic)
  const incoming = new IncomingChunks()
  let lookedAt = 0
  let nextLookAt = 0
  /** Opened when a look is worth while before its time. */
  const news = Latch.makeUnsafe(false)
  let seen: Applied<GroupState> | undefined
  /** What this group tells those that hand shards to it. */
  let readiness: Readiness = { num: 0, copies: false }
  /** Since when only groups that are down, or wait for others, speak against the next configuration. */
  let waitsSince: number | undefined
  let refusal: string | undefined

  const post = (letters: ReadonlyArray<Letter>) =>
    Effect.forEach(letters, ({ dest, text }) => mail.send(dest, text), { discard: true })

  /** Whoever hears words goes on with the next ones meanwhile. */
  const aside = (work: Effect.Effect<unknown>) => Effect.asVoid(Effect.forkIn(work, scope, { startImmediately: true }))

  /** Puts it into the log; if that succeeds, there is something to see. */
  const enter = (request: GroupCommand) =>
    Effect.map(replica.ask(request, patience), ({ type }) => {
      if (type === "replied") news.openUnsafe()
    })

  const follow = (departures: ReadonlyArray<Departure>, term: Term) => {
    const byTarget = Map.groupBy(departures, ({ dest }) => dest)
    for (const to of queues.keys()) if (!byTarget.has(to)) queues.delete(to)
    for (const [to, those] of byTarget) {
      const servers = groups.get(to)
      // The cluster file of this server is older than that group.
      if (servers === undefined) continue
      const queue = queues.get(to) ?? new MigrationQueue({ from: group, to, servers, pacer, pieceSize }, now(clock))
      queues.set(to, queue)
      queue.servers = servers
      queue.follow(those, term)
    }
  }

  let announced = ""

  /** Tells of another configuration, and when a group has all that it gets by it, or has handed all on. */
  const announce = ({ config: { num }, leaving, shards }: GroupState, waiting: number): Effect.Effect<void> => {
    const news = `${num} ${waiting === 0} ${leaving.length === 0}`
    if (news === announced) return Effect.void
    announced = news
    return Effect.logInfo(`is in configuration ${num}: has ${shards.size} shards, awaits ${waiting}, hands on ${leaving.length}`).pipe(
      Effect.annotateLogs({ server: replica.id, group })
    )
  }

  /** Whether the group takes the next configuration now. */
  const isTurn = ({ num }: Config, at: number): boolean => {
    const all = [...queues.values()].filter(({ isAhead }) => isAhead)
    const targets = all.map((queue) => queue.readiness(at))
    // What goes to a group that is down can't be copied.
    const isNear = all.every((queue, n) => queue.isNear || targets[n] === undefined)
    readiness = isNear ? { num, copies: false } : { num: num - 1, copies: true }
    const when = turn(num, isNear, targets)
    waitsSince = when === "soon" ? waitsSince ?? at : undefined
    return when === "now" || (waitsSince !== undefined && at - waitsSince > longestWait)
  }

  const stepDown = (): void => {
    refusal = undefined
    queues.clear()
    incoming.dropEarly()
  }

  /** The next configuration, if the group may take it. */
  const admitted = Effect.fnUntraced(function*(state: GroupState, next: Config | undefined): Effect.fn.Return<Config | undefined> {
    yield* tenures.claim(state, now(clock))
    const course = yield* tenures.course(state, next)
    const before = refusal
    refusal = course.type === "refuse" ? course.reason : undefined
    if (refusal !== undefined && refusal !== before) yield* Effect.annotateLogs(Effect.logError(refusal), { server: replica.id, group })
    if (course.type === "enter") yield* enter(course.request)
    return course.type === "take" ? next : undefined
  })

  const look = Effect.gen(function*() {
    news.closeUnsafe()
    const { leader, state, term } = seen = yield* replica.applied
    catalogue.witness(state.config.num)
    if (leader !== replica.id) return stepDown()
    const waiting = awaited(state, group).length
    yield* announce(state, waiting)
    const next = yield* admitted(state, waiting === 0 ? catalogue.at(state.config.num + 1) : undefined)
    follow(departuresOf(state, group, next).map((departure) => withCarriedTime(state, departure)), term)
    const at = lookedAt = now(clock)
    for (const queue of queues.values()) yield* post(queue.tick(at))
    if (next === undefined) readiness = { num: state.config.num, copies: false }
    else if (isTurn(next, at)) yield* enter({ type: "reconfigure", config: next })
  })

  /** What the group says to a piece, or to a shard that is offered to it. */
  const opinionIn = (reply: GroupReply, more: Pick<Extract<Opinion, { type: "expects" }>, "echo" | "idle">): Opinion => {
    switch (reply.status) {
      case "ARRIVED":
        return { type: "arrived" }
      case "EXPECTS":
        return { type: "expects", copy: reply.copy, offset: reply.offset, readiness, ...more }
      default:
        return { type: "notYet" }
    }
  }

  /** Puts a piece into the log, unless it is known to be of no use there. */
  const take = (piece: Piece): Effect.Effect<Opinion> => {
    if (seen === undefined || (piece.done && piece.num > seen.state.config.num)) return Effect.succeed({ type: "notYet" })
    if (!tenures.receives(seen.state, piece.num) || (piece.change.appends === true && tenures.isMixed)) {
      return Effect.succeed(seen.leader === replica.id ? { type: "notYet" } : { type: "notLeader", leader: seen.leader })
    }
    const isIdle = traffic.idleSinceNow(piece.shard)
    return Effect.map(replica.ask({ type: "install", piece }, patience), (answer): Opinion => {
      if (answer.type !== "replied") return answer.type === "notLeader" ? answer : { type: "notYet" }
      if (answer.reply.status === "ARRIVED") news.openUnsafe()
      return opinionIn(answer.reply, { idle: isIdle() })
    })
  }

  /** Stores and acknowledges a chunk, and then any chunk that had overtaken it. */
  const receive = (source: ServerId, from: GroupId, piece: Piece): Effect.Effect<void> => {
    const { num, shard } = piece
    incoming.proposed(piece)
    return Effect.flatMap(take(piece), (opinion) => {
      const next = incoming.replied(piece, opinion)
      const reply = answer(source, from, { shard, num }, opinion)
      return next === undefined ? reply : Effect.andThen(reply, () => receive(source, from, next))
    })
  }

  const hear = (source: ServerId, word: GroupWord): Effect.Effect<void> => {
    switch (word.type) {
      case "offer": {
        const { arrival, copy, from, sentAt } = word
        // The reply to that chunk serves as the reply to the probe. An earlier one would have the chunk resent.
        if (incoming.isPending(arrival)) return Effect.void
        return aside(Effect.flatMap(replica.applied, ({ leader, state }) =>
          answer(source, from, arrival, leader !== replica.id ? { type: "notLeader", leader }
            : refusal !== undefined || !tenures.receives(state, arrival.num) ? { type: "notYet", refusal }
            : opinionIn(replyTo(state, group, { ...arrival, copy }), { echo: sentAt }))))
      }
      case "owner":
        tenures.hear(word.num, word.owner)
        return Effect.asVoid(news.open)
      case "piece":
        return aside(receive(source, word.from, word.piece))
      case "opinion": {
        const { arrival, opinion, to } = word
        const at = now(clock)
        const said = post(queues.get(to)?.hear(at, source, arrival, opinion) ?? [])
        if (dueAfter(at) < nextLookAt) news.openUnsafe()
        return opinion.type === "arrived" ? Effect.andThen(said, aside(enter({ type: "forget", arrival }))) : said
      }
    }
  }

  const answer = (dest: ServerId, from: GroupId, arrival: Arrival, opinion: Opinion) =>
    mail.send(dest, encodeShardMessage({ type: "opinion", from, to: group, arrival, opinion }))

  const dueAfter = (at: number): number => Math.min(...[...queues.values()].map((queue) => queue.dueAfter(at)))

  const pause = Effect.suspend(() => {
    const at = now(clock)
    // From the time of the look: a rest that has ended since then has not been acted on.
    nextLookAt = Math.min(at + interval, dueAfter(lookedAt))
    return Effect.timeoutOption(news.await, Math.max(1, nextLookAt - at))
  })

  const served = traffic.watch(group, replica)
  yield* Effect.addFinalizer(() => Effect.sync(() => traffic.unwatch(group)))
  yield* look.pipe(
    Effect.andThen(pause),
    Effect.forever,
    Effect.tapDefect((defect) => Effect.logError(`no shard of group ${group} moves any more`, defect)),
    Effect.forkScoped
  )
  return { group, replica: served, seen: () => seen, refusal: () => refusal, hear }
})
