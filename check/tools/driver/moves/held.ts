/** One direction of one link may be held: moves neither deliver nor lose its messages, which so outlast elections. */
import type { ServerId } from "../adapter/protocol.ts"
import type { Message, Run } from "../run/Run.ts"

export interface Link {
  readonly from: ServerId
  readonly to: ServerId
}

/** The held link of each run. Holding takes no step, so a replay needs no record of it. */
export const held = new WeakMap<Run, Link>()

export const isOn = (link: Link | undefined, from: ServerId, to: ServerId): boolean =>
  link?.from === from && link.to === to

/** The messages that a move may deliver, oldest first. */
export const movable = (run: Run): ReadonlyArray<Message> => {
  const link = held.get(run)
  return link === undefined ? run.deliverable : run.deliverable.filter(({ from, to }) => !isOn(link, from, to))
}

/** The messages that a move may lose. A loss breaks a connection in both directions. */
export const losable = (run: Run): ReadonlyArray<Message> => {
  const link = held.get(run)
  const breaks = run.traits.transport === "connections"
  return run.inFlight.filter(({ from, to }) => !isOn(link, from, to) && !(breaks && isOn(link, to, from)))
}
