import { endOf, pathTo } from "../session/Node.ts"
import type { Node } from "../session/Node.ts"

/** The steps of the branch that `node` is on, from the root to the end. */
export const branchOf = (node: Node): Array<Node> => pathTo(endOf(node))

/** The last fork at or before `node`, or else the first one after it. */
export const nearestFork = (node: Node): Node | undefined => {
  const forks = branchOf(node).filter(({ children }) => children.length > 1)
  return forks.findLast(({ moment }) => moment.depth <= node.moment.depth) ?? forks[0]
}
