/**
 * Retells a run as moves that watch the state: its elections, writes, replications, reads, restarts and compactions.
 * Such moves survive the deletion of a whole term, which single steps rarely do.
 */
import { lastOf, type ServerId, type State } from "../adapter/protocol.ts"
import { faultsOf } from "../calm/Stuck.ts"
import type { Move } from "../moves/Move.ts"
import type { Exchange, Run } from "../run/Run.ts"

const replication = ({ step: { server }, message }: Exchange, before: State, after: State): Array<Move> => {
  if (message === undefined) return []
  if (after.leader) {
    const commits = after.commit > before.commit
    return commits ? [{ move: "replicate", server, peers: [message.from], until: "committed" }] : []
  }
  const move: Move = { move: "replicate", server: message.from, peers: [server], until: "changed" }
  // A leader sends its snapshot only if its earlier appends are lost.
  if (after.snapshot[0] > before.snapshot[0]) return [{ move: "isolate", server }, move]
  return after.commit > before.commit || lastOf(after).join() !== lastOf(before).join() ? [move] : []
}

export const outlineOf = (run: Run): Array<Move> => {
  const { servers, violation } = run
  const states = new Map<ServerId, State>()
  const votes = new Set<string>()
  return faultsOf(run).flatMap((exchange, at): Array<Move> => {
    const { step: { op, server }, outcome: { reads, state }, message } = exchange
    const before = states.get(server)
    if (state === undefined) return []
    states.set(server, state)
    votes.add(`${server} ${state.term} ${state.vote}`)
    if (before === undefined) return []
    if (op === "start") return [{ move: "restart", server }]
    if (op === "compact") return state.snapshot[0] > before.snapshot[0] ? [{ move: "compact", server }] : []
    if (op === "read") return [{ move: "read", server }]
    if (op === "propose") return state.leader ? [{ move: "write", server, count: 1 }] : []
    if (state.leader && !before.leader) {
      const voters = servers.filter((voter) => votes.has(`${voter} ${state.term} ${server}`))
      return [{ move: "elect", server, voters }]
    }
    const moves = replication(exchange, before, state)
    if (reads !== undefined && message !== undefined) moves.push({ move: "settle", servers: [server, message.from] })
    if (at !== violation?.step || message === undefined) return moves
    const [leader, peer] = state.leader ? [server, message.from] : [message.from, server]
    return [...moves, { move: "replicate", server: leader, peers: [peer], until: "quiet" }]
  })
}
