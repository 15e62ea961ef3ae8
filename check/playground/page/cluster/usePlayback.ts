/** Play: replays the recorded steps after the one on screen, or else runs the cluster on virtual time. */
import { useEffect, useRef, useState } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { act, forward, getSession, setPlaying, useSession } from "../session/session.ts"
import { scheduleOf } from "./schedule.ts"

/** In milliseconds: the longest frame that counts, the pause after a recorded step, and the time to read a letter. */
const LONGEST_FRAME = 100
const STEP = 900
const LETTER = 40

const replayStep = (): void => {
  forward()
  if (getSession().node.next === undefined) setPlaying(false)
}

/** Carries out the events that are due by `time`, and returns the time reached. A new violation pauses the run. */
const runUntil = (time: number): number => {
  for (;;) {
    const { engine, node, playing } = getSession()
    if (node.moment.kind !== "raft") return time
    const { next, now } = scheduleOf(engine, node.moment)
    if (!playing || node.next !== undefined) return now
    if (next !== undefined && next.at > time) return time
    const goesOn = next !== undefined && act(next.command)
      && getSession().node.moment.violated.length === node.moment.violated.length
    if (!goesOn) setPlaying(false)
  }
}

/** The virtual time to draw, and whether it runs. */
export const usePlayback = (m: RaftMoment, speed: number): { readonly time: number; readonly runs: boolean } => {
  const { engine, node, playing } = useSession()
  const runs = playing && node.next === undefined
  // The time shown belongs to one moment: after an undo or an action by hand, the moment's own time counts.
  const clock = useRef<{ moment?: object; time: number }>({ time: 0 })
  const [, redraw] = useState(0)
  if (clock.current.moment !== m) clock.current = { moment: m, time: scheduleOf(engine, m).now }
  useEffect(() => {
    if (!runs) return
    let last = performance.now()
    const tick = (): void => {
      const passed = Math.min(performance.now() - last, LONGEST_FRAME)
      last = performance.now()
      const time = runUntil(clock.current.time + passed * speed)
      clock.current = { moment: getSession().node.moment, time }
      redraw(time)
      frame = requestAnimationFrame(tick)
    }
    let frame = requestAnimationFrame(tick)
    return () => cancelAnimationFrame(frame)
  }, [runs, speed])
  useEffect(() => {
    if (!playing || runs) return
    const text = node.comment === node.parent?.comment ? "" : node.comment ?? ""
    const timer = setTimeout(replayStep, (STEP + LETTER * text.length) / speed)
    return () => clearTimeout(timer)
  }, [playing, node, speed])
  useEffect(() => {
    const pause = (): void => setPlaying(false)
    addEventListener("blur", pause)
    return () => removeEventListener("blur", pause)
  }, [])
  return { time: clock.current.time, runs }
}
