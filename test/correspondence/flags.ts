/** The flags that the commands declare. */
import type * as Command from "effect/cli/Command"
import type { FlagDoc, HelpDoc } from "effect/cli/HelpDoc"
import { readdirSync } from "node:fs"

const commands = new URL("../../cli/commands/", import.meta.url)

/** What `--help` is made of; effect has it on each command, though not in its type. */
const flagsOf = (command: Command.Command.Any): ReadonlyArray<FlagDoc> =>
  (command as unknown as { buildHelpDoc: (path: ReadonlyArray<string>) => HelpDoc }).buildHelpDoc([]).flags

/** The flags of every command, by the words that call it: `admin status`. */
export const allFlags = async (): Promise<ReadonlyMap<string, ReadonlyArray<FlagDoc>>> => {
  const found = new Map<string, ReadonlyArray<FlagDoc>>()
  const add = (words: string, command: Command.Command.Any): void => {
    const children = command.subcommands.flatMap((group) => [...group.commands])
    if (children.length === 0) found.set(words, flagsOf(command))
    for (const child of children) add(`${words} ${child.name}`, child)
  }
  for (const name of readdirSync(commands)) {
    for (
      const command of Object.values(await import(new URL(name, commands).href) as Record<string, Command.Command.Any>)
    ) add(command.name, command)
  }
  return found
}
