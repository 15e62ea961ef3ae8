import type { JSX } from "preact"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import { between, degrees } from "../cluster/geometry.ts"
import type { Point } from "../cluster/geometry.ts"
import { Person } from "../widgets/Person.tsx"
import type { Drawing } from "./Drawing.ts"
import { momentsSince } from "./momentsSince.ts"
import { Token } from "./Token.tsx"

const RADIUS = 44

const requestText = ({ op, value }: Operation): string => op === "get" ? "read" : `write ${String(value)}`

/** What the client says about its latest request. A reply is news only within its paragraph. */
const speechOf = (m: RaftMoment, latest: Operation | undefined, since: number): string | undefined => {
  if (m.down.size === m.ids.length) return "No answer!"
  if (latest === undefined) return undefined
  if (latest.return === null) return "Waiting…"
  if (latest.return <= since) return undefined
  return latest.op === "get" ? `It is ${String(latest.output ?? "empty")}.` : `${String(latest.value)} is saved.`
}

/** The client, with its latest request and the reply. Both come from the history of the run. */
export const StageClient = ({ coming, engine, layout: { client, places, r }, m, scene }: Drawing): JSX.Element => {
  const latest = engine.historyOf(m).at(-1)
  const asked = engine.historyOf(coming).at(-1)
  const leader = m.ids.find((other) => m.servers.get(other)!.role === "leader" && !m.down.has(other))
  const contacted = asked && momentsSince(coming, asked.call - 1)[0]!.event.server
  const id = (asked?.return === null ? contacted : leader ?? contacted) ?? m.ids[0]!
  const server = places.get(id)!
  const [near, far]: Array<Point> = [between(client, server, RADIUS + 14, 0), between(client, server, r + 14, 1)]
  const speech = speechOf(m, latest, scene.since)
  const isAnswered = latest !== undefined && (latest.return ?? 0) > scene.since
  const half = (speech?.length ?? 0) * 5 + 18
  return (
    <g class="stage-client" role="img" aria-label={`Client${speech === undefined ? "" : `: ${speech}`}`}>
      <path
        class="stage-link"
        data-state={m.down.has(id) ? "cut" : "up"}
        d={`M${near!.x} ${near!.y}L${far!.x} ${far!.y}`}
      />
      <g transform={`translate(${client.x} ${client.y})`}>
        <Person />
        <text class="stage-note" y={54}>client</text>
        {speech !== undefined && (
          <g key={speech} class="stage-speech" data-tone={isAnswered ? "good" : m.down.has(id) ? "bad" : "plain"}>
            <path d="M-8 -52L0 -40L8 -52Z" />
            <rect x={-half} y={-88} width={2 * half} height={38} rx={10} />
            <text y={-69}>{speech}</text>
          </g>
        )}
      </g>
      {asked !== undefined && asked.call > m.depth && (
        <Token
          key="request"
          kind="client"
          text={requestText(asked)}
          from={near!}
          at={far!}
          heading={degrees(client, server)}
        />
      )}
      {isAnswered && (
        <Token
          key={latest.call}
          kind="answer"
          text={latest.op === "get" ? String(latest.output ?? "empty") : "✓"}
          from={far!}
          at={near!}
          heading={degrees(server, client)}
        />
      )}
    </g>
  )
}
