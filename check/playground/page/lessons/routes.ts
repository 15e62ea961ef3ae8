/** Where the paragraphs of a lesson are in a run. Commands identify them, so a run from a link finds its text too. */
import type { Rules } from "../engine/Rules.ts"
import type { Node } from "../session/Node.ts"
import type { Part } from "./parseLesson.ts"

/** The single commands that lead from the first moment to some moment. */
export type Route = ReadonlyArray<string>

const known = new WeakMap<Part, ReadonlyArray<Route>>()

/** The route to the state that each paragraph describes. `engine` must have the rules that the part names. */
export const routesOf = (part: Part, engine: Pick<Rules["engine"], "openScenario">): ReadonlyArray<Route> => {
  const routes = known.get(part) ?? part.paragraphs.map(({ scenario }) => {
    const route: Array<string> = []
    let tree = engine.openScenario(scenario, `${part.id}.txt`).children.at(-1)
    for (; tree !== undefined; tree = tree.children.at(-1)) route.push(tree.moment.line)
    return route
  })
  known.set(part, routes)
  return routes
}

export const startsWith = (route: Route, start: Route): boolean => start.every((line, n) => route[n] === line)

/** `root` and the nodes on the route. Missing nodes are added to the tree. */
export const nodesAlong = (root: Node, route: Route): Array<Node> => {
  const nodes = [root]
  for (const line of route) nodes.push(nodes.at(-1)!.after(line))
  return nodes
}

/** Removes the route's steps after the first `kept`, except those that the student has given or has built on. */
export const forgetRoute = (root: Node, route: Route, kept: number): void => {
  for (const node of nodesAlong(root, route).slice(kept + 1).reverse()) {
    if (node.isOwn || node.children.length + node.refused.length > 0) return
    const parent = node.parent!
    parent.children.splice(parent.children.indexOf(node), 1)
    if (parent.next === node) parent.next = parent.children[0]
  }
}

/** The number of steps before the two routes part. */
export const sharedLength = (a: Route, b: Route): number => {
  const differs = a.findIndex((line, n) => b[n] !== line)
  return differs < 0 ? a.length : differs
}
