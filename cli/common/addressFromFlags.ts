/** A server's address from command-line flags, for servers that the cluster file may not list. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { addressOf } from "../../src/wire/Address.ts"
import type { Place } from "../../src/wire/ServerAddresses.ts"
import { badInput } from "./Ending.ts"

/** As `ports` (portFlags.ts) are given. */
export type Ports = Readonly<Record<keyof Place, Option.Option<string>>>

/** The address that the flags specify, or `undefined` if no such flag is given. */
export const addressFromFlags = Effect.fnUntraced(function*(given: Ports) {
  const found: Partial<Record<keyof Place, Place["peers"]>> = {}
  for (const name of ["peers", "clients", "http"] as const) {
    const option = given[name]
    if (Option.isNone(option)) continue
    const address = addressOf(option.value)
    if (address === undefined) return yield* badInput(`--${name} ${option.value}: expected HOST:PORT`)
    found[name] = address
  }
  const { clients, http, peers } = found
  if (peers !== undefined && clients !== undefined) return { peers, clients, ...http === undefined ? {} : { http } }
  return Object.keys(found).length === 0
    ? undefined
    : yield* badInput("an address for --peers and one for --clients are needed")
})
