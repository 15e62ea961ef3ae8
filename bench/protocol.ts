/**
 * Benchmark of `explore` and `equal` beside TLC, on six models. The figures are CPU times, with child processes.
 * Run `node bench/protocol.ts [--quick] [--json]`.
 */
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import { execFileSync } from "../check/tools/support/childProcess.ts"
import { grouped } from "../check/tools/support/figures.ts"
import { modelsOf } from "./protocol/models.ts"
import { byLockstep, byTlc, withJar, writeModel } from "./protocol/runs.ts"
import type { Run } from "./protocol/runs.ts"

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const smallTwin = pathOf("../examples/protocols/two-phase-commit/twin.ts")

export interface ProtocolFigures {
  readonly model: string
  readonly shape: string
  readonly states: number
  /** TLC with one worker. */
  readonly tlcSeconds: number
  /** The call of `explore`, without startup. */
  readonly callSeconds: number
  /** The command `lockstep explore`. */
  readonly commandSeconds: number
  /** The same with `--audit quick`. */
  readonly quickSeconds: number
  /** The command on the same model with spreads, if the model uses `structuredClone` or Immer. */
  readonly spreadSeconds?: number
  readonly bytesPerState: number
  /** The command `lockstep equal`, which is measured on two-phase commit only. */
  readonly equalSeconds?: number
}

type Counted = Pick<Run, "states" | "seconds">

/** The result of a script in `protocol/`, from a new process. */
const byScript = <R extends Counted>(script: string, module: string, quick: boolean): R => {
  const args = [pathOf(`protocol/${script}`), module, ...quick ? ["--quick"] : []]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })) as R
}

/** Throws if Lockstep and TLC count different numbers of states. */
export const measureProtocols = (quick: boolean): Promise<ReadonlyArray<ProtocolFigures>> =>
  withJar((directory, jar) => {
    // The first command fills Node's compile cache.
    if (!quick) byLockstep(directory, ["explore", smallTwin])
    return Object.entries(modelsOf(quick)).map(([module, { shape, title, withSpreads }]) => {
      console.error(`measuring ${title}`)
      writeModel(directory, module, quick)
      const tlc = byTlc(directory, jar, module)
      const secondsOf = ({ seconds, states }: Counted): number => {
        if (states !== tlc.states) throw new Error(`${title}: Lockstep finds ${states} states, and TLC ${tlc.states}`)
        return seconds
      }
      const call = byScript<Counted & { readonly bytesPerState: number }>("explore.ts", module, quick)
      return {
        model: title,
        shape,
        states: tlc.states,
        tlcSeconds: tlc.seconds,
        callSeconds: secondsOf(call),
        commandSeconds: secondsOf(byLockstep(directory, ["explore", "twin.mjs"])),
        quickSeconds: secondsOf(byLockstep(directory, ["explore", "twin.mjs", "--audit", "quick"])),
        ...withSpreads && { spreadSeconds: secondsOf(byLockstep(directory, ["explore", "spreads.mjs"])) },
        bytesPerState: call.bytesPerState,
        ...module === "Commit"
          && { equalSeconds: secondsOf(byLockstep(directory, ["equal", "Commit.tla", "twin.mjs"])) }
      }
    })
  })

const textOf = (figures: ProtocolFigures): string => {
  const { bytesPerState, callSeconds, commandSeconds, equalSeconds, model, shape, states, tlcSeconds } = figures
  const line = (name: string, seconds: number): string => {
    const ratio = seconds < tlcSeconds
      ? `${(tlcSeconds / seconds).toFixed(1)}× less than TLC`
      : `${(seconds / tlcSeconds).toFixed(1)}× TLC's`
    return `  ${name.padEnd(28)}${seconds.toFixed(2)} s: ${ratio}`
  }
  return [
    `${model} (${shape}): ${grouped(states)} states, ${grouped(bytesPerState)} bytes each; CPU time`,
    `  ${"TLC, 1 worker".padEnd(28)}${tlcSeconds.toFixed(2)} s`,
    line("explore(), without startup", callSeconds),
    line("lockstep explore", commandSeconds),
    line("with --audit quick", figures.quickSeconds),
    ...figures.spreadSeconds === undefined ? [] : [line("with spreads", figures.spreadSeconds)],
    ...equalSeconds === undefined ? [] : [line("lockstep equal", equalSeconds)]
  ].join("\n")
}

export const protocols = async (quick = false): Promise<string> =>
  (await measureProtocols(quick)).map(textOf).join("\n")

if (import.meta.main) {
  const { json, quick = false } =
    parseArgs({ options: { json: { type: "boolean" }, quick: { type: "boolean" } } }).values
  console.log(json ? JSON.stringify(await measureProtocols(quick)) : await protocols(quick))
}
