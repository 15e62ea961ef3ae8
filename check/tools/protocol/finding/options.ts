/** The options of every tool, and the check that each tool starts with. */
import { givenNames, kinds, misspeltField, tagOf, wrongField, wrongValue } from "../../support/fields.ts"
import type { Kinds } from "../../support/fields.ts"
import { ProtocolError } from "../values/ProtocolError.ts"
import { audits } from "./Audit.ts"
import type { Finding } from "./Finding.ts"

const { boolean, count, listener, path, positive, signal, string, strings } = kinds
const limits = { timeoutMs: positive, memoryMb: positive, maxStates: positive, signal, onProgress: listener }
const seed = {
  expected: "an integer from 0 to 4294967295",
  fits: (value: unknown): boolean => typeof value === "number" && value === value >>> 0
}
const audit = {
  expected: `one of ${audits.join(", ")}`,
  fits: (value: unknown): boolean => audits.some((level) => level === value)
}
const ofWalks = { walks: count, seed, maxDepth: count }
const ofModule = { config: path, library: strings, nil: string, jar: string, java: strings, resident: boolean, signal }

export const optionsOf = {
  explore: { deadlock: boolean, fingerprints: boolean, audit, ...ofWalks, ...limits },
  executions: { length: count },
  tla: { ...ofModule, onPrint: listener },
  tlc: {
    ...ofModule,
    workers: count,
    brief: boolean,
    ...ofWalks,
    distributed: boolean,
    listen: string,
    onNews: listener,
    ...limits
  },
  equal: {
    toSpec: kinds.function,
    fromSpec: kinds.function,
    hidden: strings,
    refines: boolean,
    exact: boolean,
    properties: boolean,
    ...limits
  },
  cover: { callTimeoutMs: positive, ...limits },
  follow: { unlogged: strings, maxUnlogged: count, ignore: strings, properties: boolean, ...limits },
  skeleton: { from: string, ...limits }
} as const satisfies Readonly<Record<string, Kinds>>

export type Tool = keyof typeof optionsOf

export const optionNames: ReadonlyArray<string> = [...new Set(Object.values(optionsOf).flatMap(Object.keys))]

/**
 * Refuses an option that no tool has, and a wrong value. One object may serve several tools, so another tool's option
 * is accepted, and the result is a note that names it. The exports of a twin's file may also serve as options.
 */
export const checkOptions = (tool: Tool, options: object): ReadonlyArray<string> => {
  const known: Kinds = optionsOf[tool]
  const problem = tagOf(options) === "Module"
    ? wrongValue(options, known) ?? misspeltField("export", options, known)
    : wrongField(tool, "option", options, known, optionNames)
  if (problem !== undefined) throw new ProtocolError(problem)
  const ignored = givenNames(options).filter((name) => optionNames.includes(name) && !Object.hasOwn(known, name))
  return ignored.length === 0 ? [] : [`options of other tools, which ${tool} ignores: ${ignored.join(", ")}`]
}

export const withNotes = <F extends Finding>(finding: F, notes: ReadonlyArray<string>): F =>
  notes.length === 0 ? finding : { ...finding, notes: [...finding.notes ?? [], ...notes] }

/** Runs a tool after `checkOptions`, and adds that note to its finding. */
export const withOptions = async <F extends Finding>(
  tool: Tool,
  options: object,
  run: () => Promise<F>
): Promise<F> => {
  const notes = checkOptions(tool, options)
  return withNotes(await run(), notes)
}
