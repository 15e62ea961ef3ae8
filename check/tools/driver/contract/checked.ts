/** An adapter that also checks each step of a starter's Raft, and adds the first broken rule of a run to its reply. */
import type { Adapter } from "../adapter/Adapter.ts"
import { parseOutcome } from "../adapter/parseReply.ts"
import type { Reply, Request, Step } from "../adapter/protocol.ts"
import { committer, owner } from "./blame.ts"
import { breachOf } from "./breach.ts"
import type { Context, Timing } from "./Context.ts"
import { type Fault, fault } from "./Fault.ts"
import { fingerprintOf, hasView, itemCountOf, viewOf } from "./members.ts"
import { isKnown, isPreVote } from "./messages.ts"
import { type Scope, ServerJudge } from "./ServerJudge.ts"
import { shortRequestFault } from "./shortRequest.ts"
import type { Tracer } from "./Tracer.ts"
import { lastIndexOf, type Message, type Sending, type Turn, type View } from "./Turn.ts"

const blank: View = { role: "follower", term: 0, vote: null, snapshot: [0, 0], log: [], commit: 0, sum: 0 }

/** An empty handler makes a stage incomplete, since it misses a goal. No goal needs these steps. */
const isBeyondGoals = ({ input, op }: Turn): boolean =>
  op === "start" || input?.type === "Rejected" || input?.type === "InstallSnapshot"

interface Server {
  readonly context: Context
  readonly judge: ServerJudge
  view: View
}

export interface Subject {
  /** The student's adapter, whose `ask` is synchronous. */
  readonly adapter: Adapter
  readonly tracer: Tracer
  readonly timing: Timing | undefined
  /** Whether the handlers of the second stage must work. */
  readonly replicates: boolean
}

/** Whether a candidate or a leader must ignore this reply. */
const isVoid = (message: Message | undefined, { role, term }: View): boolean =>
  message?.type === "Vote"
    ? role === "candidate" && (message.term < term || !message.granted)
    : message?.type === "Appended" && role === "leader" && message.term < term

/** A breach may leave a state that the protocol cannot express. */
const expressible = (reply: Reply, servers: number): Reply => {
  try {
    parseOutcome(reply, servers)
    return reply
  } catch (error) {
    return { error: (error as Error).message }
  }
}

/** A method that throws because it is asked to commit beyond the log only obeys its caller. */
const overreachFault = ({ after, thrower }: Turn, committers: ReadonlySet<string>): Fault | undefined => {
  const index = thrower?.args[0]
  const isCommitting = thrower !== undefined && committers.has(thrower.name)
  if (!isCommitting || !thrower.parent || typeof index !== "number" || index <= lastIndexOf(after)) return undefined
  const action = `commits up to index ${index}, but its log ends at index ${lastIndexOf(after)}`
  return fault(after.role === "leader" ? "Fig2.L4" : "Fig2.AE5", thrower.parent, action, "replication")
}

class CheckedRun {
  readonly #subject: Subject
  readonly #ids: ReadonlyArray<number>
  readonly #scope: Scope
  readonly #servers = new Map<number, Server>()
  readonly #sendings = new Map<number, Sending>()
  readonly #sums = new Map([[0, 0]])
  /** The methods that have changed a commit index in this run. */
  readonly #committers = new Set<string>()
  #at = -1
  #hasEnded = false
  #hasBreach = false
  #isTested = false

  constructor(subject: Subject, servers: number) {
    this.#subject = subject
    this.#ids = Array.from({ length: servers }, (_, n) => n + 1)
    this.#scope = { replication: subject.replicates, timers: true }
  }

  step(step: Step): Reply {
    const { adapter, tracer } = this.#subject
    const at = ++this.#at
    if (this.#hasBreach) return expressible(adapter.ask(step) as Reply, this.#ids.length)
    if (this.#hasEnded || step.op === "lose" || step.op === "cut") return adapter.ask(step) as Reply
    const { op, server: id } = step
    const server = this.#servers.get(id)
    const origin = op === "deliver" ? this.#sendings.get(step.id) : undefined
    const before = server?.view ?? blank
    const print = isVoid(origin?.message, before) ? fingerprintOf(server!.context.instance) : undefined
    const items = op === "propose" && server ? itemCountOf(server.context.instance) : undefined
    const watched = op === "start" ? undefined : server?.context.instance
    const [reply, trace] = tracer.during(at, watched, () => adapter.ask(step) as Reply)
    const instance = tracer.instances.get(id)
    const { thrower } = trace
    if (reply.error && (thrower === undefined || op === "start"))
      return this.#failure(reply, thrower && owner(thrower).name)
    if (instance === undefined || op === "start" && !hasView(instance) || trace.calls.length === 0) {
      return this.#giveUp(reply, "the adapter does not use the starter's public members of `Raft`")
    }
    const turn: Turn = {
      calls: trace.calls,
      changers: trace.changers,
      sent: trace.sent,
      applied: trace.applied,
      acked: trace.acked,
      drawer: trace.drawer,
      unseeded: trace.unseeded,
      thrower,
      at,
      id,
      op,
      ms: op === "tick" ? step.ms : 0,
      proposed: op === "propose" ? step.value : undefined,
      input: origin?.message,
      origin,
      before,
      after: viewOf(instance, before),
      isMisled: print !== undefined && print !== fingerprintOf(instance),
      remembers: items !== undefined && itemCountOf(instance) > items
    }
    if (trace.changers.commit) this.#committers.add(trace.changers.commit.name)
    if (reply.error) {
      const found = overreachFault(turn, this.#committers)
      return found ? this.#breach(reply, found, turn) : this.#failure(reply, owner(thrower!).name)
    }
    return this.#judge(turn, reply)
  }

  #judge(turn: Turn, reply: Reply): Reply {
    const { after, id, input, op, sent } = turn
    if (sent.length !== (reply.sent?.length ?? 0)) return this.#giveUp(reply, "the adapter changes the messages")
    let hasPreVote = input !== undefined && isPreVote(input)
    for (const [n, sending] of sent.entries()) {
      const { message, to } = sending
      if (isPreVote(message)) hasPreVote = true
      else if (!isKnown(message) || to === id || !this.#ids.includes(to)) {
        return this.#giveUp(reply, "a server sends a message that the starter does not have")
      }
      this.#sendings.set(reply.sent![n]!.id, { message, to, call: sending.call, turn })
    }
    const old = this.#servers.get(id)
    if (op === "start") {
      const instance = this.#subject.tracer.instances.get(id)!
      const context = { instance, peers: this.#ids.filter((other) => other !== id), sums: this.#sums }
      this.#servers.set(id, { context, judge: new ServerJudge(context, this.#subject.timing), view: after })
    }
    const server = this.#servers.get(id)!
    const { judge } = server
    server.view = after
    if (hasPreVote) this.#scope.timers = false
    const found = op === "start"
      ? judge.start(turn, old?.judge.culprits ?? {})
      : hasPreVote
      ? judge.judgePreVote(turn)
      : judge.judge(turn, this.#scope) ?? this.#testFault(turn)
    if (found !== undefined) return this.#breach(reply, found, turn)
    return hasPreVote ? { ...reply, unchecked: ["the election timer, and the messages of PreVote"] } : reply
  }

  /** The first follower that commits shows which method to name. */
  #testFault(turn: Turn): Fault | undefined {
    const { after, before, input } = turn
    if (this.#isTested || input?.type !== "AppendEntries" || after.commit <= before.commit) return undefined
    this.#isTested = true
    return shortRequestFault(this.#subject.tracer, committer(turn))
  }

  #breach(reply: Reply, found: Fault, turn: Turn): Reply {
    const { isUnwritten, name } = found.call
    if (isUnwritten && !isBeyondGoals(turn)) {
      return this.#giveUp(reply, `\`${name}\` is still a TODO`)
    }
    this.#hasBreach = true
    const breach = breachOf(found, turn, this.#servers.get(turn.id)!.context)
    return { ...expressible(reply, this.#ids.length), breach }
  }

  #failure(reply: Reply, method: string | undefined): Reply {
    this.#hasEnded = true
    return method === undefined ? reply : { ...reply, error: `${reply.error}, in \`${method}\`` }
  }

  #giveUp(reply: Reply, reason: string): Reply {
    this.#hasEnded = true
    return { ...reply, unchecked: [`single steps, once ${reason}`] }
  }
}

export const checked = (subject: Subject): Adapter => {
  const { adapter, timing, tracer } = subject
  let run = new CheckedRun(subject, 0)
  return {
    ask: (request: Request): Reply => {
      if (request.op !== "reset") return run.step(request)
      run = new CheckedRun(subject, request.servers)
      tracer.instances.clear()
      const unchecked = timing ? [] : ["the timers: raft.ts does not export ELECTION_TIMEOUT_MS and HEARTBEAT_MS"]
      return { ...adapter.ask(request) as Reply, unchecked }
    },
    close: () => adapter.close()
  }
}
