/** Writes the file of a twin: the type of a state, the initial states, and actions whose bodies are left to write. */
import { amount } from "../../pages/text.ts"
import { Watch } from "../finding/index.ts"
import type { Limits } from "../finding/index.ts"
import type { ActionDefinition, Spec } from "../spec/index.ts"
import { ProtocolError } from "../values/index.ts"
import { Actions, definitionLines } from "./Actions.ts"
import { inferType, keyText, namesIn } from "./inferType.ts"
import { initLines } from "./initLines.ts"
import { commentLines, indented } from "./layout.ts"
import { sample } from "./sample.ts"
import type { Sample } from "./sample.ts"

/** A limit ends the sampling of states early. Before the initial states are known, it is a `ProtocolError`. */
export interface SkeletonOptions extends Limits {
  /** The specifier that the file imports from (default "lockstep/protocol"). */
  readonly from?: string | undefined
}

const heading = (module: string, { isComplete, states }: Sample): ReadonlyArray<string> =>
  commentLines([
    `The twin of ${module}.tla. Replace each todo(…), and compare the two with \`lockstep equal\`.`,
    "An action returns the variables that change, an array of such outcomes, or false where it is disabled.",
    isComplete
      ? `The types and the domains of arguments are those of all ${amount(states.length, "state")} of this configuration.`
      : `The types and the domains of arguments come from a sample of ${amount(states.length, "state")}: check them.`
  ].join("\n"))

/**
 * Comments on the operators that no sampled step is named after. Those that use an action, such as Next, may hold its
 * guards and domains. Those that are unrelated to every action may be actions that the sample has missed.
 */
const otherOperators = (definitions: ReadonlyArray<ActionDefinition>, actions: ReadonlySet<string>) => {
  const words = new Map(definitions.map(({ name, text }) => [name, new Set(text.match(/\w+/g))]))
  const [used, users] = [new Set(actions), new Set(actions)]
  for (const name of used) for (const word of words.get(name) ?? []) used.add(word)
  for (const name of users) for (const [user, mentioned] of words) if (mentioned.has(name)) users.add(user)
  const unrelated = definitions.filter(({ name }) => !used.has(name) && !users.has(name))
    .map(({ name, place }) => `  ${name} (${place})`)
  return {
    users: definitions.filter(({ name }) => users.has(name) && !actions.has(name)).map(definitionLines),
    unrelated: unrelated.length === 0
      ? []
      : commentLines(["No sampled step used these operators. Add those that are actions:", ...unrelated].join("\n"))
  }
}

/** The text of a TypeScript file that type-checks and loads. `equal` reports each action that is not written yet. */
export const skeleton = async (spec: Spec, options: SkeletonOptions = {}): Promise<string> => {
  const { from = "lockstep/protocol" } = options
  const watch = new Watch(options)
  const described = await watch.race(spec.names([]).then(() => spec.describe()), () => ({}))
  const sampled = "stopped" in described ? undefined : await sample(spec, watch)
  if ("stopped" in described || sampled === undefined) {
    throw new ProtocolError(`${spec.name}.tla: stopped before TLC had computed the initial states`)
  }
  const { calls, init, states } = sampled
  if (init.length === 0) throw new ProtocolError(`${spec.name}.tla has no initial state`)
  const { actions: definitions, modelValues, variables } = described.value

  const names = namesIn([...modelValues, ...states, ...[...calls.values()].flat().flatMap(({ args }) => args)])
  const types = new Map(variables.map((name) => [name, inferType(states.map((state) => state[name]), names)]))
  const taken = new Set<string>()
  const initial = initLines(init, types, taken)
  const actions = new Actions(types, names, taken)
  const place = (name: string) => definitions.findIndex((definition) => definition.name === name)
  const written = [...calls].sort(([a], [b]) => place(a) - place(b))
    .map(([name, ofAction]) => actions.lines(name, ofAction, definitions[place(name)]))
  const { unrelated, users } = otherOperators(definitions, new Set(calls.keys()))

  const paragraphs = [
    [
      ...heading(spec.name, sampled),
      ...actions.usesEach ? [`import { each } from ${JSON.stringify(from)}`] : [],
      `import type { Protocol } from ${JSON.stringify(from)}`
    ],
    spec.nil === "Nil" ? [] : [`export const nil = ${JSON.stringify(spec.nil)}`],
    ["export interface State {", ...[...types].map(([name, { text }]) => `  ${keyText(name)}: ${text}`), "}"],
    initial,
    actions.declarations,
    calls.size === 0 ? [] : [
      "const todo = (..._: Array<unknown>): never => {",
      "  throw new Error(\"this action is not written yet\")",
      "}"
    ],
    ...users,
    [
      "const twin: Protocol<State> = {",
      "  init,",
      "  actions: {",
      ...indented(spaced([...written, unrelated]), 2),
      "  }",
      "}"
    ],
    ["export default twin"]
  ]
  return `${spaced(paragraphs).join("\n")}\n`
}

const spaced = (paragraphs: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> =>
  paragraphs.filter(({ length }) => length > 0).flatMap((lines, k) => k === 0 ? lines : ["", ...lines])
