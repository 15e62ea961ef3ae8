import { useLayoutEffect, useState } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { prefersStill } from "../widgets/prefersStill.ts"
import { momentsSince } from "./momentsSince.ts"

/** The time that a message takes to reach its server. stage.css has the same duration. */
const ARRIVAL_MILLIS = 550

/** The moment to draw. After a step forward it stays the earlier one, until the cause of the step has arrived. */
export const useArrival = (m: RaftMoment, isOn: boolean): RaftMoment => {
  const [drawn, draw] = useState(m)
  const waits = isOn && !prefersStill() && momentsSince(m, drawn.depth)[0]?.parent === drawn
    && ["deliver", "drop", "propose", "read", "timeout"].includes(m.event.type)
  useLayoutEffect(() => {
    if (!waits) return draw(m)
    const timer = setTimeout(() => draw(m), ARRIVAL_MILLIS)
    return () => clearTimeout(timer)
  }, [m])
  return waits ? drawn : m
}
