/**
 * The rules of a log's origin: the voters under which the log began. Raft takes two entries with the same index and
 * term for the same entry, which holds only among logs with one origin. Twin of the first part of spec/Origins.tla.
 */
import type { ServerId } from "../../raft/Server.ts"

/** A sorted list of voters. */
export type Origin = ReadonlyArray<ServerId>

/** The origin of an empty log, and of a log that only versions up to 0.9.2 have led. */
export const NoOrigin: Origin = []

const isSame = (a: Origin, b: Origin): boolean => a.length === b.length && a.every((j, n) => j === b[n])

/** The origin at a start. The record precedes the first entry, so a crash may leave a record beside an empty log. */
export const OriginAtStart = (recorded: Origin, isEmpty: boolean): Origin => isEmpty ? NoOrigin : recorded

/** The voters of a log until it has a configuration. The cluster file's list counts only for a log without an origin. */
export const InitialVoters = (origin: Origin, listed: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> =>
  origin.length === 0 ? listed : origin

/** Whether a log handles the requests of another log. An unknown origin is never a reason to refuse. */
export const Accepts = (origin: Origin, theirs: Origin): boolean =>
  origin.length === 0 || theirs.length === 0 || isSame(origin, theirs)

/** The origin of a server that follows a leader. A follower never takes its own list, which may be a later one. */
export const OriginAsFollower = (origin: Origin, theirs: Origin): Origin => origin.length === 0 ? theirs : origin

/**
 * The origin of a server that these voters have elected. Once a log has a configuration, its first voters are no longer
 * known, and a guess could differ from another member's record.
 */
export const OriginAsLeader = (origin: Origin, voters: ReadonlyArray<ServerId>, hasConfiguration: boolean): Origin =>
  origin.length === 0 && !hasConfiguration ? voters : origin

/**
 * Whether a server may ask these voters to elect it. A server that started with its file's list may since have
 * inherited another origin. It then waits for its log's first configuration.
 */
export const MayCampaign = (origin: Origin, voters: ReadonlyArray<ServerId>, hasConfiguration: boolean): boolean =>
  hasConfiguration || Accepts(origin, voters)
