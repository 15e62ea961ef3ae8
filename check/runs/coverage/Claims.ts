/** What the code says of single steps of single servers: each is one, or is none. */
import * as fc from "fast-check"
import type { Taken } from "../../models/scenarios/cluster/Cluster.ts"
import { explore } from "../../tools/explorer/Explore.ts"
import { runSchedule } from "../fuzz/Execution.ts"
import { realParts } from "../fuzz/Run.ts"
import { weathers } from "../fuzz/Weather.ts"
import { addressingOf, raftModel, worldBounds } from "../../models/families/RaftModel.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import { linesOf } from "../trace/TraceWriter.ts"
import type { Claim } from "../trace/TraceModule.ts"
import type { Message, Step } from "../../../src/raft/Message.ts"
import { Apply } from "../../../src/raft/Commit.ts"
import { Timeout } from "../../../src/raft/Election.ts"
import { ChangeMembers } from "../../../src/raft/Membership.ts"
import { Handle } from "../../../src/raft/Raft.ts"
import {
  Configuration,
  configurationAt,
  configurationIndex,
  InForce,
  InitServer,
  lastIndex,
  lastTerm,
  NoConfiguration,
  Voters
} from "../../../src/raft/Server.ts"
import type { Server, Settings } from "../../../src/raft/Server.ts"
import { Actions, receiveAction } from "../../../src/raft/World.ts"
import type { Bounds } from "../../../src/raft/World.ts"

/** What a client may ask for: no rule looks into it. */
const request = "x"

/** What the code does there, as the line of a trace would say it; `step` is `undefined` where it does nothing. */
const claim = (action: string, before: Server, message: Message | undefined, step: Step | undefined): Claim => {
  const consumed = message === undefined ? undefined : { message }
  if (step === undefined) {
    const values = action === "ClientRequestAction" ? [request] : undefined
    return { action, before, values, consumed, after: undefined, sends: [], resetElectionTimer: false }
  }
  const taken: Taken = { action, server: before.id, before, consumed: message === undefined ? undefined : 0, step, firstSent: 1 }
  const line = linesOf(message === undefined ? [] : [message], [taken])[0]!
  return { ...line, values: line.values, before, consumed, after: step.server }
}

/** Without a model's bounds, the rules alone say what may happen. */
const unbounded: Bounds = { maxTerm: Infinity, values: [request], together: 1, applyAlone: true }

const received = (s: Server, m: Message): Claim => claim(receiveAction(m), s, m, Handle(s, m))

/** Of every local step that the model can take, and of every message and timer that changes nothing in it. */
export const claimsOfModel = async (spec: RaftSpec): Promise<ReadonlyArray<Claim>> => {
  const claims: Array<Claim> = []
  const model = raftModel(spec)
  const bounds = worldBounds(spec)
  await explore({
    ...model,
    properties: [],
    mustReach: [],
    actions: model.actions.map((action, n) => ({
      ...action,
      outcomes: (s: Server) => {
        const { name, steps } = Actions[n]!
        const given = addressingOf(spec).server(s)
        for (const step of steps(bounds, given)) claims.push(claim(name, given, undefined, step))
        if (steps(unbounded, s).length === 0) claims.push(claim(name, s, undefined, undefined))
        return action.outcomes(s)
      }
    })),
    handle: (s, m) => {
      // The check of dead messages asks about them, too, but no world holds any.
      if (model.dead?.(s, m) !== true) claims.push(received(s, m))
      return model.handle(s, m)
    }
  })
  return claims
}

/** A leader ignores a rejection for several reasons, of which a sample would miss the rare ones. */
const rejectionOf = (s: Server, m: Message | undefined): ReadonlyArray<unknown> =>
  m?.type === "AppendEntriesResponse" && !m.success && s.role === "leader" && m.term === s.currentTerm
    ? [m.rejectedIndex > s.matchIndex[m.source]!, Math.sign(m.rejectedIndex + 1 - s.nextIndex[m.source]!)]
    : []

/** What a step comes to. */
const effectOf = ({ action, after, before, consumed, sends }: Claim): string => {
  const fields = Object.keys(before).sort() as Array<keyof Server>
  const changed = after === undefined ? ["-"] : fields.filter((name) => before[name] !== after[name])
  const said = Object.entries(consumed?.message ?? {}).filter(([, value]) => typeof value === "boolean").sort()
  const rejection = rejectionOf(before, consumed?.message)
  return [action, before.role, before.leaderContact, said, rejection, changed, after?.role, sends.map(({ type }) => type)].join()
}

/**
 * How the message's terms and indices compare with the server's, which is what rules look at, roughly; without a message, where the
 * server's configuration stands.
 */
const comparisonsOf = ({ before, consumed }: Claim): string => {
  const { commitIndex, currentTerm, log, matchIndex, nextIndex, partial, snapshotOffset } = before
  const m = consumed?.message
  if (m === undefined) {
    const { voters } = InForce(before)
    return [
      Math.sign(configurationIndex(log, lastIndex(log)) - commitIndex),
      voters.length,
      voters.at(-1)!.includes(before.id),
      Voters(configurationAt(before, before.lastApplied)).length > 0
    ].join()
  }
  return Object.entries(m ?? {}).sort().flatMap(([name, value]) => {
    if (typeof value !== "number") return []
    const own = /term/i.test(name)
      ? [currentTerm, lastTerm(log)]
      : name === "offset"
      ? [partial.data.length, snapshotOffset[m!.source]!]
      : [lastIndex(log), commitIndex, nextIndex[m!.source]! - 1, matchIndex[m!.source]!, partial.lastIncludedIndex]
    return own.map((n) => Math.sign(value - n))
  }).join()
}

/** Of claims that come to the same, some that differ in how they come to it. */
export const varied = (claims: ReadonlyArray<Claim>, some: number): ReadonlyArray<Claim> =>
  [...Map.groupBy(claims, effectOf).values()].flatMap((same) => {
    const different = new Map(same.map((claim) => [comparisonsOf(claim), claim]))
    return [...different.values()].slice(0, some)
  })

/** A server that was added, and has applied what is before its first configuration: nobody joins in random executions. */
const joining = (settings: Settings): Server => {
  const noop = { term: 1, type: "noop", value: "" } as const
  const m = { type: "AppendEntriesRequest", source: "s1", dest: "s2", term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [noop], leaderCommit: 1 } as const
  return Apply(Handle(InitServer("s2", NoConfiguration, settings), m)!.server)!.server
}

/** The events that the random executions lack: two at a server without a vote, and a change of address. */
export const preparedClaims = (settings: Settings): ReadonlyArray<Claim> => {
  const leader = Timeout(InitServer("s1", Configuration([["s1"]], []), settings))!.server
  return [
    claim("SnapshotAction", joining(settings), undefined, undefined),
    received(joining(settings), { type: "TimeoutNowRequest", source: "s1", dest: "s2", term: 1 }),
    claim("ChangeAction", leader, undefined, ChangeMembers(leader, ["s1"], [], { s1: "new" }))
  ]
}

/** Servers, in turn. */
const sizes = [3, 5, 3, 5, 1]
/** What is rare, such as a snapshot that arrives late, comes once in some ten thousand steps. */
const runs = 180
const decisionsOfARun = 500

/**
 * Of the steps of random executions of the code under these settings; and, after each, of a timer and two messages that
 * may come then and change nothing. They are the same executions each time: chance doesn't decide what is covered.
 */
export const claimsOfExecutions = async (settings: Settings): Promise<ReadonlyArray<Claim>> => {
  const claims: Array<Claim> = []
  const decisions = fc.array(fc.nat(), { minLength: decisionsOfARun, maxLength: decisionsOfARun })
  for (const [n, decided] of (await fc.sample(decisions, { seed: 1, numRuns: runs })).entries()) {
    const schedule = { servers: sizes[n % sizes.length]!, settings, weather: n % weathers.length, decisions: decided }
    const taken: Array<Taken> = []
    const { cluster, violation } = runSchedule(schedule, realParts, { step: (step) => taken.push(step) })
    if (violation !== undefined) throw new Error(`${violation.property}: ${violation.detail}`)
    linesOf(cluster.sent, taken).forEach((line, k) => {
      const { before, firstSent, step: { server } } = taken[k]!
      const consumed = line.consumed === undefined ? undefined : { message: line.consumed.message }
      claims.push({ ...line, values: line.values, before, consumed, after: server })
      const { name, steps } = Actions[k % Actions.length]!
      if (steps(unbounded, server).length === 0) claims.push(claim(name, server, undefined, undefined))
      const own = cluster.sent.slice(0, firstSent).filter((m) => m.dest === server.id)
      for (const m of new Set([own.at(-1), own[(Math.imul(k, 0x9e3779b1) >>> 0) % own.length]])) {
        if (m !== undefined && Handle(server, m) === undefined) claims.push(received(server, m))
      }
    })
  }
  return claims
}
