/** Reads the rules from src/raft, so that the obligations of the specification can be proved of the code. */
import { once } from "../symbolic/index.ts"
import type { Evaluator, Operator, Scope } from "../symbolic/index.ts"
import { Untranslatable } from "../tla/index.ts"
import { evaluate } from "./expressions.ts"
import { pathOf, Program } from "./Program.ts"
import type { Definition, Sources } from "./Program.ts"
import { checkPurity } from "./purity.ts"
import { parse, refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { checkDigests, twinOf } from "./twins.ts"
import { Callable, toValue, Unsorted } from "./values.ts"
import type { Reader } from "./values.ts"

export { trustedFunctions } from "./trusted.ts"
export type { TrustedFunction } from "./trusted.ts"

/** The functions that a server's shell calls, by module. Each stands in for the operator of the same name. */
const rules: Readonly<Record<string, ReadonlyArray<string>>> = {
  Raft: ["Handle", "Restart"],
  Election: ["Timeout", "LeaderContactLost"],
  Replication: ["ClientRequest", "HeartbeatTimeout", "CheckQuorum"],
  Commit: ["Apply"],
  Snapshot: ["TakeSnapshot"],
  Membership: ["ChangeMembers", "FinishChange"],
  Read: ["ReadIndex", "Confirmed"],
  Vouch: ["Vouches", "ConfirmedBy"],
  Transfer: ["TransferLeadership"]
}

/** The rules that yield a step. The others only answer a question. */
export const stepRules: ReadonlyArray<string> =
  Object.entries(rules).flatMap(([module, names]) => ["Read", "Vouch"].includes(module) ? [] : names)

/** Callers import the rules through index.ts, which must not put other functions in their place. */
const checkIndex = (sources: Sources): void => {
  const path = pathOf("index")
  const exported = parse(path, sources.read(path)).map((node) =>
    node.type === "ExportAllDeclaration" && !node.exported
      ? node.source.value
      : refuse(node, "the index may contain only `export * from`"))
  // Vouch.ts is imported directly.
  const missing = Object.keys(rules).find((module) => module !== "Vouch" && !exported.includes(`./${module}.ts`))
  if (missing !== undefined) throw new Untranslatable(path, 1, `the index must export ${missing}.ts`)
}

const readerOf = (program: Program, tla: Evaluator): Reader => {
  const sites = new Map<AnyNode, number>()
  const reader: Reader = {
    program,
    tla,
    settings: once(() => tla.call("Settings")),
    read: evaluate,
    definition: (definition) =>
      twinOf(definition, reader) ?? evaluate(definition.value, { reader, locals: new Map(), path: [] }),
    site: (node) => sites.get(node) ?? sites.set(node, sites.size).size - 1
  }
  return reader
}

const operatorOf = (program: Program, definition: Definition, tla: Evaluator): Operator => (...args) => {
  const node = definition.value
  const rule = readerOf(program, tla).definition(definition)
  if (!(rule instanceof Callable)) refuse(node, `${definition.id} must be a function`)
  // An operator's lists of voters and learners come as they are.
  const given = args.map((argument, n) => () =>
    definition.id === "Membership.ChangeMembers" && n > 0 ? new Unsorted(argument()) : argument())
  return toValue(rule.call(given, [], node), node)
}

/**
 * The rules of the code as operators. Throws `Untranslatable` if the code may change a value in place, or if a trusted
 * function has changed. An operator, and the value that it yields, throw it for code that the reader does not know.
 */
export const rulesOf = (sources: Sources): (evaluator: Evaluator) => Scope => {
  checkIndex(sources)
  const program = new Program(sources, Object.keys(rules))
  const definitions = new Map(Object.entries(rules).flatMap(([module, names]) => names.map((name) => {
    const definition = program.definitions.get(`${module}.${name}`)
    if (definition === undefined) throw new Untranslatable(pathOf(module), 1, `the rule ${name} is missing`)
    return [name, definition] as const
  })))
  checkDigests(checkPurity(program, definitions.values()))
  return (evaluator) =>
    Object.fromEntries([...definitions].map(([name, definition]) => [name, operatorOf(program, definition, evaluator)]))
}
