import { initialize } from "../../src/shell/identity/initializedMark.ts"

/** Returns a data directory on which `lockstep serve` starts: one without data is prepared as by `lockstep init --data`. */
export const prepared = (directory: string): string => {
  initialize(directory)
  return directory
}
