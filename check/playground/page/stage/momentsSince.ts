import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"

/** The moments after the depth `since`, up to `m`. */
export const momentsSince = (m: RaftMoment, since: number): ReadonlyArray<RaftMoment> => {
  const moments: Array<RaftMoment> = []
  for (let at = m; at.depth > since && at.parent !== undefined; at = at.parent) moments.unshift(at)
  return moments
}
