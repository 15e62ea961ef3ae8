import type { Explanation } from "lockstep/linearizability"

export const faultyRow = ({ blocked, isUndetermined }: Explanation): number | undefined =>
  isUndetermined ? undefined : blocked
