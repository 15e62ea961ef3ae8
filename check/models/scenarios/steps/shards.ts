/** The steps of the shard migration models, as scenario lines and as sentences. */
import * as Table from "../../../../src/kv/Table.ts"
import { Serve } from "../../../../src/shards/Group.ts"
import { canonical } from "../../../tools/explorer/Intern.ts"
import { replyText, requestText } from "../../kv/Notation.ts"
import type { Mail, ShardedWorld } from "../../shards/ShardedKV.ts"
import type { Delivery, Transition, Wording } from "./Wording.ts"

type Step = Transition<ShardedWorld>

const actor = (of: string): string => /^\d+$/.test(of) ? `g${of}` : of

/** The groups to which a message may be delivered: a client may ask any group, and any group may hear of an arrival. */
const deliveriesOf = (world: ShardedWorld, m: Mail): ReadonlyArray<Delivery<ShardedWorld>> => {
  const to = (action: string, of: string | number, verb: string, what: string): Delivery<ShardedWorld> => ({
    label: `${action}Action_${of}`,
    line: `${verb} ${actor(`${of}`)} shard ${m.shard} ${what}`,
    alone: { ...world, messages: [m] }
  })
  switch (m.type) {
    case "Request": {
      const action = m.request.type === "open" ? "Begin" : "Serve"
      return world.groups.map((_, n) => to(action, n + 1, "serve", `${m.source} ${requestText(m.request)}`))
    }
    case "Reply":
      return [to("Hear", m.dest, "reply", replyText(m.reply))]
    case "Offer": {
      const chunk = `config ${m.num} chunk ${m.offset + 1}${m.copy > 1 ? ` term ${m.copy}` : ""}`
      return [to("Install", m.dest, "install", m.done ? `${chunk} last` : chunk)]
    }
    case "Arrived":
      return world.groups.flatMap(({ leaving }, n) =>
        leaving.length === 0 ? [] : [to("Forget", n + 1, "forget", `config ${m.num}`)]
      )
    case "ChunkReply":
    case "Seen":
      return []
  }
}

const sentIn = ({ after, before }: Step): ReadonlyArray<Mail> =>
  after.messages.filter((m) => !before.messages.includes(m))

const requestIn = (step: Step): Extract<Mail, { type: "Request" }> | undefined =>
  sentIn(step).find((m) => m.type === "Request")

/** `append k1 x`, without session and sequence number. */
const operationIn = ({ request }: Extract<Mail, { type: "Request" }>): string =>
  request.type === "open" ? "a request for a session" : requestText(request).replace(/^\S+ (from \d+ )?/, "")

/** `request 2 (append k1 x)`. */
export const requestName = (m: Extract<Mail, { type: "Request" }>): string =>
  m.request.type === "open" ? operationIn(m) : `request ${m.request.seq} (${operationIn(m)})`

/** `reply to request 2 (OK)`. */
export const replyName = ({ reply }: Extract<Mail, { type: "Reply" }>): string => {
  if (reply.status === "OPENED") return `reply with session ${reply.session}`
  const result = reply.status === "OK" && reply.response !== null ? JSON.stringify(reply.response) : reply.status
  return `reply to request ${reply.seq} (${result})`
}

const delivered = (step: Step, m: Mail): string => {
  const [who, i] = [actor(step.of), Number(step.of)]
  if (m.type === "Reply") return `${who} ${step.before === step.after ? "ignores" : "receives"} the ${replyName(m)}`
  const [was, is] = [step.before.groups[i - 1]!, step.after.groups[i - 1]!]
  const [had, has] = [Table.get(was.shards, m.shard), Table.get(is.shards, m.shard)]
  if (m.type === "Arrived") {
    const what = `the acknowledgement for shard ${m.shard} in configuration ${m.num}`
    const deleted = was.leaving.filter((l) => !is.leaving.some(({ num, shard }) => l.num === num && l.shard === shard))
      .map(({ num, shard }) => `, and deletes its frozen copy of shard ${shard} for configuration ${num}`)
    return `${who} ${deleted.length > 0 ? "receives" : "ignores"} ${what}${deleted.join("")}`
  }
  if (m.type === "Request") {
    const what = `${requestName(m)} of ${m.source}`
    const { request, shard } = m
    const [reply] = Serve(was, i, { shard, request, time: has?.kv.time ?? 0 }).says
    const status = reply?.status
    if (status !== "OK" && status !== "OPENED")
      return `${who} refuses ${what}${status === undefined ? "" : `: ${status}`}`
    // Changed rules may apply a command again although its reply is stored.
    const isRetry = reply?.status === "OK" && had !== undefined && has !== undefined
      && Table.get(Table.get(had.kv.sessions, reply.session)?.replies ?? Table.empty, reply.seq) === reply.response
      && canonical(had.kv.data) === canonical(has.kv.data)
    if (isRetry) return `${who} recognizes a retry of ${what}, and repeats the stored reply`
    return step.before === step.after ? `${who} receives ${what}, and changes nothing` : `${who} applies ${what}`
  }
  if (m.type === "Seen") return `${who} replies to a read`
  if (m.type === "ChunkReply") return `${who} replies to a chunk`
  const chunk = `chunk ${m.offset + 1} of shard ${m.shard}`
  if (had === undefined && has !== undefined) return `${who} installs ${chunk}, the last, and serves the shard`
  if (had !== has) return `${who} installs ${chunk} over the shard that it serves`
  if (step.before !== step.after && was.arriving === is.arriving)
    return `${who} does not store ${chunk}, but acknowledges the shard`
  return was.arriving === is.arriving ? `${who} ignores ${chunk}` : `${who} stores ${chunk}`
}

const reconfigured = ({ after, before, of }: Step): string => {
  const [was, is] = [before.groups[Number(of) - 1]!, after.groups[Number(of) - 1]!]
  const frozen = is.leaving.slice(was.leaving.length)
    .map(({ dest, shard }) => `, freezes shard ${shard} and sends it to g${dest}`)
  return `${actor(of)} applies configuration ${is.config.num}${frozen.join("")}`
}

export const shardsWording: Wording<ShardedWorld> = {
  actor,
  deliveries: (world) => world.messages.flatMap((m) => deliveriesOf(world, m)),
  line: (step) => {
    const m = requestIn(step)
    if (step.action === "Lead") return `elect ${actor(step.of)}`
    if (step.action === "Recreate") return `recreate ${actor(step.of)}`
    if (m === undefined) return undefined
    return step.action === "Open" ? `open ${step.of} shard ${m.shard}` : `call ${step.of} ${operationIn(m)}`
  },
  sentence: (step, alone) => {
    if (alone !== undefined) return delivered(step, alone.messages[0]!)
    if (step.action === "Reconfigure") return reconfigured(step)
    if (step.action === "Lead") return `${actor(step.of)} elects a new leader, which restarts any migration`
    if (step.action === "Recreate") return `${actor(step.of)} starts again empty, as a new log with the same number`
    if (step.action === "Skip")
      return `${actor(step.of)} skips the configurations that belong to an earlier log with its number`
    if (step.action === "Read") return `${actor(step.of)} serves reads that bypass the log`
    if (step.action === "Inquire") return `${actor(step.of)} replies to the chunks that were sent to it`
    if (step.action === "Copy") return `${actor(step.of)} copies a shard ahead of its migration, and still serves it`
    const m = requestIn(step)
    return m === undefined ? `${step.of} sends a request` : `${step.of} sends ${requestName(m)} for shard ${m.shard}`
  }
}
