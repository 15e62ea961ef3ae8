/**
 * The server of TLC's distributed mode. The server stores the states found, and workers on any machine compute their
 * successors (Join.ts). They communicate by Java RMI, without encryption or authentication.
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Runtime from "effect/Runtime"
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { createServer } from "node:net"
import { resolve } from "node:path"
import { textOf } from "../../../../src/wire/Address.ts"
import type { Address } from "../../../../src/wire/Address.ts"
import { runTlc } from "../Tlc.ts"
import type { TlcResult, TlcRun } from "../Tlc.ts"
import { mainOf } from "./Main.ts"

/** Nobody can listen there: the port is in use, or the address isn't one of this machine. */
export class CannotListen extends Data.TaggedError("CannotListen")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 2
}

const canListen = ({ host, port }: Address) =>
  Effect.tryPromise({
    try: async () => {
      const server = createServer().listen(port, host)
      await once(server, "listening")
      server.close()
      await once(server, "close")
    },
    catch: (error) =>
      new CannotListen({ message: `can't listen on ${textOf({ host, port })}: ${(error as Error).message}` })
  })

/** What happens at a server: it can be joined; a thread of a worker has come, or gone. */
export type News = "ready" | "joined" | "lost"

const newsOf = (line: string): News | undefined =>
  /^TLC server at .* is ready/.test(line)
    ? "ready"
    : /^Registration for worker at .* completed/.test(line)
    ? "joined"
    : /^TLC worker .* disconnected/.test(line)
    ? "lost"
    : undefined

/** A result in this mode. "undecided": no violation was found, but the properties in `unchecked` may have one. */
export interface DistributedResult extends Omit<TlcResult, "outcome"> {
  readonly outcome: TlcResult["outcome"] | "undecided"
  readonly unchecked?: ReadonlyArray<string>
}

/** The words that begin a section of a configuration. */
const sections = new RegExp(
  "\\b(CONSTANTS?|INIT|NEXT|SPECIFICATION|INVARIANTS?|PROPERTY|PROPERTIES|(?:ACTION_)?CONSTRAINTS?|VIEW|SYMMETRY"
    + "|CHECK_DEADLOCK|POSTCONDITIONS?|ALIAS)\\b"
)

/** The names under PROPERTY and PROPERTIES in a configuration. */
const propertiesIn = (config: string): ReadonlyArray<string> => {
  const parts = config.replace(/"[^"\n]*"|\\\*.*|\(\*[^]*?\*\)/g, " ").split(sections)
  return parts.flatMap((part, n) => n % 2 === 0 && parts[n - 1]?.startsWith("PROPERT") ? part.match(/\S+/g) ?? [] : [])
}

/** Workers check action properties only on steps into new states, and temporal properties not at all. */
const qualified = (found: TlcResult, { config, dir, module }: TlcRun): DistributedResult => {
  const unchecked = propertiesIn(readFileSync(resolve(dir, config ?? `${module}.cfg`), "utf8"))
  if (unchecked.length === 0) return found
  const message = "all invariants hold; this mode skips steps into known states, so run without --distributed to check "
    + unchecked.join(", ")
  return { ...found, outcome: "undecided", unchecked, message }
}

/** The lines in which the server for the model `name` tells its news. */
export const newsLines = (name: string, address: Address): (news: News) => string => {
  let workers = 0
  return (news) => {
    if (news === "ready") return `${name}: waiting for workers: lockstep tlc --join ${textOf(address)}`
    workers += news === "joined" ? 1 : -1
    return `${name}: a worker's thread has ${news === "joined" ? "joined" : "gone"}, ${workers} now`
  }
}

/**
 * Runs TLC as `runTlc` does, with the work done by those who join. All modules must be in the run's folder. Fails as
 * `runTlc` does, and when nobody can listen there. In this mode TLC forgets how it got to a violation: a counterexample is its
 * last step, and has no name.
 */
export const runServer = Effect.fnUntraced(function*(run: TlcRun, listen: Address, onNews: (news: News) => void) {
  yield* canListen(listen)
  return yield* runTlc({
    ...run,
    main: yield* mainOf(run.jar, "TLCServer", listen.host, listen.port),
    // ExportedSet.java needs -fpbits.
    options: [...run.options ?? [], "-fpbits", "0"],
    onLine: (line) => {
      run.onLine?.(line)
      const news = newsOf(line)
      if (news !== undefined) onNews(news)
    }
  })
}, Effect.scoped)

/** `runServer` for a built-in model, with a result that says what this mode leaves open. */
export const serveTlc = Effect.fnUntraced(function*(run: TlcRun, listen: Address, onNews: (news: News) => void) {
  // This mode doesn't heed the configuration's CHECK_DEADLOCK.
  const found = yield* runServer({ ...run, options: ["-deadlock"] }, listen, onNews)
  const result: DistributedResult = found.outcome === "ok"
    ? qualified(found, run)
    : found.outcome === "error" && found.counterexample !== undefined
    ? { ...found, message: "the last step; what it violates, the worker that took it has said" }
    : found
  return result
})
