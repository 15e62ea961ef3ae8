/** `lockstep watch`: prints the keys under a prefix, and then their changes. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { prefixWatches } from "../../src/client/PrefixWatch.ts"
import type { WatchStatus } from "../../src/client/PrefixWatch.ts"
import { layerBytes } from "../../src/client/RemoteServers.ts"
import { defaultTimeout, whom } from "../common/asking.ts"
import { flags } from "../common/askingCommand.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { asJson, asText } from "../common/watchOutput.ts"

const chunkLength = 2 ** 16

/** Waits until stdout has taken the text. `false`: the reader has closed the pipe. */
const write = (text: string): Effect.Effect<boolean, Ending> =>
  Effect.callback((resume) => {
    process.stdout.write(text, (error?: NodeJS.ErrnoException | null) => {
      resume(!error || error.code === "EPIPE" ? Effect.succeed(!error) : badInput(`stdout: ${error.message}`))
    })
  })

const writeAll = Effect.fnUntraced(function*(pieces: Iterable<string>): Effect.fn.Return<boolean, Ending> {
  let chunk = ""
  for (const piece of pieces) {
    chunk += piece
    if (chunk.length < chunkLength) continue
    if (!(yield* write(chunk))) return false
    chunk = ""
  }
  return yield* write(chunk)
})

const onStatus = (status: WatchStatus): void =>
  console.error(status.connected ? "reconnected" : `disconnected, retrying: ${status.reason}`)

const prefix = Argument.String("prefix").pipe(Argument.withDescription('prefix of the keys; "" matches every key'))
const once = Flag.Boolean("once").pipe(
  Flag.withDescription("print the current keys and values, and exit"),
  Flag.withDefault(false)
)
const timeout = Flag.Finite("timeout").pipe(
  Flag.withDescription(`timeout of the first listing, in seconds (default ${defaultTimeout})`),
  Flag.withDefault(defaultTimeout)
)
const json = Flag.Boolean("json").pipe(
  Flag.withDescription("print one line of JSON for each update"),
  Flag.withDefault(false)
)
const { cluster, servers } = flags

export const watch = Command.make(
  "watch",
  { prefix, once, servers, cluster, timeout, json },
  Effect.fnUntraced(function*(given) {
    if (!(given.timeout > 0)) return yield* badInput(`--timeout ${given.timeout}: expected more than 0`)
    const options = yield* whom({
      ...given,
      servers: Option.getOrUndefined(given.servers),
      cluster: Option.getOrUndefined(given.cluster)
    })
    if ("message" in options) return yield* badInput(options.message)
    // The callback of `write` gets the error too.
    process.stdout.on("error", () => {})
    yield* Effect.scoped(Effect.gen(function*() {
      const { open } = yield* prefixWatches({ patience: 1000 * given.timeout })
      const next = yield* open(Buffer.from(given.prefix).toString("latin1"), given.once ? {} : { onStatus })
      const printNext = Effect.flatMap(next, (update) => writeAll(given.json ? asJson(update) : asText(update)))
      while ((yield* printNext) && !given.once);
    })).pipe(Effect.provide(layerBytes(options)))
  })
)
