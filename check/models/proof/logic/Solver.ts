/** Z3, from its makers' npm package. Limits count Z3's own steps, so a verdict does not depend on the machine. */
import { createRequire } from "node:module"

export interface Answer {
  readonly verdict: "unsat" | "sat" | "unknown"
  /** The resources used, in the unit of the option `rlimit`. */
  readonly steps: number
  /** The output of the commands in `then`. */
  readonly more: string
}

export type SolverOptions = Readonly<Record<string, string | number | boolean>>

export interface Solver {
  readonly version: string
  /** Checks the assertions of an SMT-LIB script in a new context, then runs the commands for that verdict, if any. */
  ask(text: string, options: SolverOptions, then?: Partial<Record<Answer["verdict"], string>>): Promise<Answer>
}

/** The optional package z3-solver is not installed. */
export class SolverMissing extends Error {
  override readonly name = "SolverMissing"
  override readonly message = "the package z3-solver is not installed"
}

/** The part of the package that is used. It is declared here so that the project compiles without the package. */
interface Package {
  readonly Z3: {
    mk_config(): number
    del_config(config: number): void
    mk_context(config: number): number
    del_context(context: number): void
    get_full_version(): string
    global_param_reset_all(): void
  }
  /** The Emscripten module. */
  readonly em: {
    readonly HEAPU8: Uint8Array
    _malloc(size: number): number
    _free(pointer: number): void
    ccall(name: string, returns: "string", types: readonly string[], args: readonly number[]): string
  }
}

const load = (): Promise<Package> => {
  const require = createRequire(import.meta.url)
  try {
    require.resolve("z3-solver")
  } catch {
    throw new SolverMissing()
  }
  return (require("z3-solver") as { init(): Promise<Package> }).init()
}

/**
 * Runs commands on this thread. The package's own wrapper starts a thread for each call. `ccall` is not a documented
 * part of the package, so package.json fixes its version.
 */
const run = ({ em }: Package, context: number, commands: string): string => {
  const bytes = new TextEncoder().encode(`${commands}\0`)
  const pointer = em._malloc(bytes.length)
  em.HEAPU8.set(bytes, pointer)
  const output = em.ccall("Z3_eval_smtlib2_string", "string", ["number", "number"], [context, pointer])
  em._free(pointer)
  return output
}

/** Z3 skips a command that has an error, and continues. A verdict after that would be about another script. */
const withoutErrors = (output: string): string => {
  if (output.includes("(error")) throw new Error(`Z3 rejected a query: ${output.trim()}`)
  return output
}

/** Rejects with `SolverMissing` if Z3 is not installed. */
export const startSolver = async (): Promise<Solver> => {
  const z3 = await load()
  const { Z3 } = z3
  const ask: Solver["ask"] = async (text, options, then = {}) => {
    // Most options are global in Z3, and would otherwise outlast their question.
    Z3.global_param_reset_all()
    const config = Z3.mk_config()
    const context = Z3.mk_context(config)
    Z3.del_config(config)
    try {
      const settings = Object.entries(options).map(([name, value]) => `(set-option :${name} ${value})`).join("")
      const output = withoutErrors(run(z3, context, `${settings}\n${text}\n(check-sat)(get-info :rlimit)`))
      const parts = /^(unsat|sat|unknown)\n\(:rlimit (\d+)\)\n$/.exec(output)
      if (parts === null) throw new Error(`Z3 gave an unexpected answer: ${output.trim()}`)
      const verdict = parts[1] as Answer["verdict"]
      const commands = then[verdict]
      const more = commands === undefined ? "" : withoutErrors(run(z3, context, commands))
      return { verdict, steps: Number(parts[2]), more }
    } finally {
      Z3.del_context(context)
    }
  }
  return { version: Z3.get_full_version(), ask }
}
