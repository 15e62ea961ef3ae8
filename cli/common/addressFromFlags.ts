/** A server's address from command-line flags, for servers that the cluster file may not list. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { clientAddressesOf } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { addressOf } from "../../src/wire/Address.ts"
import type { Place } from "../../src/wire/ServerAddresses.ts"
import { badInput } from "./Ending.ts"

/** As `ports` (portFlags.ts) are given. */
export type Ports = Readonly<Record<keyof Place, Option.Option<string>>>

/** A cluster file without client addresses is that of a user's machine. */
const hasClients = (addresses: ClusterFile["addresses"]): boolean => clientAddressesOf(addresses).size > 0

/** The flags that give the address of a server in this cluster. */
export const addressFlags = (addresses: ClusterFile["addresses"]): string =>
  hasClients(addresses) ? "--peers and --clients" : "--peers and --http"

/** The address that the flags specify, or `undefined` if no such flag is given. `addresses`: the cluster file's. */
export const addressFromFlags = Effect.fnUntraced(function*(given: Ports, addresses: ClusterFile["addresses"]) {
  const found: Partial<Record<keyof Place, Place["peers"]>> = {}
  for (const name of ["peers", "clients", "http"] as const) {
    const option = given[name]
    if (Option.isNone(option)) continue
    const address = addressOf(option.value)
    if (address === undefined) return yield* badInput(`--${name} ${option.value}: expected HOST:PORT`)
    found[name] = address
  }
  if (Object.keys(found).length === 0) return undefined
  const { clients, peers } = found
  if (hasClients(addresses) && (peers === undefined || clients === undefined)) {
    return yield* badInput("an address for --peers and one for --clients are needed")
  }
  return peers === undefined ? yield* badInput("an address for --peers is needed") : { ...found, peers } satisfies Place
})
