/** Refuses options with which a simulation would check less than its caller believes. */
import type { AnyMachine } from "./Audit.ts"
import { show } from "./difference.ts"
import type { SimulateOptions } from "./options.ts"

const names = ["commands", "invariants", "mayThrow", "previous", "runs", "maxCommands", "seed", "signal"]

const expect = (holds: boolean, name: string, expected: string, value: unknown): void => {
  if (!holds) throw new TypeError(`simulate: ${name}: expected ${expected}, got ${show(value)}`)
}

const hasMethod = (value: unknown, name: string): boolean =>
  typeof value === "object" && value !== null && typeof Reflect.get(value, name) === "function"

export const validate = (machine: AnyMachine, options: SimulateOptions<unknown, unknown>): void => {
  expect(hasMethod(machine, "apply"), "machine", "the result of defineMachine", machine)
  const { commands, invariants = {}, maxCommands = 1, mayThrow, previous, runs = 1, seed = 0 } = options ?? {}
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
  if (previous === undefined) return
  expect(hasMethod(previous?.machine, "apply"), "previous.machine", "the result of defineMachine", previous?.machine)
  expect(hasMethod(previous.commands, "generate"), "previous.commands", "a fast-check arbitrary", previous.commands)
  const { name, version } = previous.machine
  expect(name === machine.name, "previous.machine.name", show(machine.name), name)
  expect(version <= machine.version, "previous.machine.version", `at most ${machine.version}`, version)
}
