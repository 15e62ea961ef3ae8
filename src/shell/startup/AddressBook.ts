/** The client address of each server, from the configuration in the log, or initially from the cluster file. */
import * as Effect from "effect/Effect"
import { Members } from "../../raft/Server.ts"
import type { Configuration, Index, ServerId } from "../../raft/Server.ts"
import { textOf } from "../../wire/Address.ts"
import { addressInUse, placeOf, placeText, serverNameOf } from "../../wire/ServerAddresses.ts"
import { clientAddressesOf } from "../ClusterFile.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import type { Heeded } from "./GroupReplica.ts"

export class AddressBook extends Map<ServerId, string> {
  /** The log index of the configuration that the addresses come from; 0 for the cluster file. */
  index: Index = 0
  readonly #file: ClusterFile["addresses"]
  readonly #overrideAddresses: boolean

  constructor(file: ClusterFile["addresses"], overrideAddresses: boolean = false) {
    super([...clientAddressesOf(file)].map(([id, clients]) => [id, textOf(clients)]))
    this.#file = file
    this.#overrideAddresses = overrideAddresses
  }

  /** Takes the addresses from the configuration that is now in force. */
  goBy(configuration: Configuration, index: Index): void {
    const members = Members(configuration)
    // A server that has not yet received a configuration has an empty one.
    if (members.length > 0) this.#list(index, members, (id) => configuration.places?.[id])
  }

  /** Lists the servers of all groups of a sharded cluster. The index is a sum, so it grows with every change. */
  goByRoster(membership: GroupMembership): void {
    this.#list(
      Object.values(membership.indices).reduce((sum, index) => sum + index, 0),
      membership.members,
      (id) => membership.placeOf(id)
    )
  }

  #list(index: Index, members: Iterable<ServerId>, addressesOf: (id: ServerId) => string | undefined): void {
    this.clear()
    this.index = index
    for (const id of members) {
      const inLog = placeOf(addressesOf(id) ?? "")?.clients
      const clients = addressInUse(inLog, this.#file.get(serverNameOf(id))?.clients, this.#overrideAddresses)
      if (clients !== undefined) this.set(id, textOf(clients))
    }
  }
}

/**
 * One line on how the configuration in force differs from the cluster file; `undefined` if they agree. The file is used
 * only for the bootstrap, and for settings that the log lacks.
 */
export const differenceFrom = (file: ClusterFile["addresses"], configuration: Configuration): string | undefined => {
  const members = Members(configuration)
  const names = [...new Set(members.map(serverNameOf))]
  const namesInFile = [...file.keys()].sort()
  if (names.toSorted().join() !== namesInFile.join()) {
    return `the cluster file lists ${namesInFile.join(", ")}, but the Raft log takes precedence: ${members.join(", ")}`
  }
  const moved = members.find((id) => {
    const place = configuration.places?.[id]
    return place !== undefined && place !== placeText(file.get(serverNameOf(id))!)
  })
  return moved === undefined
    ? undefined
    : `the cluster file has a different address for ${moved}, but the Raft log takes precedence: ${
      configuration.places![moved]
    }`
}

/**
 * Logs that difference once, when the first committed configuration is known. With `overrideAddresses`, the file is
 * meant to differ, and has its own warning.
 */
export const logConfigDifference = (
  { addresses, overrideAddresses }: Pick<ClusterFile, "addresses" | "overrideAddresses">,
  id: ServerId
): (heeded: Heeded) => Effect.Effect<void> => {
  let isCompared = false
  return ({ committed, configuration, index }) =>
    Effect.suspend(() => {
      if (overrideAddresses === true || isCompared || !committed || index === 0) return Effect.void
      isCompared = true
      const difference = differenceFrom(addresses, configuration)
      return difference === undefined ? Effect.void : Effect.annotateLogs(Effect.logInfo(difference), { server: id })
    })
}
