/** The messages that the stage still marks after they have left the network: lost ones, and ignored requests. */
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Flight } from "../../../models/scenarios/story/Network.ts"
import { messageLabel } from "../cluster/labels.ts"
import { momentsSince } from "./momentsSince.ts"

export interface NetworkMark {
  readonly kind: "lost" | "ignored"
  readonly flight: Flight
}

/**
 * The marks of the steps after the depth `since`. A link shows only the fate of its latest message in each direction,
 * and a network that has healed shows no earlier loss.
 */
export const networkMarksOf = (m: RaftMoment, since: number): ReadonlyArray<NetworkMark> => {
  const linkOf = ({ position }: Flight): string => `${m.sent[position]!.source}->${m.sent[position]!.dest}`
  const marks = new Map<string, NetworkMark>()
  for (const { event: { flights, ignored, message, type } } of momentsSince(m, since)) {
    if (type === "heal") marks.clear()
    for (const flight of flights) {
      if (type === "drop") marks.set(linkOf(flight), { kind: "lost", flight })
      else if (ignored === undefined || messageLabel(message!).isReply) marks.delete(linkOf(flight))
      else marks.set(linkOf(flight), { kind: "ignored", flight })
    }
  }
  // A mark has no room where a message is in flight, and a crashed receiver explains itself.
  for (const flight of m.inFlight) marks.delete(linkOf(flight))
  return [...marks.values()].filter(({ flight }) => !m.down.has(m.sent[flight.position]!.dest))
}
