/** Each server on the axis of its own clock, with its lease or its promise not to vote, and the result of a read. */
import type { CSSProperties, JSX } from "preact"
import type { Server } from "../../../../src/raft/Server.ts"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import type { ClockedWorld } from "../../../models/raft/Clocks.ts"
import type { ClocksSpec } from "../../../models/table/Table.ts"
import { useSession } from "../session/session.ts"

interface Props {
  readonly moment: ModelMoment
  readonly spec: ClocksSpec
}

/** The grid columns of the ticks from `from` up to, but without, `to`. */
const ticks = (from: number, to = from + 1): CSSProperties => ({ gridColumn: `${Math.max(from, 1)} / ${to}` })

const longestAxis = 12

const Read = ({ server, world }: { readonly server: Server; readonly world: ClockedWorld }): JSX.Element => {
  const { engine } = useSession()
  const [own, latest] = [server.commitIndex, world.ghost.committed.length]
  if (server.role !== "leader") return <div class="lease-read muted">not a leader</div>
  if (!engine.HoldsLease(server, world.clock[server.id]!)) {
    return (
      <div class="lease-read">
        <b>No lease</b>must ask a majority first
      </div>
    )
  }
  return own < latest
    ? (
      <div class="lease-read bad">
        <b>✗ Stale read</b>returns index {own}, but index {latest} is committed
      </div>
    )
    : (
      <div class="lease-read good">
        <b>✓ Local read</b>returns index {own}, the latest
      </div>
    )
}

export const LeasePicture = ({ moment, spec }: Props): JSX.Element => {
  const { engine } = useSession()
  const world = moment.world.actors[0] as ClockedWorld
  const lease = spec.settings.lease ?? 0
  const lastTick = spec.end + Math.max(spec.electionTimeout, lease) - 1
  const length = Math.min(lastTick, Math.max(longestAxis, ...Object.values(world.clock)))
  const axis = Array.from({ length }, (_, n) => n + 1)
  const columns = { gridTemplateColumns: `repeat(${length}, minmax(0, 1fr))` }

  const row = (server: Server): JSX.Element => {
    const { commitIndex, currentTerm, id, leaderContact, role } = server
    const [now, silence] = [world.clock[id]!, world.silence[id]!]
    const free = now + silence
    const lastLeased = axis.findLast((tick) => engine.HoldsLease(server, tick))
    return (
      <div class={moment.step?.actor === id ? "lease-row changed" : "lease-row"} data-server={id}>
        <div class="lease-server" style={{ "--term": `var(--term-${currentTerm % 8})` }}>
          <b class={role === "leader" ? "lease-disc leader" : "lease-disc"}>{id}</b>
          <span>
            <b>{role === "preCandidate" ? "pre-candidate" : role}</b>term {currentTerm}, commit {commitIndex}
          </span>
        </div>
        <div class="lease-track" style={columns}>
          {axis.map((tick) => <i class={tick < now ? "past" : undefined} style={ticks(tick)} />)}
          <b class="lease-now" style={ticks(now)}>▼ now {now}</b>
          {lastLeased !== undefined && (
            <span
              class={lastLeased < now ? "lease-bar over" : "lease-bar held"}
              style={ticks(lastLeased - lease + 1, lastLeased + 1)}
            >
              {lastLeased < now ? "expired" : "lease"}
            </span>
          )}
          {role === "follower" && leaderContact && silence > 0 && (
            <span class="lease-bar promise" style={ticks(free - spec.electionTimeout, Math.min(free, length + 1))}>
              refuses to vote
            </span>
          )}
        </div>
        <Read server={server} world={world} />
      </div>
    )
  }
  return (
    <div class="lease-picture">
      <div class="lease-row lease-head muted">
        <span>Server</span>
        <div class="lease-track" style={columns}>{axis.map((tick) => <span>{tick === 1 && "tick "}{tick}</span>)}</div>
        <span>A read here</span>
      </div>
      {Object.values(world.servers).map(row)}
      <footer class="muted">
        Election timeout: <b>{spec.electionTimeout}</b> ticks. Maximum drift between two clocks: <b>{spec.drift}</b>.
        {" "}
        {spec.apart.length > 0 && (
          <>
            Partitioned: <b>{spec.apart.map((pair) => pair.join(" from ")).join(", ")}</b>.
          </>
        )}
      </footer>
    </div>
  )
}
