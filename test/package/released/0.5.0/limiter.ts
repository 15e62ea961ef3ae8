/** A test without a test runner, whose calls have a default argument and several arguments. */
import { assertLinearizable, NotLinearizable, Recorder, sequential, Undecided } from "lockstep/linearizability"
import type { JudgeOptions } from "lockstep/linearizability"

const limiter = sequential(10, {
  take: (left, tokens: number = 1) => left >= tokens ? [left - tokens, true] : [left, false],
  refill: (left, tokens: number, limit: number) => [Math.min(left + tokens, limit), true]
})

export interface Limiter {
  readonly take: (tokens?: number) => Promise<boolean>
  readonly refill: (tokens: number, limit: number) => Promise<true>
}

export const verdictOf = async (
  service: Limiter,
  options: JudgeOptions = { html: "limiter.html" }
): Promise<string> => {
  const recorder = new Recorder()
  const client = recorder.client(limiter, service)
  await Promise.all([client.take(), client.take(3), client.refill(2, 10)])
  try {
    assertLinearizable(recorder.history(), limiter, options)
    return "ok"
  } catch (error) {
    if (error instanceof NotLinearizable || error instanceof Undecided) return error.name
    throw error
  }
}
