/** The latest request of each client, and what has become of it. */
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Engine } from "../cluster/Engine.ts"
import { responseLabel } from "../cluster/labels.ts"
import { clientNameOf, hasSession } from "./clientNames.ts"
import { momentsSince } from "./momentsSince.ts"

export interface LatestRequest {
  readonly client: string
  /** The sequence number of a command in a session. */
  readonly seq?: number
  readonly isRetry?: boolean
  readonly text: string
  readonly server: ServerId
  /** The depth at which the client sent the request. */
  readonly sentAt: number
  readonly reply: { readonly text: string; readonly at: number } | undefined
  readonly isReplyLost?: boolean
}

/** The request that the step to `sent` has put into a log, unless it is a late copy for which nobody waits. */
const inSession = (engine: Engine, m: RaftMoment, sent: RaftMoment): LatestRequest | undefined => {
  const { client, ignored, server } = sent.event
  if (client === undefined || server === undefined || ignored !== undefined) return undefined
  const { log } = sent.internal.cluster.memory(server)
  const index = engine.lastIndex(log)
  const request = index > log.lastIncludedIndex ? engine.requestIn(engine.entryAt(log, index))?.request : undefined
  if (request === undefined) return undefined
  const waits = (at: RaftMoment): boolean => {
    const state = at.clients.get(client)
    return request.type === "open" ? state?.open !== true : engine.outstanding(state!).includes(request.seq)
  }
  if (!waits(sent) && !sent.event.replied.includes(client)) return undefined
  const later = momentsSince(m, sent.depth - 1)
  const replied = later.find((at) => !waits(at))
  const replyText = (at: RaftMoment): string => {
    const { heard, session } = at.clients.get(client)!
    if (request.type === "open") return `session ${session}`
    return heard?.status === "OK" ? responseLabel(heard.response) : "session expired"
  }
  const common = {
    client: `client ${client}`,
    server,
    sentAt: sent.depth,
    reply: replied && { text: replyText(replied), at: replied.depth },
    isReplyLost: later.some((at) =>
      at.line === `apply ${server} unheard` && at.servers.get(server)!.lastApplied === index
    )
  }
  if (request.type === "open") return { ...common, text: "open a session" }
  const { operation: o, seq } = request
  const text = [o.op, ..."key" in o ? [o.key] : [], ..."value" in o ? [o.value] : []].join(" ")
  return { ...common, seq, isRetry: waits(sent.parent!), text }
}

/** A `propose` or a `read`. */
const withoutSession = (engine: Engine, m: RaftMoment, o: Operation): LatestRequest => {
  const isRead = o.op === "get"
  const reply = isRead ? String(o.output ?? "empty") : "OK"
  return {
    client: clientNameOf(engine, m, o),
    text: !isRead ? `write ${String(o.value)}` : o.key === engine.registerKey ? "read" : `get ${o.key}`,
    server: momentsSince(m, o.call - 1)[0]!.event.server!,
    sentAt: o.call,
    reply: o.return === null ? undefined : { text: reply, at: o.return }
  }
}

/** One request for each client, oldest first. */
export const latestRequestsOf = (engine: Engine, m: RaftMoment): ReadonlyArray<LatestRequest> => {
  const all = [
    ...momentsSince(m, 0).flatMap((sent) => inSession(engine, m, sent) ?? []),
    ...engine.historyOf(m).filter((o) => !hasSession(engine, o)).map((o) => withoutSession(engine, m, o))
  ]
  return [...new Map(all.map((request) => [request.client, request])).values()].toSorted((a, b) => a.sentAt - b.sentAt)
}
