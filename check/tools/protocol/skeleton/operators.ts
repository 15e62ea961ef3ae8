/** How a module's operators relate to the actions that name its steps. One operator uses another if it mentions it. */
import type { ActionDefinition } from "../spec/index.ts"

type Definitions = ReadonlyArray<ActionDefinition>

const codeOf = ({ text }: ActionDefinition): string => text.replaceAll(/\(\*.*?\*\)|\\\*[^\n]*/gs, "")

/** The operators that use an action, and those that an action uses, directly or not. */
const relatives = (definitions: Definitions, actions: ReadonlyArray<string>) => {
  const uses = definitions.flatMap((definition) =>
    [...new Set(codeOf(definition).match(/\w+/g))].filter((word) => word !== definition.name)
      .map((word) => [definition.name, word] as const))
  const closure = (links: ReadonlyArray<readonly [string, string]>): ReadonlySet<string> => {
    const targets = (name: string) => links.filter(([from]) => from === name).map(([, to]) => to)
    const found = new Set(actions.flatMap(targets))
    for (const name of found) for (const target of targets(name)) found.add(target)
    return found
  }
  return { used: closure(uses), users: closure(uses.map(([user, word]) => [word, user])) }
}

/**
 * Operators that are better names for steps than the actions that they use: those that are actions too, since the
 * outermost name counts, and those that add a guard to what they call, as a dispatch on a message's type does.
 */
export const outerActions = (definitions: Definitions, actions: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { users } = relatives(definitions, actions)
  const guards = (definition: ActionDefinition) =>
    definition.parameters.length > 0 && /\/\\|\b(LET|IF|CASE)\b/.test(codeOf(definition))
  return definitions
    .filter((definition) => users.has(definition.name) && (actions.includes(definition.name) || guards(definition)))
    .map(({ name }) => name)
}

/** The operators that name no step. Related ones hold parts of actions; unrelated ones may be actions that are rare. */
export const otherOperators = (definitions: Definitions, actions: ReadonlyArray<string>) => {
  const { used, users } = relatives(definitions, actions)
  const others = definitions.filter(({ name }) => !actions.includes(name))
  const related = others.filter(({ name }) => used.has(name) || users.has(name))
  return { related, unrelated: others.filter((definition) => !related.includes(definition)) }
}
