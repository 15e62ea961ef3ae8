/** Membership changes by joint consensus (6, diss. 4.3). Twin of spec/Membership.tla. */
import { StepDown } from "./Election.ts"
import type { Step } from "./Message.ts"
import { Extend } from "./Replication.ts"
import { Configuration, configurationIndex, InForce, lastIndex, Members, replaceAfter, Voters } from "./Server.ts"
import type { Places, Server, ServerId } from "./Server.ts"

/** The ids, sorted and without duplicates. */
const sorted = (ids: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> => [...new Set(ids)].sort()

const same = (a: ReadonlyArray<ServerId>, b: ReadonlyArray<ServerId>): boolean =>
  a.every((j) => b.includes(j)) && b.every((j) => a.includes(j))

/** The configuration with the known addresses of its members. */
const placed = (configuration: Configuration, places: Places | undefined): Configuration => {
  if (places === undefined) return configuration
  const known = Members(configuration).filter((j) => j in places)
  return { ...configuration, places: Object.fromEntries(known.map((j) => [j, places[j]!])) }
}

/** The leader `s` appends a configuration, which is in force from then on. */
export const Configure = (s: Server, configuration: Configuration): Step => {
  // The fields have a fixed order, so that equal configurations are equal strings.
  const value = JSON.stringify(Configuration(configuration.voters, configuration.learners, configuration.places))
  return Extend(s, replaceAfter(s.log, lastIndex(s.log), [{ term: s.currentTerm, type: "configuration", value }]))
}

/** Whether `s` knows that its configuration in force is committed. */
export const ConfigurationIsCommitted = (s: Server): boolean =>
  configurationIndex(s.log, lastIndex(s.log)) <= s.commitIndex

/**
 * Starts a change to these voters and learners: the leader `s` appends C_old,new (6). If the voters stay the same, so
 * do all majorities, and the leader appends the new configuration directly. The result is `undefined` if `s` is not the
 * leader, the previous change is in progress, or nothing would change.
 *
 * `places` has the addresses that are new.
 */
export const ChangeMembers = (
  s: Server,
  voters: ReadonlyArray<ServerId>,
  learners: ReadonlyArray<ServerId>,
  places?: Places
): Step | undefined => {
  const now = InForce(s)
  if (s.role !== "leader" || !ConfigurationIsCommitted(s) || now.voters.length === 2) return undefined
  const [old] = now.voters as readonly [ReadonlyArray<ServerId>]
  const next = sorted(voters)
  if (next.length === 0) return undefined
  const known = places === undefined ? now.places : { ...now.places, ...places }
  const configuration = placed(Configuration(same(next, old) ? [old] : [old, next], sorted(learners)), known)
  return JSON.stringify(configuration) === JSON.stringify(placed(now, now.places))
    ? undefined
    : Configure(s, configuration)
}

/**
 * The next step of the leader `s` once its configuration is committed: after C_old,new it appends C_new. When C_new
 * leaves `s` out, it leads until that is committed, without counting itself, and then steps down (6, diss. 4.2.2).
 */
export const FinishChange = (s: Server): Step | undefined => {
  const now = InForce(s)
  if (s.role !== "leader" || !ConfigurationIsCommitted(s)) return undefined
  if (now.voters.length === 2) return Configure(s, placed(Configuration([now.voters[1]!], now.learners), now.places))
  return Voters(now).includes(s.id) ? undefined : { server: StepDown(s), sends: [], resetElectionTimer: true }
}
