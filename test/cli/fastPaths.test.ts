// Goal: a fast path takes only arguments that mean the same to the full command line.
// Method: give random arguments to both parsers of a command's table, and compare the values.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Argument from "effect/cli/Argument"
import * as CliOutput from "effect/cli/CliOutput"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { flagNameOf, parseQuickly } from "../../cli/common/FlagTable.ts"
import { fullFlags, plainValues } from "../../cli/common/fullFlags.ts"
import { verifyFlags } from "../../cli/common/verifying.ts"
import { exploreFlags } from "../../cli/protocols/exploreFlags.ts"
import { long } from "../support/long.ts"

const parseFully = async (table, args) => {
  let parsed = "refused"
  const parameters = { positionals: Argument.variadic(Argument.String("file")), ...fullFlags(table) }
  const command = Command.make("command", parameters, (flags) =>
    Effect.sync(() => {
      parsed = { positionals: flags.positionals, values: plainValues(table, flags) }
    }))
  await Effect.runPromiseExit(
    Command.runWith(command, { version: "0" })(args).pipe(
      Effect.provide(CliOutput.layerPresenter({ present: () => Effect.void })),
      Effect.provide(NodeServices.layer)
    )
  )
  return parsed
}

const word = fc.constantFrom(..."a.ts|0|1|007|1.5|1e3|-1|9007199254740993|true|no|-|--|-x|a=b|".split("|"))

const argumentsFor = (table) => {
  const flags = Object.entries(table).map(([key, { type }]) => {
    const flag = `--${flagNameOf(key)}`
    const value = Array.isArray(type) ? fc.oneof(fc.constantFrom(...type), word) : word
    return fc.oneof(fc.constant([flag]), value.map((text) => [flag, text]), value.map((text) => [`${flag}=${text}`]))
  })
  return fc.array(fc.oneof(word.map((text) => [text]), fc.oneof(...flags)), { maxLength: 4 }).map((all) => all.flat())
}

test.each([["verify", verifyFlags], ["explore", exploreFlags]])(
  "both parsers of %s give the same values, for each of its flags",
  long,
  async (_, table) => {
    const compared = new Set()
    await fc.assert(
      fc.asyncProperty(argumentsFor(table), async (args) => {
        const quick = parseQuickly(table, args)
        if (quick === undefined) return
        expect(quick).toEqual(await parseFully(table, args))
        for (const argument of args) compared.add(argument.split("=")[0])
      }),
      { numRuns: 3000 }
    )
    expect(Object.keys(table).filter((key) => !compared.has(`--${flagNameOf(key)}`))).toEqual([])
  }
)
