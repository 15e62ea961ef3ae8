import type { JSX } from "preact"
import type { Server } from "../../../../src/raft/Server.ts"
import { entryLabel, termStyle } from "../cluster/labels.ts"
import { commitStatus } from "../cluster/commitStatus.ts"
import type { Drawing } from "./Drawing.ts"
import { valueStyle, valuesAt } from "./values.ts"

const CELL = 46
/** The most entries that fit next to a server. */
const DRAWN = 3

/** The end of a server's log. The no-ops appear together with the indexes. */
export const StageLog = ({ engine, layout, m, s, scene: { shown } }: Drawing & { s: Server }): JSX.Element => {
  const { lastIncludedIndex } = s.log
  const indexes = Array.from(
    { length: engine.lastIndex(s.log) - lastIncludedIndex },
    (_, n) => lastIncludedIndex + n + 1
  )
    .filter((k) => shown.has("indexes") || engine.entryAt(s.log, k).type === "command")
    .slice(-DRAWN)
  const [x, y] = layout.hasLogsBeside && s.id !== m.ids[0]
    ? [layout.r + 48, -18]
    : [14 - Math.max(2, indexes.length) * CELL / 2, layout.r + 24]
  return (
    <g class="stage-log" transform={`translate(${x} ${y})`}>
      <text class="stage-note" x={-19} y={18}>log</text>
      {indexes.map((k, n) => {
        const entry = engine.entryAt(s.log, k)
        return (
          <g key={`${k} ${entry.term}`} transform={`translate(${(n + 0.5) * CELL} 18)`}>
            <g
              class="stage-entry"
              data-commit={commitStatus(m, s, k, entry)}
              data-type={entry.type}
              style={shown.has("terms") ? termStyle(entry.term) : valueStyle(valuesAt(engine, s, k))}
            >
              <rect x={-21} y={-18} width={42} height={36} rx={6} />
              <text>{entryLabel(engine, entry).short}</text>
            </g>
            {shown.has("indexes") && <text class="stage-index" y={29}>{k}</text>}
          </g>
        )
      })}
    </g>
  )
}
