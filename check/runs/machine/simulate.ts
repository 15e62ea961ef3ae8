/** The simulation of a user's machine, which loads the simulator only when it is called. */
import type { StateMachine } from "../../../src/replica/defineMachine.ts"
import type { SimulateOptions, SimulationResult } from "./options.ts"

/**
 * Runs the machine on three real replicas, on virtual time and under faults. The promise rejects with a
 * `SimulationError` that has the shrunk commands and a seed. The first call loads fast-check and the simulator.
 */
export const simulate = async <State, Command, Result, OldState, OldCommand, OldResult>(
  machine: StateMachine<State, Command, Result>,
  options: SimulateOptions<NoInfer<State>, NoInfer<Command>, OldState, OldCommand, OldResult>
): Promise<SimulationResult> => {
  const { search } = await import("./search.ts")
  return search(machine as StateMachine<unknown, unknown, unknown>, options as SimulateOptions<unknown, unknown>)
}
