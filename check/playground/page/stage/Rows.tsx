/** The state of each server as one row, so that equal indexes stand in one column. */
import type { JSX } from "preact"
import type { Index, Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { commitStatus, commitTexts } from "../cluster/commitStatus.ts"
import type { Engine } from "../cluster/Engine.ts"
import { entryLabel, storeLabel, termStyle } from "../cluster/labels.ts"
import { leaderOf } from "../cluster/serverMark.ts"
import type { Shown } from "../lessons/shown.ts"
import { endOf, useSession } from "../session/session.ts"
import { valuesAt } from "./values.ts"

/** The number of indexes in view. Of longer logs, the rows have the end. */
const columns = { least: 3, most: 8 }

type Field = readonly [name: string, valueAt: (s: Server) => string | number]

const diskFields: ReadonlyArray<Field> = [["term", (s) => s.currentTerm], ["vote", (s) => s.votedFor ?? "–"]]

/** The fields that a crash erases, as far as the lesson shows them. */
const memoryFields = (engine: Engine, shown: Shown): ReadonlyArray<Field> => {
  const all: ReadonlyArray<Field | false> = [
    shown.has("commit") && ["commit\u200bIndex", (s) => s.commitIndex],
    shown.has("applied") && ["last\u200bApplied", (s) => s.lastApplied],
    shown.has("store") && ["store", (s) => storeLabel(engine, s)]
  ]
  return all.filter((field) => field !== false)
}

const Entry = ({ k, m, s, shown }: { m: RaftMoment; s: Server; k: Index; shown: Shown }): JSX.Element | null => {
  const { engine } = useSession()
  const last = engine.lastIndex(s.log)
  if (k > last) {
    const chunks = k > last + 1 || m.down.has(s.id) ? 0 : Math.ceil(s.partial.data.length / m.settings.chunkSize)
    return chunks === 0 ? null : (
      <div class="rows-snapshot" style={termStyle(0)}>
        <b>{chunks}</b> <small>{chunks === 1 ? "chunk" : "chunks"}</small>
      </div>
    )
  }
  const entry = engine.entryAt(s.log, k)
  const { long, short } = entryLabel(engine, entry)
  const status = commitStatus(m, s, k, entry)
  const request = shown.has("sessions") ? engine.requestIn(entry)?.request : undefined
  return (
    <div
      key={entry.term}
      class="rows-entry"
      style={termStyle(entry.term)}
      data-commit={status}
      title={`${long}: ${commitTexts[status]}`}
    >
      {entry.type === "noop" ? <span>{short}</span> : <b>{short}</b>}{" "}
      <small>{request?.type === "command" ? `#${request.seq}` : `term ${entry.term}`}</small>
    </div>
  )
}

const Snapshot = ({ s }: { s: Server }): JSX.Element => {
  const { lastIncludedIndex, lastIncludedTerm } = s.log
  return (
    <div class="rows-snapshot" style={termStyle(lastIncludedTerm)}>
      <b>snapshot: {valuesAt(useSession().engine, s, lastIncludedIndex).join(" ") || "empty"}</b>{" "}
      <small>to index {lastIncludedIndex}, term {lastIncludedTerm}</small>
    </div>
  )
}

export const Rows = ({ m, shown }: { readonly m: RaftMoment; readonly shown: Shown }): JSX.Element => {
  const { engine, node, selected } = useSession()
  const longest = (at: RaftMoment): Index => Math.max(...at.servers.values().map((s) => engine.lastIndex(s.log)))
  // The rows have room for the rest of the run, so that the columns stay in place.
  const count = Math.min(columns.most, Math.max(columns.least, longest(m), longest(endOf(node).moment as RaftMoment)))
  const indexes = Array.from({ length: count }, (_, n) => Math.max(0, longest(m) - count) + n + 1)
  const disk = shown.has("disk") ? diskFields : []
  const memory = memoryFields(engine, shown)
  const leader = leaderOf(m, selected)
  const pointer = (["nextIndex", "matchIndex"] as const).find((name) => shown.has(name))
  const row = (s: Server): JSX.Element => {
    const compacted = indexes.filter((k) => k <= s.log.lastIncludedIndex).length
    const pointed = pointer === undefined || leader === s ? undefined : leader?.[pointer][s.id]
    return (
      <tr key={s.id} data-down={m.down.has(s.id)} data-leads={s.role === "leader" && !m.down.has(s.id)}>
        <th scope="row">
          <span>{s.id}</span>
        </th>
        {disk.map(([name, valueAt]) => <td key={name}>{valueAt(s)}</td>)}
        {compacted > 0 && (
          <td colSpan={compacted}>
            <Snapshot s={s} />
          </td>
        )}
        {indexes.slice(compacted).map((k) => (
          <td key={k}>
            <Entry {...{ k, m, s, shown }} />
            {k === pointed && <i>▲ {pointer}</i>}
          </td>
        ))}
        {memory.map(([name, valueAt]) => <td key={name}>{m.down.has(s.id) ? "–" : valueAt(s)}</td>)}
      </tr>
    )
  }
  return (
    <table class="rows" data-disk={shown.has("disk")} data-pointer={pointer} data-many={m.ids.length > 3}>
      <colgroup class="rows-names" />
      <colgroup class="rows-disk" span={disk.length + count} />
      {memory.length > 0 && <colgroup class="rows-memory" span={memory.length} />}
      <thead>
        {shown.has("disk") && (
          <tr class="rows-places">
            <td />
            <th colSpan={disk.length + count}>Disk: survives a crash</th>
            {memory.length > 0 && <th colSpan={memory.length}>Memory</th>}
          </tr>
        )}
        <tr>
          <td />
          {[...disk.map(([name]) => name), `index ${indexes[0]}`, ...indexes.slice(1), ...memory.map(([name]) => name)]
            .map((name) => <th key={name} scope="col">{name}</th>)}
        </tr>
      </thead>
      <tbody>{[...m.servers.values()].map(row)}</tbody>
    </table>
  )
}
