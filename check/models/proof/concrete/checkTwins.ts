/**
 * The proof of the code reads some functions as their TLA+ counterparts, their twins, without reading their bodies.
 * This is the test of that assumption: each such function is run from its text on all inputs of a small scope, and on
 * random larger ones. A trusted function also gets inputs beyond each number in its text.
 */
import { runInNewContext } from "node:vm"
import { Random } from "../../../tools/support/Random.ts"
import { numbersIn } from "../code/index.ts"
import type { Helper } from "../code/index.ts"
import { Modules, Untranslatable } from "../tla/index.ts"
import { Comparison, reasonOf } from "./Comparison.ts"
import { beyond } from "./LargeScope.ts"
import { loadModules } from "./loadCode.ts"
import { Samples } from "./Samples.ts"
import type { Code } from "./Samples.ts"
import { twins } from "./twins.ts"
import type { Twin } from "./twins.ts"

export interface TwinResult {
  readonly name: string
  /** The number of inputs on which the function returned what its twin returns. */
  readonly cases: number
  /** An input on which it differs, with both results. The text has several lines. */
  readonly mismatch?: string
}

export interface TwinOptions {
  readonly trusted: ReadonlyArray<Helper>
  readonly seed?: number | undefined
}

const modules = ["Server", "Message", "Replication", "Membership"]

/** For each round, the longest run of new entries. A page has 128. */
const scales = [2, 6, 300].flatMap((scale) => Array.from({ length: scale < 100 ? 60 : 200 }, () => scale))

/** A function with an endless loop is stopped after this time. All tests together take a few seconds. */
const limitSeconds = 120

/**
 * Tests the trusted functions, up to the first mismatch. Throws `Untranslatable` if a function has no test, or if the
 * test cannot be completed.
 */
export const checkTwins = (
  sources: { read(path: string): string },
  { seed = 0, trusted }: TwinOptions
): ReadonlyArray<TwinResult> => {
  const untested = (reason: string): never => {
    throw new Untranslatable("", 0, reason)
  }
  for (const { name } of trusted) if (!Object.hasOwn(twins, name)) untested(`${name} is trusted, but has no test`)
  const results = trusted.map(({ name }): TwinResult => ({ name, cases: 0 }))
  const texts = Object.fromEntries(modules.map((name) => `spec/${name}.tla`).map((path) => [path, sources.read(path)]))
  let activity = "loading src/raft"

  const run = (): void => {
    const paths = [...modules, "Pages"].map((name) => `src/raft/${name}.ts`)
    const loaded = loadModules((path) => sources.read(path), paths)
    // Another module may have a constant of the same name as a trusted function.
    const own = trusted.map(({ module, name }) => [name, loaded[modules.indexOf(module)]![name]])
    const code = Object.assign({}, ...loaded.toReversed(), Object.fromEntries(own)) as Code
    if (!(code.pageLength > 0)) throw new Error("Pages.ts has no pageLength")
    const comparison = new Comparison(code, new Modules(texts))
    const agree = (inputsOf: (twin: Twin, entry: Helper) => Iterable<ReadonlyArray<unknown>>): boolean =>
      trusted.every((entry, n) => {
        const { name } = entry
        activity = `testing ${name}`
        return Iterator.from(inputsOf(twins[name]!, entry)).every((args) => {
          const outcome = comparison.of(entry, args)
          const { cases } = results[n]!
          if (outcome === "equal") results[n] = { name, cases: cases + 1 }
          else if (outcome !== "thrown") results[n] = { name, cases, ...outcome }
          return typeof outcome === "string"
        })
      })
    // Later logs would be built by a wrong function, and mismatches on them would mislead.
    if (!agree((twin) => twin.small(code))) return
    const samples = new Samples(code, new Random(seed))
    for (const scale of scales) {
      activity = "building a log"
      samples.advance(scale)
      if (!agree((twin) => [twin.random(samples)])) return
    }
    agree(function*(_, entry) {
      for (const n of numbersIn(sources, entry)) yield* beyond(code, Object.values(entry.parameters), n)
    })
  }
  try {
    runInNewContext("run()", { run }, { timeout: limitSeconds * 1000 })
  } catch (error) {
    if (error instanceof Untranslatable) throw error
    untested(`the trusted functions are not tested: ${activity} failed: ${reasonOf(error)}`)
  }
  const idle = results.find(({ cases }) => cases === 0)
  if (idle !== undefined && results.every(({ mismatch }) => mismatch === undefined)) {
    untested(`${idle.name} is trusted, but has never returned`)
  }
  return results
}
