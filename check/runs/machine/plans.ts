/** What fast-check draws for a run, and shrinks: the faults, and the commands with their servers and times. */
import * as fc from "fast-check"
import { planOf, Plans } from "../simulation/replicas/Plan.ts"
import type { Plan } from "../simulation/replicas/Plan.ts"
import { weathers } from "../simulation/replicas/Weather.ts"

export const servers = 3

export interface Step {
  readonly command: unknown
  /** The place of the server that submits the command. */
  readonly submitter: number
  /** The place of a server that reads meanwhile. */
  readonly reader: number | undefined
  /** Milliseconds since the step before, which may still be under way. */
  readonly pause: number
  /** Milliseconds by which log time leaps before the step, so that long leases and deadlines expire. */
  readonly leap: number
}

export interface MachinePlan {
  readonly cluster: Plan
  /** The steps with commands of the previous version, which come first. */
  readonly oldSteps: ReadonlyArray<Step>
  readonly steps: ReadonlyArray<Step>
}

const longestPause = 80

/** From a second to 40 days. */
const leaps = [1e3, 5e3, 20e3, 60e3, 600e3, 3600e3, 86_400e3, 40 * 86_400e3]

const stepsOf = (commands: fc.Arbitrary<unknown>, maxLength: number): fc.Arbitrary<ReadonlyArray<Step>> =>
  fc.array(
    fc.record({
      command: commands,
      submitter: fc.nat(servers - 1),
      reader: fc.option(fc.nat(servers - 1), { nil: undefined, freq: 2 }),
      pause: fc.nat(longestPause),
      leap: fc.oneof(
        { withCrossShrink: true },
        { arbitrary: fc.constant(0), weight: 11 },
        { arbitrary: fc.constantFrom(...leaps), weight: 1 }
      )
    }),
    { minLength: 1, maxLength, size: "max" }
  )

/** A lost disk needs an operator, and the steps move the clocks themselves. */
const usable = weathers.filter(({ faults, identified }) => identified === undefined && faults.clock === undefined)

export const machinePlans = (
  commands: fc.Arbitrary<unknown>,
  oldCommands: fc.Arbitrary<unknown> | undefined,
  maxCommands: number
): fc.Arbitrary<MachinePlan> => {
  const each = oldCommands === undefined ? maxCommands : Math.ceil(maxCommands / 2)
  return fc.record({
    cluster: new Plans((chance) => ({
      ...planOf(servers, maxCommands * longestPause, chance, usable),
      clients: 1,
      // A few entries fill the log, so a server that was away needs a snapshot.
      maxRaftStateBytes: chance.pick([300, 800])
    }), ["faults", "faults"]),
    oldSteps: oldCommands === undefined ? fc.constant([]) : stepsOf(oldCommands, each),
    steps: stepsOf(commands, each)
  })
}
