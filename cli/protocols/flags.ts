/** The arguments and flags of the commands for a user's own module, twin, driver or log. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import type * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { badInput } from "../common/Ending.ts"
import { flagNameOf } from "../common/FlagTable.ts"
import { html } from "../common/html.ts"
import { json } from "../common/results.ts"
import { defaultMemoryMb } from "./Task.ts"
import type { ModuleFiles, Task } from "./Task.ts"

const optional = <A>(flag: Flag.Flag<A>, description: string) =>
  flag.pipe(Flag.withDescription(description), Flag.optional)

/** The first argument of the commands that take a built-in model or a file. */
export const modelOr = (file: string) =>
  Argument.String("model").pipe(Argument.withDescription(`model name, as listed by \`lockstep models\`; or ${file}`))

export const moduleFile = Argument.String("module").pipe(Argument.withDescription("your TLA+ module, a .tla file"))

export const moduleFlags = {
  config: optional(Flag.String("config"), "TLC configuration of your module (default: the module's name with .cfg)"),
  library: Flag.String("library").pipe(
    Flag.withDescription("directory of further modules that your module imports; repeat the flag for several"),
    Flag.atLeast(0)
  ),
  nil: optional(Flag.String("nil"), "the model value of your module that stands for null (default Nil)")
}

export const noProperties = Flag.Boolean("no-properties").pipe(
  Flag.withDescription("do not check your module's invariants and step properties"),
  Flag.withDefault(false)
)

export const findingFlags = {
  timeout: optional(Flag.Finite("timeout"), "time limit in seconds for your own files (default: none)"),
  memory: optional(
    Flag.Int("memory"),
    `memory limit of the process in MiB; at any limit the result is undecided (default ${defaultMemoryMb}; `
      + "for tlc: Java's heap, by default a quarter of the machine's memory)"
  ),
  maxStates: optional(Flag.Int("max-states"), "maximum number of states for your own files"),
  itf: optional(Flag.String("itf"), "write the counterexample for your own files to this file as an ITF trace"),
  html,
  json
}

export const walkFlags = {
  walks: optional(Flag.Int("walks"), "take this many random walks in your own file, instead of visiting every state"),
  seed: optional(Flag.Int("seed"), "random seed of --walks; the same seed gives the same walks (default 1)"),
  maxDepth: optional(
    Flag.Int("max-depth"),
    "maximum number of steps from an initial state (default: 100 for --walks, otherwise none)"
  )
}

/** The library's options for `walkFlags`. */
export const walkOptions = Effect.fnUntraced(function*(flags: Command.Command.Config.Infer<typeof walkFlags>) {
  const [walks, seed, maxDepth] = [flags.walks, flags.seed, flags.maxDepth].map(Option.getOrUndefined)
  for (const [flag, value] of Object.entries({ walks, "max-depth": maxDepth })) {
    if (value !== undefined && value < 1) return yield* badInput(`--${flag} ${value}: expected at least 1`)
  }
  if (seed !== undefined && walks === undefined) return yield* badInput("--seed applies only to --walks")
  if (seed !== undefined && seed !== seed >>> 0) return yield* badInput(`--seed ${seed}: expected 0 to 4294967295`)
  return { walks, seed, maxDepth }
})

export type FindingFlags = Command.Command.Config.Infer<typeof findingFlags>

/** No name of a model has a dot or a slash. */
export const isFile = (argument: string): boolean => /[./\\]/.test(argument)

export const moduleOf = (module: string, flags: Command.Command.Config.Infer<typeof moduleFlags>): ModuleFiles => ({
  module,
  config: Option.getOrUndefined(flags.config),
  library: flags.library,
  nil: Option.getOrUndefined(flags.nil)
})

type FlagValue = Option.Option<unknown> | ReadonlyArray<unknown> | boolean

const isGiven = (value: FlagValue): boolean =>
  typeof value === "boolean" ? value : Option.isOption(value) ? Option.isSome(value) : value.length > 0

/** The flag for an option of the library: `--max-depth` for `maxDepth`. */
export const flagOf = (option: string): string => `--${flagNameOf(option)}`

/** Refuses those of `flags` that were given: they apply only to another form of the command. */
export const onlyFor = (form: string, flags: Readonly<Record<string, FlagValue>>) => {
  const name = Object.keys(flags).find((key) => isGiven(flags[key]!))
  return name === undefined ? Effect.void : Effect.fail(badInput(`${flagOf(name)} applies only to ${form}`))
}

export const builtInModel = "a model of `lockstep models`, not to a file"

/** Runs the task and reports its finding. The commands load the code for that only when they need it. */
export const checkFiles = (task: Task, flags: FindingFlags) =>
  Effect.flatMap(Effect.promise(() => import("./run.ts")), ({ check }) => check(task, flags))
