/** The states that challenges ask for, other than a violated property. The model checker can search for them. */
import type { Server, ServerId } from "../../../src/raft/Server.ts"

export type Goal = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>) => boolean

/** Whether the server's log or snapshot has the write x. */
export const storesX = ({ log, snapshot }: Server): boolean =>
  snapshot.data.includes("x") || log.pages.flat().some(({ value }) => value === "x")

const leaders = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>): ReadonlyArray<Server> =>
  servers.filter((s) => s.role === "leader" && !down.includes(s.id))

export const goals: Readonly<Record<string, Goal>> = {
  // Every leader leaves a no-op in its log.
  threeTermsWithoutLeader: (servers) =>
    servers.every(({ currentTerm, log }) => currentTerm >= 3 && log.lastIncludedIndex + log.pages.flat().length === 0),
  committedWithTwoDown: (servers, down) => down.length === 2 && servers.some((s) => s.commitIndex >= 2 && storesX(s)),
  twoLeaders: (servers, down) => {
    const all = leaders(servers, down)
    return all.length >= 2 && all.some(({ id }) => id === "s1")
  },
  writeIsLost: (servers) => !servers.some(storesX),
  majorityIsOverwritten: (servers) => 2 * servers.filter(storesX).length < servers.length,
  snapshotIsArriving: (servers) => servers.some((s) => s.partial.data.length > 0),
  firstLeaderIsDeposed: ([s1], down) => s1!.role !== "leader" && !down.includes(s1!.id),
  newServersLead: (servers, down) =>
    leaders(servers, down).some(({ id, members }) => members.includes(id) && members.join() === "s3,s4")
}
