// The ways to check a history with a custom model, for tests that expect the same verdict of each.
import {
  checkLinearizable,
  checkSequential,
  OnlineChecker,
  OnlineFeed
} from "../../../../../entries/linearizability.ts"

/** Each operation is `[client, op, value, output, call, return]`. */
export const timed = (...all) =>
  all.map(([client, op, value, output, call, end]) => ({ client, op, key: "k", value, output, call, return: end }))

/** Each operation is `[op, value, output]`, and returns before the next is called. */
export const serial = (...all) => timed(...all.map((call, n) => [1, ...call, 10 * n, 10 * n + 5]))

export const entries = {
  checkLinearizable: (history, model) => checkLinearizable(history, model).verdict,
  checkSequential: (history, model) => checkSequential(history, model).verdict,
  OnlineChecker: (history, model) => {
    const checker = new OnlineChecker(model)
    const feed = new OnlineFeed(checker)
    for (const x of history) feed.add(x)
    feed.end()
    return checker.result().verdict
  }
}
