// Which variables a CONSTRAINT reads although the VIEW may hide them. In a doubtful case, a variable counts as hidden.
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"

type Words = ReadonlyArray<string>

/** `A <- B` in a configuration or after WITH, and `A <- [Module] B`. */
const Replacement = /(\S+) < - (?:\[ \w+ \] )?(\S+)/g

const replacementsIn = (words: Words) =>
  [...words.join(" ").matchAll(Replacement)].map(([, name, by]) => ({ name: name!, by: by! }))

/** The elements of a formula that is one tuple. Any other formula has none. */
function elementsOf(formula: Words): ReadonlyArray<Words> {
  if (formula[0] !== "<<") return []
  const elements: Array<Array<string>> = [[]]
  let depth = 0
  for (const word of formula.slice(1, -1)) {
    if (/^(?:<<|[([{])$/.test(word)) depth++
    if (/^(?:>>|[)\]}])$/.test(word) && --depth < 0) return []
    if (word === "," && depth === 0) elements.push([])
    else elements.at(-1)!.push(word)
  }
  return elements
}

/** The names whose whole values are part of the view: `x` and `y` for `<<x, <<y>>, Len(log)>>`. */
function keptByView(model: Model): Words {
  const { definitions } = model
  const configured = names(model, /^CONSTANT/)
  const substituted = replacementsIn(definitions.bodies("").flat()).map(({ name }) => name)
  const keptBy = (formula: Words): Words => {
    if (formula.length !== 1) return elementsOf(formula).flatMap(keptBy)
    const name = formula[0]!
    const bodies = definitions.bodies(name)
    if (configured.includes(name) || substituted.includes(name) || bodies.length > 1) return []
    return bodies.length === 0 ? [name] : keptBy(bodies[0]!)
  }
  return keptBy(names(model, /^VIEW$/))
}

/** The words that TLC may evaluate for these ones, with the definitions that the configuration puts in their place. */
function readBy(model: Model, words: Words): ReadonlySet<string> {
  const read = model.definitions.usedBy(words)
  const further = replacementsIn(names(model, /^CONSTANT/)).filter(({ by, name }) => read.has(name) && !read.has(by))
  return further.length === 0 ? read : readBy(model, [...words, ...further.map(({ by }) => by)])
}

export function hiddenVariables(model: Model, variables: Words): Words {
  const [read, kept] = [readBy(model, names(model, /^CONSTRAINT/)), keptByView(model)]
  return variables.filter((name) => read.has(name) && !kept.includes(name))
}
