/** A program that uses a cluster, and a wrapper of its client. */
import { connect, LockLost } from "lockstep/client"
import type { Client, LockOptions, WatchingClient } from "lockstep/client"

export const client = connect({ servers: ["127.0.0.1:7001"] })
export const { cas, get, list, lock, put, watch } = client

export const prefixed = (inner: Client, prefix: string): Client => ({
  ...inner,
  get: (key, options) => inner.get(prefix + key, options),
  lock: (name: string, options?: LockOptions) => inner.lock(prefix + name, options)
})

export const names = async (store: WatchingClient) => [...(await store.list("users/")).keys()]

export const publish = async (store: Client, text: string): Promise<boolean> => {
  const held = await store.lock("news")
  try {
    await held.put("news", text)
    return true
  } catch (error) {
    if (error instanceof LockLost) return false
    throw error
  } finally {
    await held.release()
  }
}
