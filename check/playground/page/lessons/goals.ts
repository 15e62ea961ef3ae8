/** The goals of challenges, other than a violated property. */
import type { Entry, Server, ServerId } from "../../../../src/raft/Server.ts"

export type Goal = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>) => boolean

/** No challenge that looks at entries has a snapshot, so entry 1 comes first. */
const entriesOf = (s: Server): ReadonlyArray<Entry> => s.log.pages.flat()

const isWrite = (entry: Entry): boolean => entry.type === "command"

const leaders = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>): ReadonlyArray<Server> =>
  servers.filter((s) => s.role === "leader" && !down.includes(s.id))

/** The model checker can search for these. */
export const goals: Readonly<Record<string, Goal>> = {
  // Every leader leaves a no-op in its log.
  threeTermsWithoutLeader: (servers) => servers.every((s) => s.currentTerm >= 3 && entriesOf(s).length === 0),
  committedWithTwoDown: (servers, down) =>
    down.length >= 2 && servers.some((s) => entriesOf(s).slice(0, s.commitIndex).some(isWrite)) &&
    servers.filter((s) => down.includes(s.id) && !entriesOf(s).some(isWrite)).length >= 2,
  twoLeaders: (servers, down) => leaders(servers, down).length >= 2,
  writeIsLost: (servers) => !servers.some((s) => entriesOf(s)[1]?.type === "command" && entriesOf(s)[1]!.term === 1),
  majorityIsOverwritten: (servers) => 2 * servers.filter((s) => entriesOf(s)[1]?.term === 2).length < servers.length,
  snapshotIsArriving: (servers) => servers.some((s) => s.partial.data.length > 0),
  // A restart resets commitIndex, so s1 has not crashed.
  firstLeaderIsDeposed: ([s1], down) => s1!.role !== "leader" && s1!.commitIndex > 0 && !down.includes(s1!.id),
  newServersLead: (servers, down) =>
    leaders(servers, down).some((s) => s.members.includes(s.id) && !s.members.includes("s1") && !s.members.includes("s2"))
}
