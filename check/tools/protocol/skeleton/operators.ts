/** How a module's operators relate to the actions that name its steps. One operator uses another if it mentions it. */
import type { ActionDefinition } from "../spec/index.ts"

type Definitions = ReadonlyArray<ActionDefinition>

const codeOf = ({ text }: ActionDefinition): string => text.replaceAll(/\(\*.*?\*\)|\\\*[^\n]*/gs, "")

/** `A!` for an operator of the instance `A`, and the empty string for one of the module itself. */
const instanceOf = (name: string): string => name.slice(0, name.lastIndexOf("!") + 1)

/** The full names that a definition mentions. Inside the instance `A`, `Put` is `A!Put`; `B(k)!Put` is `B!Put`. */
const mentions = (definition: ActionDefinition): ReadonlyArray<string> => {
  const words = codeOf(definition).replaceAll(/\s*(\([^()]*\))?\s*!\s*(?=\w)/g, "!").match(/\w+(!\w+)*/g)
  const names = [...new Set(words)].map((word) => instanceOf(definition.name) + word)
  return names.filter((name) => name !== definition.name)
}

/** An action that is reached from inside an instance, as through `A!Next`, names its steps `Put` and not `A!Put`. */
export const definitionOf = (definitions: Definitions, action: string): ActionDefinition | undefined =>
  definitions.find(({ name }) => name === action) ?? definitions.find(({ name }) => name.endsWith(`!${action}`))

const fullNames = (definitions: Definitions, actions: ReadonlyArray<string>): ReadonlyArray<string> =>
  actions.map((action) => definitionOf(definitions, action)?.name ?? action)

/** The operators that use an action, and those that an action uses, directly or not. */
const relatives = (definitions: Definitions, actions: ReadonlyArray<string>) => {
  const uses = definitions.flatMap((definition) => mentions(definition).map((name) => [definition.name, name] as const))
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
export const outerActions = (definitions: Definitions, labels: ReadonlyArray<string>): ReadonlyArray<string> => {
  const actions = fullNames(definitions, labels)
  const { users } = relatives(definitions, actions)
  const guards = (definition: ActionDefinition) =>
    definition.parameters.length > 0 && /\/\\|\b(LET|IF|CASE)\b/.test(codeOf(definition))
  return definitions
    .filter((definition) => users.has(definition.name) && (actions.includes(definition.name) || guards(definition)))
    .flatMap((definition) => {
      const inner = definition.name.slice(instanceOf(definition.name).length)
      return definitionOf(definitions, inner) === definition ? [definition.name, inner] : [definition.name]
    })
}

/**
 * The operators that name no step. Related ones hold parts of actions; unrelated ones may be actions that are rare.
 * An instance that takes no part in any step, such as the target of a refinement, is left out.
 */
export const otherOperators = (definitions: Definitions, labels: ReadonlyArray<string>) => {
  const actions = fullNames(definitions, labels)
  const { used, users } = relatives(definitions, actions)
  const others = definitions.filter(({ name }) => !actions.includes(name))
  const related = others.filter(({ name }) => used.has(name) || users.has(name))
  const instances = new Set(["", ...[...actions, ...used, ...related.flatMap(mentions)].map(instanceOf)])
  const unrelated = others.filter((other) => !related.includes(other) && instances.has(instanceOf(other.name)))
  // Two instances of one module share their text.
  return { related: [...new Map(related.map((definition) => [definition.text, definition])).values()], unrelated }
}
