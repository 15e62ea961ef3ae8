/**
 * Rewrites a model's module for a person who edits its configuration. The comparison's module spells out every actor
 * and the initial state, so an edit of the configuration alone would make TLC check a mixture of two models.
 */
import { editsOf } from "./editsOf.ts"
import type { Edits, Id } from "./editsOf.ts"
import { withoutView } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import type { ModelSpec } from "../table/Table.ts"

/** The definition that `nextOf` gives to one action of one actor. */
const labelled = /^\S+ == TRUE \/\\ (\w+)\((.+)\)\n/gm

/** A constant with a literal value. `Nil = Nil` only declares a model value. */
const literal = /^ {2}(?!Nil )(\w+) = (.+)$/gm

/** A definition, with its indented lines. */
const definitionOf = (name: string): RegExp => new RegExp(`^${name} ==(.*(?:\\n .*)*)`, "m")

const setOf = (ids: ReadonlyArray<Id>): string => `{${ids.map((id) => JSON.stringify(id)).join(", ")}}`

const assumption = (formula: string, message: string): string =>
  `ASSUME Assert(${formula},\n  ${JSON.stringify(message)})\n`

/**
 * The disjuncts of the next-state relation. An action of all elements of a range is quantified. Any other action keeps
 * its actors' names, so their ranges are `named`.
 */
const stepsOf = (tla: string, { ranges = {} }: Edits) => {
  const steps = Array.from(tla.matchAll(labelled), ([, action, id]) => ({ action: action!, id: JSON.parse(id!) as Id }))
  const named = new Map<string, string>()
  const disjuncts = [...Map.groupBy(steps, ({ action }) => action)].flatMap(([action, own]) => {
    const ids = own.map(({ id }) => id)
    const touched = Object.entries(ranges).filter(([, all]) => ids.some((id) => all.includes(id)))
    const whole = touched.find(([, all]) => all.length === ids.length && ids.every((id) => all.includes(id)))
    if (whole !== undefined) return [`\\E i \\in ${whole[0]} : ${action}(i)`]
    for (const [range, all] of touched) named.set(range, setOf(all))
    return ids.map((id) => `${action}(${JSON.stringify(id)})`)
  })
  return { disjuncts, named }
}

/** The same model. After an edit of its configuration, TLC checks the edited model or stops at an assumption. */
export const editableModule = (spec: ModelSpec, module: Module): Module => {
  const edits = editsOf(spec)
  const { disjuncts, named } = stepsOf(module.tla, edits)
  const literals = Array.from(module.cfg.matchAll(literal), ([, name, value]) => [name!, value!] as const)
  const fixed = new Map([...literals.filter(([name]) => !edits.free.includes(name)), ...named])
  const assumptions = [
    ...Array.from(fixed, ([name, value]) =>
      assumption(
        `${name} = ${value}`,
        `${name} is fixed in model ${spec.name}: its initial state, actions or other constants were made for this value. `
          + "Restore the value, or export another model."
      )),
    ...(edits.conditions ?? []).map(([formula, message]) => assumption(formula, message))
  ]
  const tla = module.tla
    .replace(/^EXTENDS (?!.*\bTLC$).*/m, "$&, TLC")
    .replace(labelled, "")
    .replace(definitionOf("MCNext"), ["MCNext ==", ...disjuncts].join("\n  \\/ "))
    .replace(definitionOf("MCRoot"), (old) => edits.root === undefined ? old : `MCRoot ==\n  ${edits.root}`)
    // A value that the user adds has one byte.
    .replace(definitionOf("MCBytes"), "$& @@ [v \\in Value |-> 1]")
    .replace(definitionOf("MCView"), "")
    .replace(/====\n$/, (end) => `\n${assumptions.join("")}${end}`)
    .replaceAll(/\n{3,}/g, "\n\n")
  const cfg = withoutView(module).cfg
    .replaceAll(literal, (line, name: string) => fixed.has(name) ? `${line}  \\* fixed` : line)
  return { name: module.name, tla, cfg }
}
