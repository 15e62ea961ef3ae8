/** The logs as in the paper's figures, with snapshots, commit indexes and the leader's view of each follower. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import type { Index, Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { inspectServer } from "../session/inspected.ts"
import { select, useSession } from "../session/session.ts"
import { commitStatus, commitTexts } from "./commitStatus.ts"
import type { Engine } from "./Engine.ts"
import { configurationLabel, entryLabel, termStyle } from "./labels.ts"
import { leaderOf } from "./serverMark.ts"
import { useSize } from "./useSize.ts"

/** In pixels: the narrowest cell, the narrowest with room for a word, and all that a row has beside its cells. */
const CELL = 24
const WIDE_CELL = 34
const MARGINS = 122

interface RowProps {
  readonly engine: Engine
  readonly m: RaftMoment
  readonly s: Server
  readonly leader: Server | undefined
  readonly indexes: ReadonlyArray<Index>
}

const Cell = ({ engine, k, m, s }: Omit<RowProps, "leader" | "indexes"> & { k: Index }): JSX.Element => {
  if (k > engine.lastIndex(s.log)) return <div class="cluster-slot" />
  const entry = engine.entryAt(s.log, k)
  const { long, short } = entryLabel(engine, entry)
  const status = commitStatus(m, s, k, entry)
  const old = m.parent?.servers.get(s.id)!.log ?? s.log
  const isNew = k > engine.lastIndex(old) || (k > old.lastIncludedIndex && engine.termAt(old, k) !== entry.term)
  return (
    <div
      class="cluster-entry"
      style={termStyle(entry.term)}
      data-committed={status === "known"}
      data-commit={status}
      data-new={isNew}
      data-type={entry.type}
      title={`Entry ${k}, term ${entry.term}: ${long}. It is ${commitTexts[status]}.`}
    >
      <b>{entry.term}</b>
      <small>{short}</small>
    </div>
  )
}

const Chunks = ({ count }: { count: number }): JSX.Element => (
  <div class="cluster-snapshot" style={termStyle(0)} title="The part of a snapshot that has arrived">
    <b>{count}</b>
    <small>{count === 1 ? "chunk" : "chunks"}</small>
  </div>
)

const Row = ({ engine, indexes, leader, m, s }: RowProps): JSX.Element => {
  const { lastIncludedIndex, lastIncludedTerm } = s.log
  const isDown = m.down.has(s.id)
  const compacted = indexes.filter((k) => k <= lastIncludedIndex).length
  const isFollowed = leader !== undefined && leader.id !== s.id && leader.members.includes(s.id)
  const [match, next] = isFollowed ? [leader.matchIndex[s.id], leader.nextIndex[s.id]] : []
  const last = engine.lastIndex(s.log)
  const chunks = isDown ? 0 : Math.ceil(s.partial.data.length / m.settings.chunkSize)
  return (
    <tr data-down={isDown} data-acted={m.event.server === s.id} onClick={() => select(s.id)}>
      <th scope="row" title={isFollowed ? `matchIndex ${match} and nextIndex ${next} at ${leader.id}` : undefined}>
        <button type="button" aria-label={`Inspect ${s.id}`} onClick={() => inspectServer(s.id)}>{s.id}</button>
        {isDown ? <small title="crashed">✕</small> : s.role === "leader" && <small title="leader">★</small>}
      </th>
      {compacted > 0 && (
        <td colSpan={compacted}>
          <div
            class="cluster-snapshot"
            style={termStyle(lastIncludedTerm)}
            title={`A snapshot replaces the entries up to ${lastIncludedIndex}, which has term ${lastIncludedTerm}.`}
          >
            <b>{compacted > 1 ? "snapshot" : "snap"}</b>
            <small>{compacted > 2 ? `to ${lastIncludedIndex}, term` : "term"} {lastIncludedTerm}</small>
          </div>
          <span class="cluster-marks">
            {match !== undefined && match >= indexes[0]! && match <= lastIncludedIndex && `● ${match} `}
            {next !== undefined && next >= indexes[0]! && next <= lastIncludedIndex && `▲ ${next}`}
          </span>
        </td>
      )}
      {indexes.slice(compacted).map((k, n) => (
        <td key={k}>
          {n === 0 && last < k && last > 0 && compacted === 0 && k === indexes[0]
            ? (
              <div class="cluster-slot" title={`The log ends at ${last}.`}>
                <small>‹ {last}</small>
              </div>
            )
            : chunks > 0 && k === Math.max(last + 1, indexes[0]!)
            ? <Chunks count={chunks} />
            : <Cell {...{ engine, k, m, s }} />}
          <span class="cluster-marks">
            {k === match && <span title={`matchIndex[${s.id}] = ${k}`}>●</span>}
            {k === next && <span title={`nextIndex[${s.id}] = ${k}`}>▲</span>}
          </span>
        </td>
      ))}
      <td class="cluster-field">{s.votedFor ?? "–"}</td>
      <td class="cluster-field" title={isDown ? "lost in the crash" : `lastApplied = ${s.lastApplied}`}>
        {isDown ? "–" : s.commitIndex}
        {m.applyAlone && !isDown && <span class="muted">/{s.lastApplied}</span>}
      </td>
    </tr>
  )
}

/** The last index of the log that the step has changed. */
const changedEnd = (engine: Engine, m: RaftMoment): Index | undefined => {
  const { step } = m.event
  if (step === undefined) return undefined
  const [before, after] = [step.before.log, step.after.log]
  const end = engine.lastIndex(after)
  return end === engine.lastIndex(before) && engine.termAt(before, end) === engine.termAt(after, end) ? undefined : end
}

export const Logs = ({ m }: { m: RaftMoment }): JSX.Element => {
  const { engine, playing, selected } = useSession()
  const [panel, width] = useSize()
  // The window follows the end of the longest log, or the step's change, unless the user has paged back.
  const [pinned, pin] = useState<Index | undefined>(undefined)
  const servers = [...m.servers.values()]
  const leader = leaderOf(m, selected)
  const end = Math.max(...servers.map((s) => engine.lastIndex(s.log))) + 1
  const cells = (each: number): number => Math.max(3, Math.floor((width - MARGINS) / each))
  const columns = Math.min(cells(CELL), Math.max(end, Math.min(7, cells(WIDE_CELL))))
  const latest = Math.max(1, end - columns + 1)
  const changed = playing ? end : changedEnd(engine, m) ?? end
  const first = Math.min(pinned ?? (changed < latest ? Math.max(1, changed - columns + 2) : latest), latest)
  const indexes = Array.from({ length: columns }, (_, n) => first + n)
  const page = (by: number): void =>
    pin(first + by >= latest && changed >= latest ? undefined : Math.max(1, first + by))
  const viewer = m.servers.get(selected) ?? servers[0]!
  const configuration = engine.InForce(viewer)
  const isPlain = configuration.voters.length === 1 && configuration.voters[0]!.length === m.ids.length
  const members = viewer.members.length === 0 ? "none yet" : configurationLabel(configuration)
  const isNarrow = columns > cells(WIDE_CELL)
  const isAtEnd = first === latest
  const marks = width < 380 ? "● match ▲ next" : "● matchIndex ▲ nextIndex"
  return (
    <section class="panel cluster-logs" ref={panel} data-dense={m.ids.length > 5} data-narrow={isNarrow}>
      <header>
        <h2>Logs</h2>
        {isPlain
          ? <p class="muted">{width < 380 ? "number: term" : "number and colour: the entry’s term"}</p>
          : (
            <p title={members}>
              <span class="muted">{viewer.id}’s configuration:</span> {members}
            </p>
          )}
        {latest > 1 && (
          <>
            <button aria-label="Earlier entries" disabled={first === 1} onClick={() => page(2 - columns)}>‹</button>
            <button aria-label="Later entries" disabled={isAtEnd} onClick={() => page(columns - 2)}>›</button>
          </>
        )}
      </header>
      <table style={`--rows: ${m.ids.length}`}>
        <thead>
          <tr>
            <th class="cluster-name" scope="col">index</th>
            {indexes.map((k) => <th key={k} scope="col">{k}</th>)}
            <th class="cluster-voted" scope="col" title="votedFor">vote</th>
            <th class="cluster-field" scope="col" title={m.applyAlone ? "commitIndex/lastApplied" : "commitIndex"}>
              commit
            </th>
          </tr>
        </thead>
        <tbody>{servers.map((s) => <Row key={s.id} {...{ engine, indexes, leader, m, s }} />)}</tbody>
      </table>
      <footer class="muted" data-tall={width < 435}>
        {Object.entries(commitTexts).map(([status, text]) => (
          <span key={status}>
            <i data-commit={status} /> {text}
          </span>
        ))}
        {leader !== undefined && <span class="cluster-view">{leader.id}’s {marks}</span>}
      </footer>
    </section>
  )
}
