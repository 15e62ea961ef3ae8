/** The declaration of a twin's initial states. */
import { grouped } from "../../pages/text.ts"
import { keyText } from "./inferType.ts"
import type { Type } from "./inferType.ts"
import { identifier, indented, listLines } from "./layout.ts"
import type { Variables } from "./sample.ts"

/** Longer lists are cut. `equal` then reports an initial state that the code lacks. */
const mostListed = 500

const cut = <T>(items: ReadonlyArray<T>, what: string): readonly [ReadonlyArray<T>, ReadonlyArray<string>] => [
  items.slice(0, mostListed),
  items.length > mostListed ? [`// TODO: ${mostListed} of ${grouped(items.length)} ${what} follow. Compute all.`] : []
]

/** Initial states that are all combinations of the variables' values are written as a product. */
export const initLines = (
  init: ReadonlyArray<Variables>,
  types: ReadonlyMap<string, Type>,
  taken: Set<string>
): ReadonlyArray<string> => {
  const variables = [...types].map(([name, type]) => ({ name, type, values: [...new Set(init.map((s) => s[name]))] }))
  type Variable = typeof variables[number]
  const field = ({ name, type }: Variable, state: Variables) => `${keyText(name)}: ${type.literal(state[name])}`
  const varying = variables.filter(({ values }) => values.length > 1)
  const fixed = variables.filter(({ values }) => values.length === 1).map((variable) => field(variable, init[0]!))
  const head = "const init: Array<State> = ["
  if (varying.length === 0) return listLines(`${head}{`, fixed, "}]")

  if (varying.reduce((size, { values }) => size * values.length, 1) !== init.length) {
    const common = identifier("common", taken)
    const keys = variables.filter(({ values }) => values.length === 1).map(({ name }) => JSON.stringify(name))
    const [listed, warning] = cut(init, "initial states")
    const spread = fixed.length === 0 ? [] : [`...${common}`]
    const states = listed.map((state) => `{ ${[...spread, ...varying.map((v) => field(v, state))].join(", ")} }`)
    return [
      ...fixed.length === 0 ? [] : listLines(`const ${common}: Pick<State, ${keys.join(" | ")}> = {`, fixed, "}"),
      ...warning,
      ...listLines(head, states, "]")
    ]
  }

  const loops = varying.map((variable) => ({
    ...variable,
    list: identifier(`initial_${variable.name}`.replace(/_(.)/, (_, first: string) => first.toUpperCase()), taken),
    local: identifier(variable.name, taken)
  }))
  const chosen = loops.map(({ local, name }) => local === name ? name : `${keyText(name)}: ${local}`)
  return [
    ...loops.flatMap(({ list, name, type, values }) => {
      const [listed, warning] = cut(values, `initial values of ${name}`)
      const open = `const ${list}: Array<State[${JSON.stringify(name)}]> = [`
      return [...warning, ...listLines(open, listed.map(type.literal), "]")]
    }),
    `${head}]`,
    ...loops.reduceRight(
      (body, { list, local }) => [`for (const ${local} of ${list}) {`, ...indented(body), "}"],
      listLines("init.push({", [...chosen, ...fixed], "})")
    )
  ]
}
