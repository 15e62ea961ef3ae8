/** Clients of the key-value store: their sessions, their requests, and their history with its verdict. */
import type { JSX } from "preact"
import { useMemo, useState } from "preact/hooks"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import { useSession } from "../session/session.ts"
import { CommandButton } from "./CommandButton.tsx"
import type { Engine } from "./Engine.ts"
import { freshValue } from "./freshValue.ts"
import { storeLabel } from "./labels.ts"
import { judge, verdictLabels } from "./verdict.ts"

/** The most operations listed; the verdict is about all of them. */
const LISTED = 30

/** The buttons act on the key of the run's first operation in a session, or else on `k`. */
const keyOf = (engine: Engine, m: RaftMoment): string => {
  const key = engine.historyOf(m).find(({ client }) => client < engine.firstAnonymousProcess)?.key
  return key !== undefined && /^\w+$/.test(key) ? key : "k"
}

/** The bar's Write and Read have no key and no session. A session has ten processes in the history. */
const callText = (engine: Engine, { client, key, op, value }: Operation): string => {
  const words = key !== engine.registerKey ? [op, key] : [op === "get" ? "read" : "write"]
  const who = client < engine.firstAnonymousProcess ? [`c${Math.floor(client / 10)}`] : []
  return [...who, ...words, ...value === null ? [] : [value].flat().map(String)].join(" ")
}

const resultText = (o: Operation): string =>
  o.return === null ? "no reply" : o.output !== null ? `→ ${String(o.output)}` : o.op === "get" ? "→ nothing" : "ok"

const History = ({ m }: { m: RaftMoment }): JSX.Element => {
  const { engine } = useSession()
  const history = useMemo(() => engine.historyOf(m), [m])
  const { core, verdict } = useMemo(() => judge(history), [JSON.stringify(history)])
  if (history.length === 0) return <p class="cluster-empty">The clients’ operations and replies appear here.</p>
  const rows = [...history.entries()].sort(([, a], [, b]) => b.call - a.call)
    .filter(([row], n) => n < LISTED || core.includes(row))
  // Only the order of calls and returns matters, so they are spaced evenly.
  const times = [...new Set(rows.flatMap(([, o]) => [o.call, o.return ?? Infinity]))].sort((a, b) => a - b)
  const percent = (time: number): number => time === Infinity ? 100 : 100 * times.indexOf(time) / times.length
  return (
    <>
      <h3>
        History <span class="cluster-verdict" data-verdict={verdict} role="status">{verdictLabels[verdict]}</span>
      </h3>
      <div class="cluster-history" tabindex={0} aria-label="History, newest first">
        {core.length > 0 && <p>A single copy of the data could not have given the replies marked ✕.</p>}
        {rows.map(([row, o]) => (
          <div key={row} data-core={core.includes(row)} data-open={o.return === null}>
            <span title={`${callText(engine, o)} ${resultText(o)}`}>
              {core.includes(row) && "✕ "}
              {callText(engine, o)} <b>{resultText(o)}</b>
            </span>
            <span title="From the request to the reply">
              <i style={`left: ${percent(o.call)}%; right: ${100 - percent(o.return ?? Infinity)}%`} />
            </span>
          </div>
        ))}
      </div>
    </>
  )
}

/** The clients' panel without its controls. */
export const ClientHistory = ({ m }: { m: RaftMoment }): JSX.Element => (
  <section class="panel cluster-clients">
    <h2>Clients</h2>
    <History m={m} />
  </section>
)

const Requests = ({ at, client, m }: { m: RaftMoment; client: number; at: ServerId }): JSX.Element => {
  const { engine } = useSession()
  const state = m.clients.get(client)
  const ask = (name: string, request: string, about: string): JSX.Element => (
    <CommandButton command={`client ${client} ${request} at ${at}`} about={`${about}, at ${at}`}>{name}</CommandButton>
  )
  if (state?.open !== true) {
    return (
      <>
        <p class="muted">{state?.heard?.status === "SESSION_EXPIRED" ? "The session has expired." : "No session."}</p>
        <div>{ask(`Open a session at ${at}`, "open", "Open a session")}</div>
      </>
    )
  }
  const [key, value] = [keyOf(engine, m), freshValue(m)]
  const waiting = engine.outstanding(state)
  return (
    <>
      <p class="muted">Session {state.session}{waiting.length > 0 && `, waits for request ${waiting.join(", ")}`}</p>
      <div>
        {ask("Put", `put ${key} "${value}"`, `Set the key ${key} to ${value}`)}
        {ask("Append", `append ${key} "${value}"`, `Append ${value} to the key ${key}`)}
        {ask("Get", `get ${key}`, `Read the key ${key} through the log`)}
        {waiting.length > 0
          ? ask("Retry", "again 1", `Send request ${waiting[0]} again`)
          : ask("Repeat", "echo 1", "A late copy of the last request arrives")}
      </div>
    </>
  )
}

export const Clients = ({ hasHistory = true, m }: { m: RaftMoment; hasHistory?: boolean }): JSX.Element => {
  const { engine, selected } = useSession()
  const [client, setClient] = useState(1)
  const s = m.servers.get(selected) ?? m.servers.get(m.ids[0]!)!
  const key = keyOf(engine, m)
  const numbers = [...new Set([1, 2, 3, ...m.clients.keys()])].sort((a, b) => a - b)
  const store = m.down.has(s.id) ? "crashed" : m.clients.size === 0 ? "empty" : storeLabel(engine, s)
  const waits = m.reads.some(({ answeredAt, leader, term }) =>
    answeredAt === undefined && !m.down.has(leader) && m.servers.get(leader)!.role === "leader"
    && m.servers.get(leader)!.currentTerm === term
  )
  return (
    <section class="panel cluster-clients">
      <header>
        <h2>Clients</h2>
        {numbers.map((n) => (
          <button
            key={n}
            type="button"
            title={`Client ${n}`}
            aria-pressed={n === client}
            onClick={() => setClient(n)}
          >
            c{n}
          </button>
        ))}
      </header>
      <Requests m={m} client={client} at={s.id} />
      {m.clients.size > 0 && (
        <div>
          <p title={store}>
            <span class="muted">{s.id}’s store:</span> {store}
          </p>
          <CommandButton
            command={`read ${s.id} ${key}`}
            about={`Read the key ${key} at ${s.id} without the log (ReadIndex)`}
          >
            Read {key}
          </CommandButton>
          {m.applyAlone && (
            <CommandButton command={`apply ${s.id} unheard`} about={`${s.id} applies an entry, and its reply is lost`}>
              Lose reply
            </CommandButton>
          )}
        </div>
      )}
      {waits && <p class="muted">A read awaits a heartbeat round.</p>}
      {hasHistory && <History m={m} />}
    </section>
  )
}
