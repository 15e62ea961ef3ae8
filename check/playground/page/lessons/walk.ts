/** Moves along a lesson's route, slowly enough that each step can be seen. */
import { attempt, getSession, goTo, select, setPlaying } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { prefersStill } from "../widgets/prefersStill.ts"
import { beatsOf } from "./beats.ts"
import { nodesAlong } from "./routes.ts"
import type { Route } from "./routes.ts"

/** The full view shows each step: a long walk is faster, down to the least time. The simple view shows each beat. */
const stepMillis = { least: 300, most: 600 }
const walkMillis = 5000
const beatMillis = 1150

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
export const walkTo = (route: Route, from: number, isSimple: boolean): void => {
  if (timer !== undefined || prefersStill()) return jumpTo(route)
  attempt(() => {
    const steps = along(route).slice(from + 1)
    const nodes = isSimple ? beatsOf(steps) : steps
    const pause = isSimple
      ? beatMillis
      : Math.max(stepMillis.least, Math.min(stepMillis.most, walkMillis / steps.length))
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
