/** `lockstep get`: a key's value. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { readModes } from "../../src/client/ReadMode.ts"
import { askAndTell, flags } from "../common/askingCommand.ts"
import { fullFlags } from "../common/fullFlags.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to read"))
const read = Flag.Literals("read", readModes).pipe(
  Flag.withDescription("read mode; docs/reference/store.md has the guarantees of each (default: linearizable)"),
  Flag.optional
)
const { raw } = fullFlags({ raw: { type: "boolean", description: "print no newline after the value" } })

export const get = Command.make(
  "get",
  { key, read, raw, ...flags },
  ({ key, ...given }) => askAndTell({ op: "get", key }, given)
)
