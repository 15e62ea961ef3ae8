/** AtRest: soon after the last client has gone, every queue and counter of every server is empty. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { serverNameOf } from "../../../../src/wire/ServerAddresses.ts"
import type { Stage } from "./Stage.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import { longestPauseMs } from "./Watchers.ts"

const limitMs = 3000

/** What the server still holds, each as a count and its unit. */
const leftAt = (world: SystemWorld, id: ServerId): ReadonlyArray<string> => {
  const program = world.program(id)
  if (program === undefined) return []
  const statuses = [...world.logs.keys()].flatMap((log) => world.statusesOf(log)).filter((status) => status.id === id)
  const peers = [...Effect.runSync(program.peers)].filter(([peer]) => world.isUp(serverNameOf(peer)))
  const sum = (counts: ReadonlyArray<number>): number => counts.reduce((total, count) => total + count, 0)
  const counts: Readonly<Record<string, number>> = {
    "bytes of its budget": world.budgets.get(id)!.held,
    "bytes of watched keys": world.budgets.get(id)!.watchedBytes,
    "requests that wait for the log": sum(statuses.map(({ waiting }) => waiting)),
    "messages for running peers": sum(peers.map(([, { out }]) => out.waiting)),
    "sockets of clients that have gone": world.sockets.connectionsAt(id).abandoned
  }
  return Object.entries(counts).flatMap(([unit, count]) => count === 0 ? [] : [`${count} ${unit}`])
}

/** The server's own count of its connections, which includes the one that asks, is no more than are open. */
const checkConnections = ({ clients, world }: Stage, id: ServerId): Effect.Effect<void> =>
  clients.withRedis((client) =>
    Effect.suspend(() => {
      const { open } = world.sockets.connectionsAt(id)
      return Effect.map(client.send([["INFO", "clients"]]), (outcome) => {
        const counted = Number(
          /connected_clients:(\d+)/.exec(outcome.type === "done" ? String(outcome.output) : "")?.[1]
        )
        if (counted > Math.max(open, world.sockets.connectionsAt(id).open) + world.ids.length) {
          world.violate("AtRest", `${id} counts ${counted} connections, but ${open} are open`)
        }
      })
    }), [id])

export const awaitRest = Effect.fnUntraced(function*(stage: Stage) {
  const { watchers, world } = stage
  // The watchers are still connected, and a server keeps the pushes for one that has stopped reading.
  const end = world.now + limitMs + (watchers === undefined ? 0 : longestPauseMs)
  for (const id of world.ids) {
    while (leftAt(world, id).length > 0 && world.now < end) yield* Effect.sleep(25)
    const left = leftAt(world, id)
    if (left.length > 0) world.violate("AtRest", `${id} still has ${left.join(", and ")}`)
  }
  for (const id of world.ids) if (world.isUp(id)) yield* checkConnections(stage, id)
})
