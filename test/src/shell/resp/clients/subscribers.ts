/** Subscribers with ioredis, for tests of keyspace notifications at real servers. */
import { Redis } from "ioredis"
import { expect, onTestFinished, vi } from "vitest"
import type { ServedCluster } from "../../../../support/ServedCluster.ts"

export const eventually = <A>(check: () => A | Promise<A>): Promise<A> =>
  vi.waitFor(check, { timeout: 240_000, interval: 20 })

export const connect = (cluster: ServedCluster, id: string, protocol: 2 | 3 = 2): Redis => {
  const redis = new Redis(`redis://${cluster.ports[id]!.clients}`, { protocol, maxRetriesPerRequest: null })
  onTestFinished(() => redis.disconnect())
  return redis.on("error", () => {})
}

/** What the subscriber hears from now on, as `event key`, with `closed` for each lost connection. */
export const record = (redis: Redis): Array<string> => {
  const heard: Array<string> = []
  const hear = (channel: string, message: string): void => {
    const name = channel.slice(channel.indexOf(":") + 1)
    heard.push(channel.startsWith("__keyspace@0__:") ? `${message} ${name}` : `${name} ${message}`)
  }
  redis.on("message", hear).on("pmessage", (_, channel, message) => hear(channel, message))
  redis.on("close", () => heard.push("closed"))
  return heard
}

class Disconnected extends Error {}

export const expectHeard = async (heard: Array<string>, ...events: ReadonlyArray<string>): Promise<void> => {
  await eventually(() => expect(heard.length >= events.length || heard.includes("closed")).toBe(true))
  if (heard.includes("closed")) throw new Disconnected()
  expect(heard.splice(0).toSorted()).toEqual(events.toSorted())
}

/** A server that a busy machine stalls disconnects its subscribers, as it should. The trial then starts again. */
export const undisturbed = <A>(trial: () => Promise<A>, retries = 3): Promise<A> =>
  trial().catch((cause) =>
    cause instanceof Disconnected && retries > 0 ? undisturbed(trial, retries - 1) : Promise.reject(cause)
  )
