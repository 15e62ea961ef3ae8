/** The tables of flags in docs/reference/commands.md, made of the commands themselves: `node test/correspondence/flags.ts` writes them. */
import * as Option from "effect/Option"
import type * as Command from "effect/cli/Command"
import type { FlagDoc, HelpDoc } from "effect/cli/HelpDoc"
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

const commands = new URL("../../cli/commands/", import.meta.url)
export const file = fileURLToPath(new URL("../../docs/reference/commands.md", import.meta.url))

/** Said once on the page, for all commands that have them. */
const common = ["html", "json"]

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

const row = ({ description, name, type }: FlagDoc, only: string): string => {
  const text = Option.getOrElse(description, () => "").replaceAll("|", "\\|")
  return `| \`--${name}${type === "boolean" ? "" : ` ${type.toUpperCase()}`}\` | ${only}${text} |`
}

/** One table for some commands; a flag that not all of them have says which do. */
const table = (names: ReadonlyArray<string>, all: ReadonlyMap<string, ReadonlyArray<FlagDoc>>): string => {
  const owners = new Map<string, { readonly flag: FlagDoc; readonly names: Array<string> }>()
  for (const name of names) {
    const flags = all.get(name)
    if (flags === undefined) throw new Error(`${file}: there is no command ${name}`)
    for (const flag of flags) {
      const known = owners.get(flag.name)
      if (known === undefined) owners.set(flag.name, { flag, names: [name] })
      else known.names.push(name)
    }
  }
  const rows = Array.from(owners.values())
    .filter(({ flag }) => !common.includes(flag.name))
    .map((one) =>
      row(one.flag, one.names.length === names.length ? "" : `${one.names.map((name) => `\`${name}\``).join(", ")}: `)
    )
  return ["| flag | description |", "|---|---|", ...rows].join("\n")
}

const places = /<!-- flags of (.+?) -->\n[^]*?<!-- end of flags -->/g

/** The page as it should be. */
export const withFlags = async (page: string): Promise<string> => {
  const all = await allFlags()
  return page.replaceAll(
    places,
    (_, names: string) => `<!-- flags of ${names} -->\n${table(names.split(", "), all)}\n<!-- end of flags -->`
  )
}

/** The commands whose flags the page has no table for. */
export const commandsWithout = async (page: string): Promise<ReadonlyArray<string>> => {
  const there = Array.from(page.matchAll(places), ([, names]) => names!.split(", ")).flat()
  return Array.from(await allFlags()).flatMap(([name, flags]) =>
    !there.includes(name) && flags.some((flag) => !common.includes(flag.name)) ? [name] : []
  )
}

if (import.meta.main) writeFileSync(file, await withFlags(readFileSync(file, "utf8")))
