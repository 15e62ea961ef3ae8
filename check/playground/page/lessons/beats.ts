import type { Node } from "../session/Node.ts"

/** The last step of each beat. Messages that are in flight together arrive in one beat; any other step is its own. */
export const beatsOf = (nodes: ReadonlyArray<Node>): Array<Node> => {
  const beats: Array<Node> = []
  let arrivalsFrom: number | undefined
  for (const node of nodes) {
    const { moment } = node
    const isArrival = moment.kind === "raft" && (moment.event.type === "deliver" || moment.event.type === "drop")
    if (isArrival && moment.event.flights.every(({ sentAt }) => sentAt < (arrivalsFrom ?? 0))) beats.pop()
    else arrivalsFrom = isArrival ? moment.depth : undefined
    beats.push(node)
  }
  return beats
}
