/** The leader's side of a WATCH that another server has got. A hold ends with the connection that has opened it. */
import { holdOf } from "../../client/ReadMode.ts"
import type { TrackMode } from "../../client/ReadMode.ts"
import { ok } from "./Command.ts"
import type { Client, Command, Surroundings } from "./Command.ts"

export const maxTrackModeLength = 64

export const openHold = (mode: TrackMode, client: Client, { front }: Surroundings): void => {
  const id = holdOf(mode)!
  if (front.holds?.open(id) === true) (client.holds ??= new Set()).add(id)
}

/** This server may have passed a read on, so the gateway releases the hold, here and elsewhere. */
const releaseHold = (id: string, { holds }: Client, { gateway }: Surroundings): void => {
  if (holds?.delete(id) === true) gateway.untrack(id)
}

export const releaseHolds = (client: Client, server: Surroundings): void => {
  for (const id of client.holds ?? []) releaseHold(id, client, server)
}

export const untrackCommand: Command = {
  arity: 2,
  role: "read-only",
  summary: "LOCKSTEP.UNTRACK id: ends the tracking of watched keys that this connection has begun under the id.",
  example: ["1"],
  run: ([, id], client, server) => {
    releaseHold(id!.toLowerCase(), client, server)
    return ok
  }
}
