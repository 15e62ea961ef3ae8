/** The invariants of membership changes. The comments of spec/Properties.tla explain each invariant. */
import type { Predicate } from "../../tools/explorer/Model.ts"
import type { Message } from "../../../src/raft/Message.ts"
import { configurationAt, configurationOf, entryAt, lastIndex } from "../../../src/raft/Server.ts"
import type { Configuration, Server, ServerId } from "../../../src/raft/Server.ts"
import type { Ghost } from "../../../src/raft/World.ts"

type Property = Predicate<Server, Message, Ghost>

export const samePieces = (a: ReadonlyArray<string>, b: ReadonlyArray<string>): boolean =>
  a.length === b.length && a.every((piece, n) => piece === b[n])

/** Whether `ids` are a majority of each half of a configuration. (Properties count for themselves.) */
export const areMajority = (ids: ReadonlyArray<ServerId>, { voters }: Configuration): boolean =>
  voters.every((group) => 2 * group.filter((j) => ids.includes(j)).length > group.length)

const sameVoters = (a: Configuration["voters"], b: Configuration["voters"]): boolean =>
  JSON.stringify(a) === JSON.stringify(b)

/** Whether voters may change like this from one configuration of a log to the next. */
const follows = (before: Configuration["voters"], after: Configuration["voters"]): boolean => {
  const [old, next] = before
  if (sameVoters(before, after) || sameVoters(before, [[]])) return true
  return next === undefined ? after.length === 2 && sameVoters([after[0]!], [old!]) : sameVoters(after, [next])
}

/** Where the log has configurations, from an index on. */
const changesFrom = ({ log }: Server, from: number): ReadonlyArray<number> => {
  const found: Array<number> = []
  for (let k = Math.max(log.lastIncludedIndex + 1, from); k <= lastIndex(log); k++) {
    if (entryAt(log, k).type === "configuration") found.push(k)
  }
  return found
}

/** Of one server, for who looks at one at a time. */
export const changesAreJoint = (s: Server): boolean =>
  changesFrom(s, 1).every((k) => follows(configurationAt(s, k - 1).voters, configurationAt(s, k).voters))

const ChangesAreJoint: Property = {
  name: "ChangesAreJoint",
  reads: "actors",
  holds: (servers) => servers.every(changesAreJoint)
}

export const sameConfiguration = (a: Configuration, b: Configuration): boolean =>
  sameVoters(a.voters, b.voters) && samePieces(a.learners, b.learners)

const SnapshotsAgree: Property = {
  name: "SnapshotsAgree",
  reads: "actors",
  holds: (servers) =>
    servers.every((a) =>
      servers.every((b) =>
        a.log.lastIncludedIndex === 0 || a.log.lastIncludedIndex !== b.log.lastIncludedIndex
        || (sameConfiguration(configurationOf(a.snapshot), configurationOf(b.snapshot))
          && samePieces(a.snapshot.data, b.snapshot.data))
      )
    )
}

/** Of one server, for who looks at one at a time. */
export const oneChangeAtATime = (s: Server, ghost: Ghost): boolean =>
  changesFrom(s, ghost.committed.length + 1).length <= 1

const OneChangeAtATime: Property = {
  name: "OneChangeAtATime",
  reads: "actors",
  holds: (servers, ghost) => servers.every((s) => oneChangeAtATime(s, ghost))
}

/** In the order of spec/Properties.tla. */
export const configurationProperties: ReadonlyArray<Property> = [ChangesAreJoint, SnapshotsAgree, OneChangeAtATime]
