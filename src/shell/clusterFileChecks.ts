/** Mistakes in a cluster file that its Schema cannot see: those with which no cluster works, and likely ones. */
import * as Struct from "effect/Struct"
import { isLoopback, textOf } from "../wire/Address.ts"
import type { Address } from "../wire/Address.ts"
import type { ClusterFile } from "./ClusterFile.ts"

type Port = readonly [field: string, address: Address]

const fieldsOf = (id: string, addresses: Readonly<Record<string, Address>>): ReadonlyArray<Port> =>
  Object.entries(addresses).map(([port, address]) => [`servers.${id}.${port}`, address])

const advertised = ({ addresses }: ClusterFile): ReadonlyArray<Port> =>
  [...addresses].flatMap(([id, ports]) => fieldsOf(id, Struct.omit(ports, ["listen"])))

const peerPorts = (file: ClusterFile): ReadonlyArray<Port> => advertised(file).filter(([at]) => at.endsWith(".peers"))

const clashes = (ports: ReadonlyArray<Port>, alias = (text: string): string => text): ReadonlyArray<string> =>
  [...Map.groupBy(ports, ([, address]) => alias(textOf(address).toLowerCase())).values()].flatMap(([first, ...more]) =>
    more.map(([field, address]) => `${field}: ${textOf(address)} is already used by ${first![0]}`)
  )

export const repeatedAddress = (file: ClusterFile): string | undefined => clashes(advertised(file))[0]

/**
 * Why this server cannot work. A client works with any `peers`, and unsharded servers on different machines work with
 * the same local address for clients or HTTP.
 */
export const portConflict = (file: ClusterFile, id: string): string | undefined => {
  const { listen, ...reached } = file.addresses.get(id)!
  return clashes(peerPorts(file))[0] ?? clashes(fieldsOf(id, { ...reached, ...listen }))[0]
}

/**
 * Why no server may start with this file. No default is safe: `false` leaves the data open, and `true` locks out
 * existing clients and monitoring. A client needs no choice, so reading the file does not check this.
 */
export const missingRoles = ({ certificates, roles }: ClusterFile): string | undefined =>
  certificates === undefined || roles !== undefined
    ? undefined
    : "tls.roles is required: with true, each client needs a role in its certificate, and the http port uses TLS; "
      + "with false, every certificate has full access, and the http port serves backups and administration without one. "
      + "See docs/run/tls.md#roles"

export const likelyMistakes = (file: ClusterFile): ReadonlyArray<string> => {
  const { electionTimeout: { max, min }, heartbeatInterval, maxRaftStateBytes, maxStateBytes = 0 } = file.configuration
  const usualRanges = [
    ["electionTimeout.min", min, "milliseconds", 20, 60_000],
    ["electionTimeout.max", max, "milliseconds", 20, 120_000],
    ["heartbeatInterval", heartbeatInterval, "milliseconds", 5, Infinity],
    ["commandTimeout", file.commandTimeout, "milliseconds", 100, Infinity],
    ["maxRaftStateBytes", maxRaftStateBytes, "bytes", 1000, Infinity],
    ["maxStateBytes", maxStateBytes, "bytes", 10_000, Infinity]
  ] as const
  const peers = peerPorts(file)
  const local = peers.filter(([, { host }]) => isLoopback(host) || host === "0.0.0.0" || host === "::")
  return [
    ...clashes(advertised(file), (text) => text.replace(/^localhost:/, "127.0.0.1:")),
    ...local.length < peers.length ? local.map(([field]) => `${field}: other machines cannot reach this address`) : [],
    ...file.cluster.length > 200 ? ["cluster: peers refuse a name of more than 200 characters"] : [],
    ...file.cluster === file.cluster.trim() ? [] : ["cluster: the spaces around the name are part of it"],
    ...file.overrideAddresses === true
      ? ["overrideAddresses: remove the field once admin add has stored every new address"]
      : [],
    ...usualRanges
      .filter(([, value, , least, most]) => value > 0 && (value < least || value > most))
      .map(([field, value, unit]) => `${field}: ${value} is unusual, because the unit is ${unit}`),
    ...peers.length > 1 && min === max ? ["electionTimeout: min equals max, so votes may split again and again"] : [],
    ...peers.length > 1 && 2 * heartbeatInterval > min
      ? ["heartbeatInterval: one lost heartbeat can start an election"]
      : []
  ]
}
