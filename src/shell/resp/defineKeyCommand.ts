/** Defines a key command by its effect on a view of the store, so that it runs both alone and inside a transaction. */
import { alone, type Command, keysIn, readModeFor, seen } from "./Command.ts"
import { View } from "./TransactionView.ts"

/**
 * `run`: an optional fast path with the same effect. `readsExpiryTimes`: whether a read-only command reports expiry times.
 */
export const onKeys = (
  { readsExpiryTimes = false, ...command }:
    & Omit<Command, "run">
    & Required<Pick<Command, "does">>
    & Partial<Pick<Command, "run">>
    & { readonly readsExpiryTimes?: boolean }
): Command => ({
  ...command,
  run: command.run ?? ((words, client, server) => {
    const { does, writes } = command
    const keys = [...new Set(keysIn(words, command))]
    if (writes === true) {
      const weight = words.reduce((sum, word) => sum + word.length, 0)
      return alone(server.turns.take({ keys, weight, run: (view) => does(words, view, server.limits) }))
    }
    return seen(
      keys,
      readsExpiryTimes ? "ends" : readModeFor(client),
      server,
      (values) =>
        does(words, new View(new Map(keys.map((key, n) => [key, values[n]!])), readsExpiryTimes), server.limits)
    )
  })
})
