import type { JSX } from "preact"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { termStyle } from "../cluster/labels.ts"
import { hasElectionTimer, scheduleOf, timeLeft } from "../cluster/schedule.ts"
import { selectable, statusOf } from "../cluster/serverMark.ts"
import { select } from "../session/session.ts"
import type { Drawing } from "./Drawing.ts"
import { StageLog } from "./StageLog.tsx"
import { colourStyle, storedAt, valueStyle, valuesAt } from "./values.ts"

/** The share of a server's timer that is left. In a recorded run, the timer that fires next is the shortest. */
const ringOf = ({ coming, engine, following, m, time }: Drawing, id: ServerId): number => {
  const { now, timers } = scheduleOf(engine, m)
  const leftAt = (other: ServerId): number => timeLeft(timers.get(other)!, time ?? now)
  const fires = (at: RaftMoment | undefined): boolean => at?.event.type === "timeout" && at.event.server === id
  if (coming !== m && fires(coming)) return 0
  return fires(following) ? Math.min(...m.ids.filter((other) => !m.down.has(other)).map(leftAt)) / 2 : leftAt(id)
}

const voteText = (s: Server, servers: number): string | undefined => {
  if (s.role !== "follower") return `${s.votesGranted.length} of ${servers} votes`
  return s.votedFor === null ? undefined : `voted for ${s.votedFor}`
}

/** A server, with only the marks that the lesson has explained. */
export const StageServer = ({ isSelected, ...props }: Drawing & { s: Server; isSelected: boolean }): JSX.Element => {
  const { engine, layout: { places, r }, m, s, scene: { shown } } = props
  const status = statusOf(engine, m, s)
  const isDown = status === "crashed"
  // Before the log is explained, a server shows the newest value that it has stored; afterwards, the last applied.
  const hasStore = m.clients.size > 0
  const values = hasStore ? storedAt(engine, s) : valuesAt(engine, s, shown.has("log") ? s.lastApplied : Infinity)
  const value = shown.has("value") && !isDown ? values.at(-1) ?? "empty" : undefined
  const role = isDown || shown.has("roles") ? status : undefined
  const term = shown.has("terms") && !isDown ? `term ${s.currentTerm}` : undefined
  const vote = shown.has("votes") && !isDown && s.role !== "leader" ? voteText(s, m.ids.length) : undefined
  const name = m.ids.length === 1 ? "server" : s.id
  const facts = [role, term, value && `value ${value}`, vote].filter((fact) => fact !== undefined)
  const label = `${s.id}: ${facts.join(", ") || "running"}`
  const { x, y } = places.get(s.id)!
  const pill = (role?.length ?? 0) * 9 + 24
  return (
    <g
      class="stage-server"
      data-server={s.id}
      data-status={role}
      style={shown.has("terms") ? termStyle(s.currentTerm) : hasStore ? colourStyle(value) : valueStyle(values)}
      transform={`translate(${x} ${y})`}
      {...shown.has("actions") ? selectable(isSelected, () => select(s.id)) : { role: "img" }}
      aria-label={label}
    >
      <circle class="stage-selection" r={r + 17} />
      {shown.has("timers") && !isDown && hasElectionTimer(engine, s) && (
        <circle class="stage-timer" r={r + 9} pathLength={1} style={`stroke-dasharray: ${ringOf(props, s.id)} 1`} />
      )}
      <circle class="stage-body" r={r} />
      {value === undefined
        ? (
          <text
            class="stage-name"
            y={term === undefined ? 0 : -r * 0.16}
            font-size={r * Math.min(0.56, 2 / name.length)}
          >
            {name}
          </text>
        )
        : (
          <>
            <text y={-r * 0.58} font-size={Math.max(17, r * 0.24)}>{name}</text>
            <text
              key={value}
              class="stage-value"
              data-empty={values.length === 0}
              y={term === undefined ? r * 0.06 : -r * 0.08}
              font-size={r * Math.min(term === undefined ? 0.92 : 0.72, 1.9 / value.length)}
            >
              {value}
            </text>
          </>
        )}
      {term !== undefined && <text y={r * (value ? 0.48 : 0.34)} font-size={Math.max(17, r * 0.26)}>{term}</text>}
      {role !== undefined && (
        <g class="stage-role" transform={`translate(0 ${r + 2})`}>
          <rect x={-pill / 2} y={-14} width={pill} height={28} rx={14} />
          <text>{role}</text>
        </g>
      )}
      {shown.has("log")
        ? <StageLog {...props} />
        : vote !== undefined && <text key={vote} class="stage-note stage-vote" y={r + 36}>{vote}</text>}
    </g>
  )
}
