/** Begins a run and steps it. This is the one interpreter of commands. */
import type { Around, RaftMoment } from "./Moment.ts"
import { beginRaft, stepRaft } from "./RaftRun.ts"
import { Refused, ScriptError } from "./Script.ts"

export type Moment = RaftMoment

/** The id in a line `mutant ID`; `undefined` for any other line. */
export const mutantIn = (line: string): string | undefined => {
  if (!/^mutant(\s|$)/.test(line)) return undefined
  const id = /^mutant\s+([\w-]+)$/.exec(line)?.[1]
  if (id === undefined) throw new ScriptError(`expected "mutant ID", found "${line}"`)
  return id
}

/** The first moment of a run. `lines` are an optional `mutant ID`, then `servers n` and its settings. */
export const begin = (lines: ReadonlyArray<string>): Moment => {
  const setup = lines.map((line) => line.trim())
  const mutant = mutantIn(setup[0] ?? "")
  const first = beginRaft(mutant === undefined ? setup : setup.slice(1))
  return mutant === undefined ? first : { ...first, setup, mutant }
}

/**
 * The moments that a command leads to: one for an event, several for a macro such as `elect`. Throws a `ScriptError`
 * whose one line says why the command is malformed or does nothing.
 */
export const step = <M extends Moment>(moment: M, command: string, around: Around = (run) => run()): Array<M> =>
  stepRaft(moment, command.trim(), around) as Array<M>

/** Why `step` refuses the command; `undefined` if it accepts it. */
export const whyNot = (moment: Moment, command: string): string | undefined => {
  try {
    step(moment, command)
    return undefined
  } catch (error) {
    if (error instanceof ScriptError) return error instanceof Refused ? error.why : error.message
    throw error
  }
}
