/** Writes the file of a twin: the type of a state, the initial states, and actions whose bodies are left to write. */
import { amount } from "../../pages/text.ts"
import { checkOptions, Watch } from "../finding/index.ts"
import type { Limits } from "../finding/index.ts"
import { requireSpec } from "../spec/index.ts"
import type { ActionDefinition, Description, Spec } from "../spec/index.ts"
import { ProtocolError } from "../values/index.ts"
import { Actions, definitionLines } from "./Actions.ts"
import { keyText, stringsIn } from "./inferType.ts"
import { initLines } from "./initLines.ts"
import { commentLines, indented, wrapped } from "./layout.ts"
import { definitionOf, otherOperators, outerActions } from "./operators.ts"
import { sample } from "./sample.ts"
import type { Sample } from "./sample.ts"
import { Types } from "./Types.ts"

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
      ? `The types and the domains of arguments come from all ${amount(states.length, "state")} of this model.`
      : `The types and the domains of arguments come from a sample of ${amount(states.length, "state")}: check them.`
  ].join("\n"))

const missingLines = (definitions: ReadonlyArray<ActionDefinition>): ReadonlyArray<string> =>
  definitions.length === 0 ? [] : commentLines([
    "No sampled step used these operators. Add those that are actions:",
    ...definitions.map(({ name, place }) => `  ${name} (${place})`)
  ].join("\n"))

/** The module's description, and a sample whose steps have the names that `equal` will give them. */
const study = async (spec: Spec, watch: Watch): Promise<readonly [Description, Sample]> => {
  const described = await watch.race(spec.describe(), () => ({}))
  const first = "value" in described ? await sample(spec, [], watch) : undefined
  if ("stopped" in described || first === undefined) {
    throw new ProtocolError(`${spec.name}.tla: stopped before TLC had computed the initial states`)
  }
  if (first.init.length === 0) throw new ProtocolError(`${spec.name}.tla has no initial state`)
  const actions = [...first.calls.keys()]
  const outer = outerActions(described.value.actions, actions)
  const isFinal = outer.length === 0 || watch.reached({ states: first.states.length }) !== undefined
  return [described.value, isFinal ? first : await sample(spec, [...actions, ...outer], watch) ?? first]
}

/** The text of a TypeScript file that type-checks and loads. `equal` reports each action that is not written yet. */
export const skeleton = async (spec: Spec, options: SkeletonOptions = {}): Promise<string> => {
  checkOptions("skeleton", options)
  requireSpec(spec)
  const { from = "lockstep/protocol" } = options
  const [{ actions: definitions, modelValues, variables: names }, sampled] = await study(spec, new Watch(options))
  const { calls, init, states } = sampled

  const taken = new Set<string>()
  const args = [...calls.values()].flat().flatMap((call) => call.args)
  const types = new Types(stringsIn([...modelValues, ...states, ...args]), taken)
  const variables = new Map(names.toSorted().map((name) => [name, types.of(name, states.map((state) => state[name]))]))
  const initial = initLines(init, variables, taken)
  const actions = new Actions(variables, types, taken)
  const place = (name: string) => definitions.indexOf(definitionOf(definitions, name)!)
  const written = [...calls].sort(([a], [b]) => place(a) - place(b))
    .map(([name, ofAction]) => actions.lines(name, ofAction, definitions[place(name)]))
  const { related, unrelated } = otherOperators(definitions, [...calls.keys()])

  const paragraphs = [
    [
      ...heading(spec.name, sampled),
      ...actions.usesEach ? [`import { each } from ${JSON.stringify(from)}`] : [],
      `import type { Protocol } from ${JSON.stringify(from)}`
    ],
    spec.nil === "Nil" ? [] : [`export const nil = ${JSON.stringify(spec.nil)}`],
    types.declarations,
    ["export interface State {", ...[...variables].map(([name, { text }]) => `  ${keyText(name)}: ${text}`), "}"],
    initial,
    actions.declarations,
    calls.size === 0 ? [] : [
      "const todo = (..._: Array<unknown>): never => {",
      '  throw new Error("this action is not written yet")',
      "}"
    ],
    ...related.map(definitionLines),
    [
      "const twin: Protocol<State> = {",
      "  init,",
      "  actions: {",
      ...indented(spaced([...written, missingLines(unrelated)]), 2),
      "  }",
      "}"
    ],
    ["export default twin"]
  ]
  return `${spaced(paragraphs).flatMap(wrapped).join("\n")}\n`
}

const spaced = (paragraphs: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> =>
  paragraphs.filter(({ length }) => length > 0).flatMap((lines, k) => k === 0 ? lines : ["", ...lines])
