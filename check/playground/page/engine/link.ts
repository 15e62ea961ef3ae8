/**
 * Links compiled modules, and records the calls of rules. `link` and `tracer` refer to nothing outside themselves, so
 * a worker can get them as text: `${link}`.
 */
import type { Texts } from "../../Data.ts"
import type { Coverage, Covered } from "../../search/Search.ts"
import type * as api from "./api.ts"

export type Engine = typeof api

/** One call of a top-level function of a rule file. */
export interface Call {
  readonly file: string
  readonly name: string
  /** The number of recorded calls around this one. */
  readonly depth: number
  readonly args: ReadonlyArray<unknown>
  result?: unknown
  /** The last value at each site that was reached, by index in `sitesOf(file).sites`, in the order of evaluation. */
  readonly seen: Map<number, unknown>
}

export interface Recorded<A> {
  readonly result: A
  /** In the order in which the calls began. */
  readonly calls: ReadonlyArray<Call>
}

type Rule = (...args: Array<unknown>) => unknown

/** The probes that compiled rules call, and the way to read them. */
export interface Tracer extends Coverage {
  readonly at: (site: number, line: number, value: unknown) => unknown
  /** One turn of a loop. */
  readonly turn: (line: number) => void
  readonly rule: (file: string, name: string, line: number, rule: Rule) => Rule
  readonly record: <A>(run: () => A) => Recorded<A>
}

/**
 * A rule that throws, changes a state, or exceeds a million calls and loop turns, throws a `RuleError` that begins with
 * `file:line`.
 */
export const tracer = (): Tracer => {
  let calls: Array<Call> | undefined
  let current: Call | undefined
  const coverage: Array<Covered> = []
  let isCovering = false
  let reached: Set<number> | undefined
  let [depth, fuel, line] = [0, 1e6, 0]
  const turn = (at: number): void => {
    line = at
    if (--fuel < 0) throw new Error("the rule does not terminate")
  }
  const freeze = (value: unknown): void => {
    if (typeof value === "object" && !Object.isFrozen(value)) Object.values(Object.freeze(value!)).forEach(freeze)
  }
  const placed = (file: string, error: unknown): Error => {
    if (error instanceof Error && error.name === "RuleError") return error
    const reason = error instanceof Error ? error.message : String(error)
    const isWrite = error instanceof TypeError && /read.?only|not extensible|delete|non-configurable/.test(reason)
    const advice = isWrite
      ? `a rule must not change its arguments; make a copy, as in { ...s, role: "follower" }. `
      : ""
    return Object.assign(new Error(`${file}:${line}: ${advice}${reason}`), { name: "RuleError" })
  }
  return {
    turn,
    coverage,
    at: (site, at, value) => {
      line = at
      reached?.add(site)
      current?.seen.delete(site)
      current?.seen.set(site, value)
      return value
    },
    rule: (file, name, first, rule) => {
      const covered: Covered = { file, name, hasRun: false, sites: new Set() }
      coverage.push(covered)
      const traced: Rule = (...args) => {
        const [outer, outerLine, outerReached] = [current, line, reached]
        covered.hasRun ||= isCovering
        reached = isCovering ? covered.sites : undefined
        const call: Call | undefined = calls && { file, name, depth, args, seen: new Map() }
        if (call !== undefined) calls?.push(call)
        current = call
        // The steps of a run share their states. Inner calls may get a copy that their caller is still building.
        if (depth === 0) args.forEach(freeze)
        depth++
        try {
          turn(first)
          const result = rule(...args)
          if (call !== undefined) call.result = result
          return result
        } catch (error) {
          throw placed(file, error)
        } finally {
          current = outer
          line = outerLine
          reached = outerReached
          if (--depth === 0) fuel = 1e6
        }
      }
      return Object.freeze(Object.defineProperty(traced, "name", { value: name }))
    },
    cover: async (run) => {
      isCovering = true
      try {
        return await run()
      } finally {
        isCovering = false
      }
    },
    skip: (run) => {
      const outer = isCovering
      isCovering = false
      try {
        return run()
      } finally {
        isCovering = outer
      }
    },
    record: (run) => {
      const outer = calls
      const own: Array<Call> = calls = []
      try {
        return { result: run(), calls: own }
      } finally {
        calls = outer
      }
    }
  }
}

/** Runs the modules that `api` needs, each once. Modules that were compiled with probes need a tracer. */
export const link = (code: Texts, probes?: Tracer): Engine => {
  const made = new Map<string, object>()
  const load = (file: string): object => {
    const known = made.get(file)
    if (known !== undefined) return known
    if (!Object.hasOwn(code, file)) throw new Error(`the playground has no module ${file}`)
    const exports = Object.defineProperty({}, "__esModule", { value: true, configurable: true })
    made.set(file, exports)
    const require = (path: string): object =>
      load(path.startsWith(".") ? new URL(path, `file:///${file}`).pathname.slice(1) : path)
    new Function("require", "exports", "$probe", `"use strict";${code[file]}`)(require, exports, probes)
    return exports
  }
  return load("api") as Engine
}
