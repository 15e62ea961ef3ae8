import { expect, it } from "vitest"
import * as entry from "../../../check/runs/machine/index.ts"

it("lockstep/replica exports these values, which later releases must keep", () => {
  const functions = ["backUp", "defineMachine", "layer", "open", "simulate", "start"]
  const ofCalls = ["CommandFailed", "InvalidCommand", "OutcomeUnknown", "Stopped", "Unavailable"]
  const others = ["ChangeRefused", "NotLeader", "SimulationError", "StartError"]
  expect(new Set(Object.keys(entry))).toEqual(new Set([...functions, ...ofCalls, ...others]))
})
