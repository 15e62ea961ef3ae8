/** Moves along a lesson's route, slowly enough that each step can be seen. */
import { attempt, getSession, goTo, select, setPlaying } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { nodesAlong } from "./routes.ts"
import type { Route } from "./routes.ts"

const maxStepMillis = 450
const maxWalkMillis = 2000

let timer: ReturnType<typeof setTimeout> | undefined

const along = (route: Route): Array<Node> => {
  clearTimeout(timer)
  timer = undefined
  setPlaying(false)
  return nodesAlong(getSession().root, route)
}

/** Shows the step and selects the newest leader, because the panels show the selected server's view. */
const visit = (node: Node): void => {
  goTo(node)
  const { moment } = node
  if (moment.kind !== "raft") return
  const leaders = [...moment.servers.values()].filter(({ id, role }) => role === "leader" && !moment.down.has(id))
  select(leaders.toSorted((a, b) => b.currentTerm - a.currentTerm)[0]?.id ?? moment.event.server ?? moment.ids[0]!)
}

export const jumpTo = (route: Route): void => void attempt(() => visit(along(route).at(-1)!))

/** Shows the steps of the route after the first `from`. A second call skips the rest; any other move ends the walk. */
export const walkTo = (route: Route, from: number): void => {
  if (timer !== undefined || matchMedia("(prefers-reduced-motion: reduce)").matches) return jumpTo(route)
  attempt(() => {
    const nodes = along(route).slice(from + 1)
    const pause = Math.min(maxStepMillis, maxWalkMillis / nodes.length)
    const show = (): void => {
      const node = nodes.shift()!
      visit(node)
      timer = nodes.length === 0 ? undefined : setTimeout(() => {
        timer = undefined
        if (getSession().node === node) show()
      }, pause)
    }
    show()
  })
}
