/**
 * The validation of configurations received from peers. The Raft core assumes that every configuration is one that a
 * leader could have created.
 */
import { Configuration, Members, namedBy } from "../../raft/Server.ts"
import type { Named, Places, ServerId } from "../../raft/Server.ts"
import { isServerId } from "../../wire/ServerAddresses.ts"

/** Whether `x` is a list of ids, sorted and without duplicates, as the Raft core requires. */
export const areIds = (x: unknown): x is ReadonlyArray<ServerId> =>
  Array.isArray(x) && x.every((id, n) => typeof id === "string" && isServerId(id) && (n === 0 || x[n - 1] < id))

const arePlaces = (x: unknown, members: ReadonlyArray<ServerId>): x is Places =>
  typeof x === "object" && x !== null
  && Object.entries(x).every(([id, place]) => members.includes(id) && typeof place === "string")

const configurationFrom = (x: unknown): Configuration | undefined => {
  if (typeof x !== "object" || x === null) return undefined
  const { learners, places, voters } = x as Readonly<Record<string, unknown>>
  if (!areIds(learners) || !areVoters(voters)) return undefined
  const configuration = Configuration(voters, learners)
  if (places === undefined) return configuration
  return arePlaces(places, Members(configuration)) ? { ...configuration, places } : undefined
}

/** Whether `x` is one set of voters, or the two sets of a joint configuration. */
export const areVoters = (x: unknown): x is ReadonlyArray<ReadonlyArray<ServerId>> =>
  Array.isArray(x) && (x.length === 1 || x.length === 2) && x.every((ids) => areIds(ids) && ids.length > 0)

/** The configuration in an entry's value; `undefined` if the value is not a valid one. */
export const configurationIn = (value: string): Configuration | undefined => {
  try {
    return configurationFrom(JSON.parse(value))
  } catch {
    return undefined
  }
}

/** The members and the configuration that a snapshot names; `undefined` if they are not valid. */
export const namedIn = ({ configuration, members }: Readonly<Record<string, unknown>>): Named | undefined => {
  if (!areIds(members) || members.length === 0) return undefined
  if (configuration === undefined) return { members }
  const found = configurationFrom(configuration)
  return found === undefined || Members(found).join() !== members.join() ? undefined : namedBy(found)
}
