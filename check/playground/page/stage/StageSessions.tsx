import type { JSX } from "preact"
import type { Server } from "../../../../src/raft/Server.ts"
import type { Engine } from "../cluster/Engine.ts"
import { savedRepliesLabel } from "../cluster/labels.ts"
import type { Drawing } from "./Drawing.ts"

const WIDTH = 200

/** One session takes both lines of the box. Of several, each of the latest two takes one. */
const linesOf = (engine: Engine, s: Server): ReadonlyArray<string> => {
  const sessions = engine.tableEntries(engine.mapOf(s).sessions)
    .map(([id, { replies }]) => [`session ${id}`, savedRepliesLabel(engine.tableEntries(replies).slice(-1))] as const)
  if (sessions.length > 1) return sessions.slice(-2).map(([name, saved]) => saved === "" ? name : `${name}: ${saved}`)
  return sessions.flatMap(([name, saved]) => [name, saved === "" ? "no saved reply" : `saved: ${saved}`])
}

/** The sessions in a server's store, each with its latest saved reply. The box of s1 stands above it. */
export const StageSessions = ({ engine, layout: { places, r }, m, s }: Drawing & { s: Server }): JSX.Element => {
  const found = linesOf(engine, s)
  const lines = found.length === 0 ? ["no session"] : found
  const { x, y } = places.get(s.id)!
  return (
    <g
      key={lines.join()}
      class="stage-sessions"
      data-empty={found.length === 0}
      transform={`translate(${x} ${y + (s.id === m.ids[0] ? -r - 40 : r + 52)})`}
      role="img"
      aria-label={`${s.id}: ${lines.join(", ")}`}
    >
      <rect x={-WIDTH / 2} y={-30} width={WIDTH} height={60} rx={8} />
      {lines.map((line, n) => <text key={line} y={(n - (lines.length - 1) / 2) * 25}>{line}</text>)}
    </g>
  )
}
