/** Refuses options with which a simulation would check less than its caller believes. */
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { Audit } from "./Audit.ts"
import type { AnyMachine } from "./Audit.ts"
import { show } from "./difference.ts"
import type { SimulateOptions } from "./options.ts"

const names = ["commands", "invariants", "mayThrow", "previous", "runs", "maxCommands", "seed", "signal", "module"]

const expect = (holds: boolean, name: string, expected: string, value: unknown): void => {
  if (!holds) throw new TypeError(`simulate: ${name}: expected ${expected}, got ${show(value)}`)
}

const hasMethod = (value: unknown, name: string): boolean =>
  typeof value === "object" && value !== null && typeof Reflect.get(value, name) === "function"

export const validate = (machine: AnyMachine, options: SimulateOptions<unknown, unknown>): void => {
  expect(hasMethod(machine, "apply"), "machine", "the result of defineMachine", machine)
  const { commands, invariants = {}, maxCommands = 1, mayThrow, runs = 1, seed = 0 } = options ?? {}
  expect(hasMethod(commands, "generate"), "commands", "a fast-check arbitrary", commands)
  for (const name of Object.keys(options)) expect(names.includes(name), "options", `only ${names.join(", ")}`, name)
  expect(typeof invariants === "object" && invariants !== null, "invariants", "an object of functions", invariants)
  for (const [name, holds] of Object.entries(invariants)) {
    expect(typeof holds === "function", `invariants.${name}`, "a function", holds)
  }
  expect(mayThrow === undefined || typeof mayThrow === "function", "mayThrow", "a function", mayThrow)
  for (const [name, count] of Object.entries({ runs, maxCommands })) {
    expect(Number.isSafeInteger(count) && count > 0, name, "a positive integer", count)
  }
  expect(Number.isSafeInteger(seed), "seed", "an integer", seed)
}

/** The generated commands that an earlier version accepts too. */
const acceptedBy = async (old: Audit, commands: fc.Arbitrary<unknown>): Promise<fc.Arbitrary<unknown>> => {
  const isAccepted = (command: unknown): boolean => Result.isSuccess(Result.try(() => old.encode(command)))
  const samples = await fc.sample(commands, { seed: 1, numRuns: 200 })
  // A filter that accepts nothing would never return.
  if (samples.some(isAccepted)) return commands.filter(isAccepted)
  throw new TypeError(
    `simulate: previous.commands: version ${old.machine.version} accepts none of the generated commands, `
      + "so pass an arbitrary of its own"
  )
}

/** The option `previous` with its defaults; `undefined` if the runs have no upgrade. */
export const previousOf = async (
  machine: AnyMachine,
  { commands, previous }: SimulateOptions<unknown, unknown>
): Promise<{ readonly machine: AnyMachine; readonly commands: fc.Arbitrary<unknown> } | undefined> => {
  const audit = new Audit(machine)
  if (previous === undefined) {
    return audit.previous && { machine: audit.previous.machine, commands: await acceptedBy(audit.previous, commands) }
  }
  const old = previous?.machine ?? machine.previous!
  expect(hasMethod(old, "apply"), "previous.machine", "the result of defineMachine", old)
  expect(hasMethod(previous?.commands, "generate"), "previous.commands", "a fast-check arbitrary", previous?.commands)
  const { name, version } = old
  expect(name === machine.name, "previous.machine.name", show(machine.name), name)
  expect(version <= machine.version, "previous.machine.version", `at most ${machine.version}`, version)
  const hasApplier = audit.applier(version).machine.version >= version
  expect(hasApplier, "previous.machine.version", "a version that the machine names in previous", version)
  return { machine: old, commands: previous.commands }
}
