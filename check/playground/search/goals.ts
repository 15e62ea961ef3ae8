/** The goals of challenges, other than a violated property. */
import type { Server, ServerId, Term } from "../../../src/raft/Server.ts"

export type Goal = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>) => boolean

const lastIndex = ({ log }: Server): number => log.lastIncludedIndex + log.pages.flat().length

/** Whether the entry at index 2 is of this term. A snapshot counts as holding the entry. */
const holdsSecondEntry = ({ log }: Server, term: Term): boolean =>
  log.lastIncludedIndex >= 2 || log.pages.flat()[1 - log.lastIncludedIndex]?.term === term

const leaders = (servers: ReadonlyArray<Server>, down: ReadonlyArray<ServerId>): ReadonlyArray<Server> =>
  servers.filter((s) => s.role === "leader" && !down.includes(s.id))

/** The model checker can search for these. */
export const goals: Readonly<Record<string, Goal>> = {
  // Every leader leaves a no-op in its log.
  threeTermsWithoutLeader: (servers) => servers.every((s) => s.currentTerm >= 3 && lastIndex(s) === 0),
  committedWithTwoDown: (servers, down) =>
    servers.some((s) => s.commitIndex >= 2 && holdsSecondEntry(s, 1))
    && servers.filter((s) => down.includes(s.id) && !holdsSecondEntry(s, 1)).length >= 2,
  twoLeaders: (servers, down) => leaders(servers, down).length >= 2,
  writeIsLost: (servers) => !servers.some((s) => holdsSecondEntry(s, 1)),
  majorityIsOverwritten: (servers) => 2 * servers.filter((s) => holdsSecondEntry(s, 2)).length < servers.length,
  snapshotIsArriving: (servers) => servers.some((s) => s.partial.data.length > 0),
  // A restart resets commitIndex, so s1 has not crashed.
  firstLeaderIsDeposed: ([s1], down) => s1!.role !== "leader" && s1!.commitIndex > 0 && !down.includes(s1!.id),
  newServersLead: (servers, down) =>
    leaders(servers, down).some((s) => s.members.includes(s.id) && s.members.every((id) => id === "s3" || id === "s4"))
}
