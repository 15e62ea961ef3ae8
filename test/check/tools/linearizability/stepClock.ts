// A clock that only the steps of a model advance, so that a time limit is the same on every machine.
import { onTestFinished, vi } from "vitest"

/** Returns the model with a step of `stepMs`. `performance.now()` starts at 0. */
export const withStepClock = (model, stepMs) => {
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now)
  onTestFinished(() => clock.mockRestore())
  const step = (state, x) => {
    now += stepMs
    return model.step(state, x)
  }
  return { ...model, step }
}
