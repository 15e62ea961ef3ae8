/** The picture of the cluster: servers with their timers, links, and the messages on them. */
import type { JSX, SVGAttributes } from "preact"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Flight } from "../../../models/scenarios/story/Network.ts"
import { inspectMessage, inspectServer } from "../session/inspected.ts"
import { select, useSession } from "../session/session.ts"
import { prefersStill } from "../widgets/prefersStill.ts"
import type { Engine } from "./Engine.ts"
import { between, degrees, distance, HEIGHT, placesOf, radiusFor } from "./geometry.ts"
import type { Point } from "./geometry.ts"
import { messageLabel, termStyle } from "./labels.ts"
import { canReach, hasElectionTimer, isBlocked, progress, scheduleOf, timeLeft } from "./schedule.ts"
import { selectable, statusOf } from "./serverMark.ts"
import { usePlayback } from "./usePlayback.ts"
import { useSize } from "./useSize.ts"

/** The length of a link that one message needs. */
const TOKEN = 27
/** The most messages drawn at rest, and in motion. The list beside the picture has all of them. */
const DRAWN = { resting: 12, moving: 60 }

interface ServerProps {
  readonly m: RaftMoment
  readonly s: Server
  readonly at: Point
  readonly time: number
  readonly engine: Engine
  readonly isSelected: boolean
}

const ServerMark = ({ at, engine, isSelected, m, s, time }: ServerProps): JSX.Element => {
  const r = radiusFor(m.ids.length)
  const status = statusOf(engine, m, s)
  const hasTimer = status !== "crashed" && hasElectionTimer(engine, s)
  const left = timeLeft(scheduleOf(engine, m).timers.get(s.id)!, time)
  const voters = status.endsWith("candidate") ? engine.Voters(engine.InForce(s)) : []
  const pill = status.length * 5.7 + 13
  const votes = voters.length === 0 ? "" : `, votes from ${s.votesGranted.join(", ")}`
  const label = `${s.id}: ${status}, term ${s.currentTerm}${votes}`
  return (
    <g
      class="cluster-server"
      data-server={s.id}
      data-status={status}
      style={termStyle(s.currentTerm)}
      transform={`translate(${at.x} ${at.y})`}
      {...selectable(isSelected, () => isSelected ? inspectServer(s.id) : select(s.id))}
      aria-label={label}
    >
      <title>{label}{hasTimer ? ". The ring is the time left on its election timer." : ""}</title>
      {m.event.server === s.id && <circle class="cluster-halo" r={r + 10} />}
      <circle class="cluster-selection" r={r + 10} />
      {hasTimer && <circle class="cluster-timer" r={r + 4.5} pathLength={1} style={`stroke-dasharray: ${left} 1`} />}
      <circle class="cluster-body" r={r} />
      <text class="cluster-id" y={0} font-size={r * 0.56}>{s.id}</text>
      <text y={r * 0.45} font-size={Math.max(9, r * 0.37)}>term {s.currentTerm}</text>
      {voters.map((id, n) => {
        const angle = (n - (voters.length - 1) / 2) * 9 / r
        const [cx, cy] = [Math.sin(angle) * (r - 5.5), -Math.cos(angle) * (r - 5.5)]
        const isGranted = s.votesGranted.includes(id)
        return <circle key={id} class="cluster-vote" data-granted={isGranted} cx={cx} cy={cy} r={2.7} />
      })}
      <rect class="cluster-pill" x={-pill / 2} y={r - 5} width={pill} height={16} rx={8} />
      <text class="cluster-status" y={r + 6.5}>{status}</text>
    </g>
  )
}

const Links = ({ m, places }: { m: RaftMoment; places: ReadonlyMap<ServerId, Point> }): JSX.Element => {
  const { message, type } = m.event
  const used = type === "deliver" ? [message!.source, message!.dest] : []
  const r = radiusFor(m.ids.length) + 8
  return (
    <g>
      {m.ids.flatMap((a, n) =>
        m.ids.slice(n + 1).map((b) => {
          const at = (share: number): Point => between(places.get(a)!, places.get(b)!, r, share)
          const [from, middle, to] = [at(0), at(0.5), at(1)]
          const state = !canReach(m, a, b) ? "cut" : used.includes(a) && used.includes(b) ? "used" : "up"
          return (
            <g key={a + b} class="cluster-link" data-state={state}>
              <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
              {state === "cut" && <path d={`M${middle.x - 3} ${middle.y - 3}l6 6m0 -6l-6 6`} />}
            </g>
          )
        })
      )}
    </g>
  )
}

/** The groups of a partition are also named, since many cut links are hard to tell apart. */
const groupsText = (m: RaftMoment): string => m.partition.map((group) => group.join(" ")).join("  |  ")

/** Makes a message in a picture open the inspector, by mouse, touch or keyboard. */
const inspectable = (m: RaftMoment, position: number): SVGAttributes<SVGGElement> => {
  const message = m.sent[position]!
  return {
    "aria-label": `Inspect ${messageLabel(message).name} from ${message.source} to ${message.dest}`,
    role: "button",
    tabindex: 0,
    onClick: () => inspectMessage(position),
    onKeyDown: (event: KeyboardEvent): void => {
      if (event.key !== "Enter" && event.key !== " ") return
      event.preventDefault()
      inspectMessage(position)
    }
  }
}

export const Network = ({ m, speed }: { m: RaftMoment; speed: number }): JSX.Element => {
  const { engine, selected } = useSession()
  const { runs, time } = usePlayback(m, speed)
  const { flights } = scheduleOf(engine, m)
  const [panel, width] = useSize()
  const places = placesOf(m.ids, width)
  const r = radiusFor(m.ids.length)
  const glides = runs && !prefersStill()
  const newest = m.inFlight.slice(glides ? -DRAWN.moving : -DRAWN.resting)
  const links = Map.groupBy(newest, ({ position }) => m.sent[position]!.source + m.sent[position]!.dest)

  const roomFor = ({ position }: Flight): number =>
    distance(places.get(m.sent[position]!.source)!, places.get(m.sent[position]!.dest)!) - 2 * r

  const token = (flight: Flight, n: number, shown: ReadonlyArray<Flight>): JSX.Element => {
    const message = m.sent[flight.position]!
    const { detail, isReply, name, token } = messageLabel(message)
    const [from, to] = [places.get(message.source)!, places.get(message.dest)!]
    // Messages at rest stand in a queue on their link, the oldest in front.
    const queued = (shown.length === 1 ? 0.42 : 0.5) + ((shown.length - 1) / 2 - n) * TOKEN / roomFor(flight)
    const share = glides ? progress(flights.get(flight.id)!, time) : queued
    const [start, at] = [between(from, to, r, 0, 9), between(from, to, r, share, 9)]
    return (
      <g
        key={flight.id}
        class="cluster-token"
        data-reply={isReply}
        data-new={flight.sentAt === m.depth}
        data-blocked={isBlocked(m, flight)}
        style={`${termStyle(message.term)} --start: ${start.x}px ${start.y}px; translate: ${at.x}px ${at.y}px`}
        {...inspectable(m, flight.position)}
      >
        <title>{name} from {message.source} to {message.dest}: term {message.term}, {detail}</title>
        <path d="M16 0L7 -6.5V6.5Z" transform={`rotate(${degrees(from, to)})`} />
        <circle r={isReply ? 8.5 : 10} />
        <text y={3.3}>{token}</text>
      </g>
    )
  }

  const tokens = [...links.values()].flatMap((all) =>
    (glides ? all : all.slice(-Math.max(1, Math.floor(roomFor(all[0]!) / TOKEN)))).map(token)
  )
  const hidden = m.inFlight.length - tokens.length

  return (
    <section class="panel cluster-network" ref={panel} data-runs={runs} data-glides={glides}>
      <h2>Cluster{hidden > 0 && <small class="muted">{hidden} more in flight</small>}</h2>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} role="group" aria-label="Servers">
        <Links m={m} places={places} />
        <g>{tokens}</g>
        {m.ids.map((id) => (
          <ServerMark
            key={id}
            {...{ m, time, engine }}
            s={m.servers.get(id)!}
            at={places.get(id)!}
            isSelected={id === selected}
          />
        ))}
      </svg>
      {m.partition.length > 0 && (
        <p class="cluster-partition">
          <b>Partition</b> {groupsText(m)}
        </p>
      )}
    </section>
  )
}
