/** `lockstep twin`: writes the types and the skeleton of a module's TypeScript twin. */
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import { json } from "../common/results.ts"
import { moduleFile, moduleFlags, moduleOf } from "../protocols/flags.ts"
import { writeTwin } from "../protocols/run.ts"

const file = Argument.String("file").pipe(
  Argument.withDescription("the file to write, which must not exist (default: the module's name with .ts)"),
  Argument.optional
)

export const twin = Command.make("twin", { module: moduleFile, file, ...moduleFlags, json }, (flags) =>
  writeTwin(
    moduleOf(flags.module, flags),
    Option.getOrElse(flags.file, () => flags.module.replace(/\.tla$/, ".ts")),
    flags.json
  ))
