/** The clients in the upper corners of the stage, each with its latest request and a line to the server that got it. */
import type { JSX } from "preact"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { between, degrees } from "../cluster/geometry.ts"
import type { Point } from "../cluster/geometry.ts"
import { Person } from "../widgets/Person.tsx"
import type { Drawing } from "./Drawing.ts"
import { latestRequestsOf } from "./latestRequests.ts"
import type { LatestRequest } from "./latestRequests.ts"

/** The width of the box with the request. */
const WIDTH = 204

type Status = readonly [tone: "plain" | "good" | "bad", text: string]

const statusOf = (m: RaftMoment, { isReplyLost, reply, server }: LatestRequest): Status => {
  if (reply !== undefined) return ["good", `reply: ${reply.text}`]
  if (isReplyLost === true) return ["bad", "the reply is lost"]
  const canReply = !m.down.has(server) && m.servers.get(server)!.role === "leader"
  return canReply ? ["plain", `waits for ${server}…`] : ["bad", `no reply from ${server}`]
}

const Client = ({ at, layout, m, request, scene }: Drawing & { at: Point; request: LatestRequest }): JSX.Element => {
  const { client, isRetry, reply, seq, server, text } = request
  const [tone, status] = statusOf(m, request)
  const heading = seq === undefined ? "request" : `request #${seq}${isRetry === true ? " again" : ""}`
  const place = layout.places.get(server)!
  const isBelow = Math.abs(place.x - at.x) < layout.r
  const [near, far] = [between(at, place, isBelow ? 74 : 52, 0), between(at, place, layout.r + 10, 1)]
  const [tail, tip] = reply === undefined ? [near, far] : [far, near]
  return (
    <g
      class="stage-request"
      data-tone={tone}
      data-old={reply !== undefined && reply.at <= scene.since && m.depth > scene.since}
      role="img"
      aria-label={`${client}, ${heading}: ${text}, ${status}`}
    >
      <g class="stage-arrow">
        <path d={`M${near.x} ${near.y}L${far.x} ${far.y}`} />
        <polygon points="4,0 -14,-9 -14,9" transform={`translate(${tip.x} ${tip.y}) rotate(${degrees(tail, tip)})`} />
      </g>
      <g transform={`translate(${at.x} ${at.y})`}>
        <Person />
        <text class="stage-note" y={54}>{client}</text>
        <g key={request.sentAt} class="stage-request-box">
          <path d="M-9 -50L0 -38L9 -50Z" />
          <rect x={-WIDTH / 2} y={-140} width={WIDTH} height={90} rx={10} />
          <text y={-121}>{heading}</text>
          <text y={-96} font-weight={700}>{text}</text>
          <text y={-69} class="stage-request-status">{status}</text>
        </g>
      </g>
    </g>
  )
}

/** Of more clients than corners, the stage has those with the latest requests. */
export const StageRequests = (drawing: Drawing): JSX.Element => {
  const { engine, layout: { corners }, m } = drawing
  const requests = latestRequestsOf(engine, m).slice(-corners.length)
    .toSorted((a, b) => a.client.localeCompare(b.client))
  const cornerOf = ({ client }: LatestRequest, n: number): Point => corners[client === "writer" ? 1 : n]!
  return (
    <g>
      {requests.map((request, n) => (
        <Client key={request.client} {...drawing} at={cornerOf(request, n)} request={request} />
      ))}
    </g>
  )
}
