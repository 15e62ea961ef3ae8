/** Functions that list, watch and lock through any client. */
import { connect } from "lockstep/client"
import type { Client, LockLost, WatchingClient } from "lockstep/client"

export const client: WatchingClient = connect({ servers: ["127.0.0.1:7001"] })

export const names = async (store: Client) => [...(await store.list("users/")).keys()]

export const follow = async (store: Client, signal: AbortSignal): Promise<void> => {
  for await (const { entries } of store.watch("users/", { signal })) console.log(entries.size)
}

export const acquire = (store: Client, signal: AbortSignal) => store.lock("news", { signal })

export const nameOf = (error: LockLost): string => error.lock
