/** Finds servers that should share a log, and have separate ones. An edit of the cluster file's list can cause that. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../src/raft/Server.ts"
import { Accepts, NoOrigin } from "../../src/shell/identity/LogOrigin.ts"
import type { ReplicaStatus } from "../../src/shell/replica/Replica.ts"
import { serverNameOf } from "../../src/wire/ServerAddresses.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"

const manual = "See docs/run/members.md#separate-logs"

const haveOneOrigin = (a: ReplicaStatus, b: ReplicaStatus): boolean =>
  Accepts(a.origin ?? NoOrigin, b.origin ?? NoOrigin)

/**
 * Describes two leaders of separate logs. Their origins show that. Without origins, each must have a majority of its own
 * voters, which a deposed leader has lost. The replies are not simultaneous, so only a second look with the same result
 * is proof (`discovery.ts`).
 */
export const splitIn = (answers: ReadonlyArray<ReplicaStatus>): string | undefined => {
  const hasQuorum = ({ configuration, id, term }: ReplicaStatus): boolean => {
    const follows = (j: ServerId): boolean =>
      answers.some((one) => one.id === j && one.leader === id && one.term === term)
    return configuration?.voters.every((ids) => 2 * ids.filter(follows).length > ids.length) === true
  }
  const leaders = answers.filter(({ role }) => role === "leader")
  const rivals = leaders.filter((a) =>
    leaders.some((b) => a.id !== b.id && (!haveOneOrigin(a, b) || (hasQuorum(a) && hasQuorum(b))))
  )
  if (rivals.length === 0) return undefined
  const texts = rivals.map(({ configuration, id, term }) =>
    `${id} leads ${[...new Set(configuration.voters.flat())].join(" ")} in term ${term}`
  )
  return `the servers have separate logs: ${[...new Set(texts)].sort().join(", and ")}. `
    + `Was the list in the cluster file edited? ${manual}`
}

/** A change could reach the wrong leader, or rely on the wrong members. */
export const refuseSplit = (split: string | undefined): Effect.Effect<void, Ending> =>
  split === undefined ? Effect.void : badInput(`nothing has changed: ${split}`)

/** Says why a member takes no entries from the leader, and what to do; `undefined` if their logs may have one origin. */
export const otherLogOf = (member: ReplicaStatus, leader: ReplicaStatus, group?: string): string | undefined => {
  if (haveOneOrigin(member, leader)) return undefined
  const name = serverNameOf(member.id)
  const wayOut = group === undefined
    ? `Stop ${name}, move its data directory away, prepare a new one with lockstep init --data, start it with --join, `
      + `and run lockstep admin replace ${name}`
    : `Run lockstep admin remove ${name} --group ${group}, and add a server with a new name`
  return `${member.id} has another log: it began with ${member.origin!.join(", ")}, and that of ${leader.id} with `
    + `${leader.origin!.join(", ")}. ${wayOut}. ${manual}`
}
