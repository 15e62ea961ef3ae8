// Which kind of search the options of `tlc` ask for.
import { serverAddress } from "../../tlc/distributed/Main.ts"
import type { Method } from "../finding/index.ts"
import { ProtocolError } from "../values/ProtocolError.ts"
import type { TlcOptions } from "./tlc.ts"

/** TLC counts both in 32 bits. */
const most = 2 ** 31 - 1

/** Why the options contradict each other. `spelt` gives the name by which the user knows an option. */
export function conflictIn(options: TlcOptions, spelt = (name: string): string => name): string | undefined {
  const { distributed = false, listen, walks, workers = 1 } = options
  const given = (...names: ReadonlyArray<keyof TlcOptions>) => names.find((name) => options[name] !== undefined)
  if (!distributed && given("listen")) return `${spelt("listen")} goes with ${spelt("distributed")}`
  if (serverAddress(listen) === undefined) return `${spelt("listen")} ${listen}: expected HOST or HOST:PORT`
  if (distributed && workers > 1) {
    return `${spelt("workers")}: with ${spelt("distributed")}, each worker sets its own number of threads`
  }
  if (walks === undefined) {
    const stray = given("seed", "maxDepth")
    return stray && `${spelt(stray)} applies only to ${spelt("walks")}`
  }
  if (distributed) return `${spelt("walks")} and ${spelt("distributed")} cannot be combined`
  if (workers > 1)
    return `${spelt("workers")}: walks take one thread, so that a seed repeats them; start a run for each seed`
  if (given("maxStates"))
    return `${spelt("maxStates")} does not apply to ${spelt("walks")}: TLC counts no distinct states`
  const tooLarge = (["walks", "maxDepth"] as const).find((name) => (options[name] ?? 0) > most)
  return tooLarge && `${spelt(tooLarge)}: expected at most ${most}`
}

export function methodOf(options: TlcOptions): Method {
  const conflict = conflictIn(options)
  if (conflict !== undefined) throw new ProtocolError(conflict)
  const { distributed, maxDepth = 100, seed = 1, walks } = options
  if (walks !== undefined) return { kind: "walks", maxDepth, seed }
  return { kind: distributed ? "distributed" : "exhaustive" }
}
