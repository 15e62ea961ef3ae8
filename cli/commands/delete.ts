/** `lockstep delete`: a key is gone. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import { askAndTell, flags } from "../common/askingCommand.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to delete"))

export const remove = Command.make("delete", { key, ...flags }, ({ key, ...given }) => askAndTell({ op: "delete", key }, given))
