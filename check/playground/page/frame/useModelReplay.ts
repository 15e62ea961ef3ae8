import { useEffect } from "preact/hooks"
import { forward, setPlaying } from "../session/session.ts"
import type { Session } from "../session/session.ts"

const millisecondsPerStep = 1200

/** Plays the recorded steps of a model's run. `ClusterRow` plays a Raft run. */
export const useModelReplay = ({ node, playing }: Session): void =>
  useEffect(() => {
    if (!playing || node.moment.kind !== "model") return undefined
    const timer = node.next === undefined ? setTimeout(setPlaying, 0, false) : setTimeout(forward, millisecondsPerStep)
    return () => clearTimeout(timer)
  }, [node, playing])
