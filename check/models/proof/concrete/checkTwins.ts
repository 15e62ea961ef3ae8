/**
 * The proof of the code reads some functions as their TLA+ counterparts, their twins, without reading their bodies.
 * This is the test of that assumption: each such function is run from its text on random inputs.
 */
import { runInNewContext } from "node:vm"
import { Random } from "../../../tools/support/Random.ts"
import { Modules, parseExpression, Untranslatable } from "../tla/index.ts"
import { Evaluator } from "./Evaluator.ts"
import { settingsConstants } from "./fromCode.ts"
import { loadCode } from "./loadCode.ts"
import { Samples } from "./Samples.ts"
import type { Code } from "./Samples.ts"
import { twins } from "./twins.ts"
import type { Call } from "./twins.ts"
import { equal, isRecord, isSequence, show } from "./values.ts"
import type { Value } from "./values.ts"

interface Trusted {
  readonly name: string
  /** The function's own name, for that operator of the specification; or a TLA+ expression in its parameters. */
  readonly twin: string
}

export interface TwinResult {
  readonly name: string
  /** The number of inputs on which the function agreed with its twin. */
  readonly cases: number
  /** An input on which it differs, with both results. The text has several lines. */
  readonly mismatch?: string
}

export interface TwinOptions {
  readonly trusted: ReadonlyArray<Trusted>
  readonly seed?: number | undefined
}

const modules = ["Server", "Message", "Replication", "Membership"]

/** For each round, the longest run of new entries. A page has 128. */
const scales = [2, 6, 300].flatMap((scale) => Array.from({ length: scale < 100 ? 60 : 200 }, () => scale))

/** A function with an endless loop is stopped after this time. All tests together take about a second. */
const limitSeconds = 120

/**
 * Tests the trusted functions, up to the first round with a mismatch. Throws `Untranslatable` if a function has no
 * test, or if the test cannot be completed.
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
  const isWrong = () => results.some(({ mismatch }) => mismatch !== undefined)
  const texts = Object.fromEntries(modules.map((name) => `spec/${name}.tla`).map((path) => [path, sources.read(path)]))
  let activity = "loading src/raft"

  const run = (): void => {
    const code = loadCode((path) => sources.read(path), modules.map((name) => `src/raft/${name}.ts`)) as Code
    const samples = new Samples(code, new Random(seed))
    let settings = samples.settings()
    const spec = new Evaluator(new Modules(texts), settingsConstants(() => settings))
    const expressions = trusted.map(({ name, twin }) => twin === name ? undefined : parseExpression(twin))
    for (const scale of scales) {
      activity = "building a log"
      samples.advance(scale)
      settings = samples.settings()
      results.forEach(({ cases, name }, n) => {
        activity = `testing ${name}`
        const call = twins[name]!(code, samples, settings)
        if (call === undefined) return
        const expression = expressions[n]
        const wanted = expression ? spec.value(expression, call.input) : spec.call(name, ...Object.values(call.input))
        const mismatch = mismatchOf(name, call, wanted, { ...settings })
        results[n] = mismatch === undefined ? { name, cases: cases + 1 } : { name, cases, mismatch }
      })
      // Later logs would be built by a wrong function, and mismatches on them would mislead.
      if (isWrong()) return
    }
  }
  try {
    runInNewContext("run()", { run }, { timeout: limitSeconds * 1000 })
  } catch (error) {
    if (!isWrong()) untested(`the trusted functions are not tested: ${activity} failed: ${reasonOf(error)}`)
  }
  for (const { cases, name } of results) {
    if (cases === 0 && !isWrong()) untested(`${name} is trusted, but was never called`)
  }
  return results
}

const reasonOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

const mismatchOf = (name: string, { actual, input }: Call, wanted: Value, settings: Value): string | undefined => {
  let difference: string
  try {
    const found = actual()
    if (equal(found, wanted)) return undefined
    difference = firstDifference("result", found, wanted)
  } catch (error) {
    difference = reasonOf(error)
  }
  // The code reads the settings from a server.
  const shown = "s" in input ? { ...input, Settings: settings } : input
  return [
    `${name}(${Object.keys(input).join(", ")}) differs from its TLA+ counterpart: ${difference}`,
    ...Object.entries(shown).map(([parameter, value]) => `  ${parameter} = ${show(value)}`)
  ].join("\n")
}

/** The innermost part at which two unequal values differ. */
const firstDifference = (path: string, found: Value, wanted: Value): string => {
  if (isRecord(found) && isRecord(wanted)) {
    const name = Object.keys(wanted).find((key) => found[key] !== undefined && !equal(found[key], wanted[key]!))
    if (name !== undefined) return firstDifference(`${path}.${name}`, found[name]!, wanted[name]!)
  }
  if (isSequence(found) && isSequence(wanted)) {
    if (found.length !== wanted.length) return firstDifference(`Len(${path})`, found.length, wanted.length)
    const n = found.findIndex((x, at) => !equal(x, wanted[at]!))
    return firstDifference(`${path}[${n + 1}]`, found[n]!, wanted[n]!)
  }
  return `${path} is ${show(found)}, expected ${show(wanted)}`
}
