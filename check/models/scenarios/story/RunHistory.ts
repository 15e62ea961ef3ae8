/** The history of a run as its clients saw it, for the linearizability checker. Time is the depth of a moment. */
import { lastIndex, termAt } from "../../../../src/raft/Server.ts"
import type { Index, ServerId, Term } from "../../../../src/raft/Server.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import { pathTo } from "./Moment.ts"
import type { RaftMoment } from "./Moment.ts"

/** The key under which a history lists the values of `propose`, and the reads without a key. */
export const registerKey = "(register)"

/** Each `propose` and `read` has a process of its own, numbered from here. Clients with sessions have lower numbers. */
export const firstAnonymousProcess = 2 ** 30

type Anonymous = Omit<Operation, "client">

interface Pending {
  /** The write's position in the result. */
  readonly at: number
  readonly server: ServerId
  readonly index: Index
  readonly term: Term
}

/** The values of `propose` as writes. A write returns when the server that accepted it applies it. */
const writesOf = (moment: RaftMoment): ReadonlyArray<Anonymous> => {
  const writes: Array<Anonymous> = []
  let pending: Array<Pending> = []
  for (const { depth, down, event: { server, type, values = [] }, parent, servers } of pathTo(moment)) {
    if (server === undefined) continue
    if (type === "propose") {
      const { currentTerm: term, log } = parent!.internal.cluster.memory(server)
      for (const [n, value] of values.entries()) {
        pending.push({ at: writes.length, server, index: lastIndex(log) + n + 1, term })
        writes.push({ op: "put", key: registerKey, value, call: depth, return: null, output: null })
      }
    }
    const { lastApplied, log } = servers.get(server)!
    const hasCrashed = type === "restart" || down.has(server)
    pending = pending.filter(({ at, index, server: asked, term }) => {
      if (asked !== server) return true
      if (hasCrashed || index <= log.lastIncludedIndex) return false
      if (index <= lastApplied && termAt(log, index) === term) writes[at] = { ...writes[at]!, return: depth }
      return index > lastApplied
    })
  }
  return writes
}

/** The operations of clients with sessions, of `propose` and of `read`, in the order of their calls. */
export const historyOf = (moment: RaftMoment): ReadonlyArray<Operation> => {
  const reads = moment.reads.map(({ answeredAt, begunAt, key = registerKey, value }): Anonymous => (
    { op: "get", key, value: null, call: begunAt, return: answeredAt ?? null, output: value ?? null }
  ))
  const anonymous = [...writesOf(moment), ...reads].map((row, n) => ({ client: firstAnonymousProcess + n, ...row }))
  return [...moment.internal.answers.clients.history, ...anonymous].toSorted((a, b) => a.call - b.call)
}
