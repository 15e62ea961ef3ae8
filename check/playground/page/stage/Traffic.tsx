/** The links between the servers of the stage, and the messages on them. */
import type { JSX } from "preact"
import type { Message } from "../../../../src/raft/Message.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Flight } from "../../../models/scenarios/story/Network.ts"
import type { Engine } from "../cluster/Engine.ts"
import { between, degrees } from "../cluster/geometry.ts"
import { entryLabel, messageLabel, termStyle } from "../cluster/labels.ts"
import { canReach, progress, scheduleOf } from "../cluster/schedule.ts"
import type { Drawing } from "./Drawing.ts"
import { momentsSince } from "./momentsSince.ts"
import { networkMarksOf } from "./networkMarks.ts"
import type { NetworkMark } from "./networkMarks.ts"
import { valueStyle, valuesAt } from "./values.ts"
import { Token } from "./Token.tsx"

/** The most messages that are drawn on one link, in one direction. */
const PER_LINK = 3

const wordFor = (engine: Engine, message: Message, showsNoOps: boolean): string => {
  if (message.type === "RequestVoteRequest") return "vote?"
  if (message.type === "PreVoteRequest") return "pre?"
  if (message.type === "InstallSnapshotRequest") return "snapshot"
  if ("voteGranted" in message) return message.voteGranted ? "yes" : "no"
  if (message.type !== "AppendEntriesRequest") return messageLabel(message).token
  const values = message.entries.filter(({ type }) => type !== "noop").map((entry) => entryLabel(engine, entry).short)
  return values.join(" ") || (showsNoOps && message.entries.length > 0 ? "no-op" : "♥")
}

/** Followers of a leader send nothing to each other. */
const isIdle = (m: RaftMoment, ...ids: ReadonlyArray<ServerId>): boolean =>
  ids.every((id) => m.servers.get(id)!.role === "follower")
  && m.ids.some((id) => m.servers.get(id)!.role === "leader" && !m.down.has(id))

export const Links = ({ layout: { places, r }, m }: Drawing): JSX.Element => (
  <g>
    {m.ids.flatMap((a, n) =>
      m.ids.slice(n + 1).map((b) => {
        const [from, to] = [0, 1].map((share) => between(places.get(a)!, places.get(b)!, r + 16, share))
        const state = !canReach(m, a, b)
          ? "cut"
          : m.down.has(a) || m.down.has(b)
          ? "down"
          : isIdle(m, a, b)
          ? "idle"
          : "up"
        return <path key={a + b} class="stage-link" data-state={state} d={`M${from!.x} ${from!.y}L${to!.x} ${to!.y}`} />
      })
    )}
  </g>
)

/** The messages that the network has lost since the depth `since`. */
const lossesOf = (m: RaftMoment, since: number): ReadonlyArray<Flight> =>
  momentsSince(m, since).flatMap(({ event }) => event.type === "drop" ? event.flights : [])

export const Traffic = ({ coming, engine, layout: { places, r }, m, scene, time }: Drawing): JSX.Element => {
  const { shown, since } = scene
  const losses = lossesOf(coming, Math.min(since, m.depth))
  const links = Map.groupBy(m.inFlight, ({ position }) => m.sent[position]!.source + m.sent[position]!.dest)
  const token = (flight: Flight, place: number, mark?: NetworkMark["kind"]): JSX.Element | null => {
    const message = m.sent[flight.position]!
    const { isReply, name } = messageLabel(message)
    if (isReply && !shown.has("replies")) return null
    const [from, to] = [places.get(message.source)!, places.get(message.dest)!]
    const arrives = mark === undefined && !coming.inFlight.some(({ id }) => id === flight.id)
      && !losses.includes(flight)
    // Tokens are wider than high, so the two lanes of a steep link are further apart.
    const steepness = Math.abs(to.y - from.y) / Math.hypot(to.x - from.x, to.y - from.y)
    const aside = links.has(message.dest + message.source) ? 22 + 16 * steepness : 0
    const span = time === undefined ? undefined : scheduleOf(engine, m).flights.get(flight.id)
    const share = arrives ? 1.08 : span === undefined ? (isReply ? 0.45 : 0.6) - 0.27 * place : progress(span, time!)
    const word = wordFor(engine, message, shown.has("indexes") || shown.has("rows"))
    const style = !shown.has("terms") && m.clients.size === 0 && message.type === "AppendEntriesRequest"
      ? valueStyle(valuesAt(engine, m.servers.get(message.source)!, message.prevLogIndex + message.entries.length))
      : termStyle(shown.has("terms") ? message.term : 0)
    return (
      <Token
        key={flight.id}
        text={mark === "lost" ? "✕ lost" : mark ?? word}
        kind={mark ?? (isReply ? "reply" : "request")}
        from={between(from, to, r, 0, aside)}
        at={between(from, to, r, share, aside)}
        heading={degrees(from, to)}
        style={mark === undefined ? style : ""}
        title={`${name} from ${message.source} to ${message.dest}`}
      />
    )
  }
  return (
    <g aria-hidden="true">
      {[
        ...networkMarksOf(m, since).map(({ flight, kind }) => token(flight, 0, kind)),
        ...[...links.values()].flatMap((all) =>
          all.slice(-PER_LINK).map((flight, n, { length }) => token(flight, n - (length - 1) / 3))
        )
      ]}
    </g>
  )
}
