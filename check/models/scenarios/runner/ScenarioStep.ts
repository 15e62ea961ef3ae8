/** Begins a run and steps it. This is the one interpreter of commands. */
import { beginModel, stepModel } from "./ModelRun.ts"
import type { ModelMoment } from "./ModelRun.ts"
import { directly } from "../story/Moment.ts"
import type { Around, RaftMoment } from "../story/Moment.ts"
import { beginRaft, stepRaft } from "../story/RaftRun.ts"
import { Impossible, Refused, ScriptError } from "../story/Script.ts"

export type Moment = RaftMoment | ModelMoment

/** Runs of models refuse a command with a plain `Error`; this gives it the class that callers expect. */
const refusingAs = <A>(Refusal: typeof ScriptError, run: () => A): A => {
  try {
    return run()
  } catch (error) {
    throw error instanceof Error && error.constructor === Error ? new Refusal(error.message) : error
  }
}

/** The id in a line `mutant ID`; `undefined` for any other line. */
export const mutantIn = (line: string): string | undefined => {
  if (!/^mutant(\s|$)/.test(line)) return undefined
  const id = /^mutant\s+([\w-]+)$/.exec(line)?.[1]
  if (id === undefined) throw new ScriptError(`expected "mutant ID", found "${line}"`)
  return id
}

/** The first moment of a run. `lines` are an optional `mutant ID`, then `model NAME` or `servers n` with settings. */
export const begin = (lines: ReadonlyArray<string>): Moment => {
  const setup = lines.map((line) => line.trim())
  const mutant = mutantIn(setup[0] ?? "")
  const rest = mutant === undefined ? setup : setup.slice(1)
  const first = /^model(\s|$)/.test(rest[0] ?? "") ? refusingAs(ScriptError, () => beginModel(rest)) : beginRaft(rest)
  return mutant === undefined ? first : { ...first, setup, mutant }
}

/**
 * The moments that a command leads to: one for an event, several for a macro such as `elect`. Throws a `ScriptError`
 * whose one line says why the command is malformed or does nothing.
 */
export const step = <M extends Moment>(moment: M, command: string, around?: Around): Array<M> => {
  if (moment.kind === "raft") return stepRaft(moment, command.trim(), around ?? directly) as Array<M>
  return [refusingAs(Impossible, () => stepModel(moment, command, around))] as Array<M>
}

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
