/** The precondition for replacing a server's disk: the other servers of its group must form a quorum. */
import { serverNameOf } from "../../src/wire/ServerAddresses.ts"
import type { ServerId } from "../../src/raft/Server.ts"
import type { Found } from "./discovery.ts"

/**
 * What the operator must do first, or `undefined` if the other servers are a running quorum. `name` is the group's
 * name.
 */
export const replacementBlocker = (
  server: ServerId,
  name: string,
  { configuration, servers }: Pick<Found, "configuration" | "servers">
): string | undefined => {
  const isThere = (id: ServerId) =>
    servers.some((one) => one.id === id && "answer" in one && one.answer.waitsFor === undefined)
  for (const voters of configuration?.voters ?? []) {
    const others = voters.filter((id) => serverNameOf(id) !== serverNameOf(server))
    if (others.length === voters.length || 2 * others.filter(isThere).length > voters.length) continue
    const first = 2 * others.length > voters.length
      ? `start ${others.filter((id) => !isThere(id)).join(", ")}`
      : others.length === 0
      ? "add another server to it"
      : `lockstep admin remove ${serverNameOf(server)} --group ${name}, and add it again afterwards`
    return `${server} is still a voter in that group, and the other voters are no majority without it; first ${first}`
  }
  return undefined
}

/** Too many have lost their disks: nobody can let a new one in. What can be done; `undefined`: a majority may be there. */
export const quorumLossAdvice = (
  name: string | undefined,
  { configuration, leader, servers }: Found
): string | undefined => {
  if (leader !== undefined) return undefined
  const hasLost = (id: ServerId) =>
    servers.some((one) => one.id === id && "answer" in one && one.answer.waitsFor !== undefined)
  for (const voters of configuration?.voters ?? []) {
    const left = voters.filter((id) => !hasLost(id))
    if (2 * left.length > voters.length || left.length === voters.length) continue
    const how = voters.length === 2 && left.length === 1
      ? `stop ${left[0]}, and make it the only voter: lockstep admin alone ${left[0]} --data DIR${
        name === undefined ? "" : ` --group ${name}`
      }`
      : "restore a backup: lockstep restore"
    return `too many of ${voters.join(", ")} have lost their disks to form a quorum for the replacement; ${how}`
  }
  return undefined
}
