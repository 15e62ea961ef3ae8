/** What `--help` shows before the flags, so that a student finds the first commands to run. */
import type { HelpDoc, SubcommandDoc, SubcommandGroupDoc } from "effect/cli/HelpDoc"

export const learningHeading = "LEARNING RAFT (the course begins with docs/learn/raft-from-the-start.md)"

/** A use of `drive`, which the help lists under another heading. */
const starter: SubcommandDoc = {
  name: "drive --starter",
  alias: undefined,
  shortDescription: undefined,
  description: "Write a skeleton for your own Raft into a directory; `drive DIRECTORY` grades its stages"
}

const withStarter = (each: SubcommandGroupDoc): SubcommandGroupDoc =>
  each.group === learningHeading ? { ...each, commands: [...each.commands, starter] } : each

/** By the words that call the command. Each text follows the command's description. */
const commonUses: Readonly<Record<string, string>> = {
  explore: `

  A model is a small cluster with bounds, such as three servers and two terms. The command tries every
  order of events in it, and prints a shortest run that violates a property, if there is one.

  After editing a rule:  lockstep explore
  List the models:       lockstep models
  Check one:             lockstep explore election
  Change its bounds:     lockstep explore election --terms 1 --restarts 1
  See it in a browser:   lockstep explore election --html election.html
  Check your protocol:   lockstep explore twin.ts`
}

export const forStudents = (commandPath: ReadonlyArray<string>, help: HelpDoc): HelpDoc => ({
  ...help,
  description: help.description + (commonUses[commandPath.slice(1).join(" ")] ?? ""),
  subcommands: help.subcommands?.map(withStarter) ?? []
})
