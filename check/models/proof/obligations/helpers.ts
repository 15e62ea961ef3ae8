/** The obligations of spec/proof/Helpers.tla: a proved helper of src/raft returns what the rules take it to return. */
import { helpersOf, provedFunctions, Unsorted } from "../code/index.ts"
import type { Contract, Kind, ProvedFunction } from "../code/index.ts"
import { and, symbol } from "../logic/index.ts"
import { asFormula, asRecord, asTerm, field, image, record, setWhere } from "../symbolic/index.ts"
import type { Scope, Value } from "../symbolic/index.ts"
import { refuse } from "../tla/index.ts"
import type { Obligation } from "./Obligation.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { anyFunction, anyIds, anyRecord, anySequence, anyServer, constant, everything } from "./unknowns.ts"

const s = anyServer("s")
const log = field(s, "log")

const anyArgument: Partial<Record<Kind, (name: string) => Value>> = {
  "server": () => s,
  "log": () => log,
  "index": (name) => constant(`argument.${name}`, "Int"),
  "id": (name) => constant(`argument.${name}`, "Id"),
  "configuration": (name) => constant(`argument.${name}`, "Value"),
  "ids with duplicates": (name) => anyIds(`argument.${name}`)
}

const anyRequest = (key: Value): Value => {
  const n = asTerm(key)
  const numbers = { term: "Int", prevLogIndex: "Int", prevLogTerm: "Int", leaderCommit: "Int", round: "Int" }
  const m = anyRecord("loop.sends", { type: "Word", source: "Id", dest: "Id", ...numbers }, n)
  const prev = asTerm(field(m, "prevLogIndex"))
  const entries = (): Value => anySequence("loop.sends", (k) => symbol("loop.sends.entryAt", [n, k], "Entry"), prev)
  return record({ ...asRecord(m).fields, entries })
}

const lists = new Map<string, Value>([
  ["entries", anySequence("loop.entries", (n) => symbol("loop.entries", [n], "Entry"))],
  ["sends", image(setWhere("Int", (n) => symbol("loop.sends", [n], "Bool"), { infinite: true }), anyRequest)]
])

const sizes: Scope = {
  Bytes: () => anyFunction("Bytes", [everything("Value")], "Int"),
  sizeOf: (measured, from, to) =>
    measured() === log
      ? symbol("sizeOf", [asTerm(from()), asTerm(to())], "Int")
      : refuse("a helper may measure only the log that it was given")
}

const contractOf = (theory: Theory, helper: ProvedFunction, values: Readonly<Record<string, Value>>): Contract => {
  const loop = `${helper.name}Loop`
  const variables = theory.modules.get(loop)?.params
  return {
    args: Object.entries(helper.parameters).map(([name, kind]) =>
      kind === "ids with duplicates" ? new Unsorted(values[name]!) : values[name]!
    ),
    ensures: (result) => theory.formula(helper.ensures ?? `result = ${helper.twin}`, { ...values, result }),
    invariant: variables && ((variable) => asFormula(theory.evaluator.call(loop, ...variables.map(variable)))),
    lists
  }
}

export function* helperObligations(request: Request): Generator<Obligation> {
  if (request.source === "spec") return
  const wanted = provedFunctions.filter(({ name }) => request.wanted(`helper ${name}`))
  if (wanted.length === 0) return
  const theory = new Theory(request, "Helpers", sizes)
  const conditionsOf = helpersOf(request.sources, theory.evaluator)
  for (const helper of wanted) {
    const { given = [], name, parameters } = helper
    const values = Object.fromEntries(Object.entries(parameters).map(([key, kind]) => [key, anyArgument[kind]!(key)]))
    for (const [part, goals] of Object.entries(conditionsOf(helper, contractOf(theory, helper, values)))) {
      if (goals.length === 0) continue
      const claim = { facts: new Map(), values, given, goal: and(...goals), source: request.source }
      for (const each of theory.claim(`helper ${name}`, claim)) yield { ...each, name: `${each.name} / ${part}` }
    }
  }
}
