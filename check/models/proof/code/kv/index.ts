/**
 * Reads `InitKV`, `Advance`, `applyOn` and `apply` from src/kv/Sessions.ts, as operators in the place of those of
 * spec/Sessions.tla. Reads `init` and `apply` of the served `mapMachine` too.
 *
 * These definitions may use functions, `const`, object patterns,
 * default values, `if`, `else`, `return`, object literals and spread, `?:`, `&&`, `||`, `!`, `??`, `?.`, comparisons,
 * `+`, `-`, `*` with a constant, `Math.max`, and the functions of `Table.ts` that the sessions use today. The reader
 * evaluates only the constants that they use, and assumes that the other initializers change no value in place.
 * `applyOn` gets an arbitrary machine and an operation without fields, so the shared rule cannot depend on the store's
 * operations.
 */
import { basename } from "node:path"
import { and, eq, symbol } from "../../logic/index.ts"
import { field, record } from "../../symbolic/index.ts"
import type { Operator, Scope, Value } from "../../symbolic/index.ts"
import { refuse, withPlace } from "../../tla/index.ts"
import { argumentsOf } from "../parameters.ts"
import type { Sources } from "../Program.ts"
import { nameOf, parse, placeOf, refuse as refuseAt } from "../syntax.ts"
import type { AnyNode } from "../syntax.ts"
import { anySize, Contents, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import { Interpreter } from "./Interpreter.ts"
import { onAllPaths } from "./paths.ts"
import type { Decide } from "./paths.ts"
import { appliedFrom, fromCode, toCode } from "./states.ts"
import { checkTable, entryWith, storeMachine, trusted } from "./trusted.ts"

export { Contents } from "./data.ts"
export { trusted } from "./trusted.ts"

/** The obligations read these definitions, and all that they call. */
export const entryPoints: ReadonlyArray<string> = [
  "Sessions.apply",
  "Sessions.applyOn",
  "Machine.mapMachine.init",
  "Machine.mapMachine.apply"
]

const pathOf = (module: string): string => `src/kv/${module}.ts`

/** The member `name` of an object literal. */
const memberOf = (object: AnyNode, name: string): AnyNode => {
  if (object.type !== "ObjectExpression") refuseAt(object, `an object literal with the field ${name} is expected`)
  const members = object.properties.map((part) =>
    part.type === "Property" && part.kind === "init" && !part.computed && nameOf(part.key) !== undefined
      ? part
      : refuseAt(part, "an object may have only plain fields")
  )
  return members.findLast(({ key }) => nameOf(key) === name)?.value ?? refuseAt(object, `the field ${name} is missing`)
}

/** A module's constants by name, and the `Module.name` or `Module` behind each name that it imports from src/kv. */
const namesOf = (path: string, sources: Sources): Map<string, AnyNode | string> => {
  const names = new Map<string, AnyNode | string>()
  for (const statement of parse(path, sources.read(path))) {
    const node = statement.type === "ExportNamedDeclaration" ? statement.declaration ?? statement : statement
    if (node.type === "ImportDeclaration") {
      const from = /^\.\/(\w+)\.ts$/.exec(String(node.source.value))?.[1]
      if (from === undefined && node.source.value !== "../raft/Machine.ts") {
        refuseAt(node, "the module may import values only from src/kv and src/raft/Machine.ts")
      }
      for (const part of node.specifiers) {
        if (part.type === "ImportDefaultSpecifier") refuseAt(part, "a default import is not supported")
        if (from === undefined) names.set(part.local.name, node)
        else names.set(part.local.name, part.type === "ImportSpecifier" ? `${from}.${nameOf(part.imported)}` : from)
      }
    } else if (node.type === "VariableDeclaration" && node.kind === "const") {
      for (const { id, init } of node.declarations) {
        names.set(nameOf(id) ?? refuseAt(id, "a top-level constant must have a plain name"), init!)
      }
    } else if (node.type === "FunctionDeclaration") names.set(node.id!.name, node)
    else refuseAt(node, "the module may contain only imports, types, constants and functions")
  }
  return names
}

/** The value of each `Module.name` of src/kv. */
const definitionsOf = (sources: Sources): (id: string) => Datum => {
  const modules = new Map<string, ReadonlyMap<string, AnyNode | string>>()
  const namesIn = (path: string) => modules.get(path) ?? modules.set(path, namesOf(path, sources)).get(path)!
  const constantOf = (path: string, name: string): Datum => {
    const [first, member] = name.split(".") as [string, string?]
    const meaning = namesIn(path).get(first)
    if (meaning === undefined && ["undefined", "Math.max"].includes(name)) return trusted.get(name)
    if (typeof meaning === "string") return definition(member === undefined ? meaning : `${meaning}.${member}`)
    if (meaning === undefined) refuse(`${name} is not supported`)
    return trusted.get(`${basename(path, ".ts")}.${name}`)
      ?? interpreter.evaluate(member === undefined ? meaning : memberOf(meaning, member), new Map())
  }
  const definition = (id: string): Datum => {
    if (trusted.has(id)) return trusted.get(id)
    const [, module, name] = /^(\w+)\.(\w+(?:\.\w+)?)$/.exec(id) ?? refuse(`${id} is not supported`)
    return constantOf(pathOf(module!), name!)
  }
  const interpreter: Interpreter = new Interpreter(
    (name, node) => constantOf(placeOf(node).file, name),
    () => refuse("a constant may not branch")
  )
  return definition
}

/** Any function of a state's time, data and expiry times, and of an operation. */
const anyMachine: Operator = (kv, operation) => {
  const args = [...["time", "data", "ends"].map((name) => toTerm(field(kv(), name))), toTerm(operation())]
  return objectOf({
    data: symbol("machine.data", args, Contents),
    ends: symbol("machine.ends", args, Contents),
    response: symbol("machine.response", args, "Id")
  })
}

/** A machine of the specification, as the code calls it. It may leave out expiry times that it does not change. */
const machineInCode = (machine: Operator): Callable => ([state, operation], decide) => {
  const kv = fromCode(state)
  const done = machine(() => kv, () => toValue(operation))
  const keepsEnds = eq(toTerm(field(done, "ends")), toTerm(field(kv, "ends")))
  const isAbsent = and(keepsEnds, symbol("machine.omitsEnds", [], "Bool"))
  return decide(isAbsent) ? objectOf({ data: field(done, "data"), response: field(done, "response") }) : done
}

export const sessionRulesOf = (sources: Sources): Scope => {
  checkTable(sources)
  const definition = definitionsOf(sources)
  const inCode = (run: (decide: Decide) => Value, module = "Sessions"): Value => {
    try {
      return onAllPaths(run)
    } catch (error) {
      throw withPlace(error, { file: pathOf(module), line: 1 })
    }
  }
  /** The arguments of a function of the code, from those of the operator. */
  type Arguments = (args: readonly Operator[], decide: Decide) => ReadonlyArray<() => Datum>
  const onState: Arguments = ([kv, ...args], decide) => [() => toCode(kv!(), decide), ...args]
  const onMachine: Arguments = ([machine, ...args], decide) => [() => machineInCode(machine!), ...onState(args, decide)]
  const rule = (name: string, passed: Arguments, convert: (result: Value) => Value): Operator => (...args) =>
    inCode((decide) => {
      const callee = definition(`Sessions.${name}`)
      const value = namesOf(pathOf("Sessions"), sources).get(name)
      if (typeof callee !== "function" || typeof value !== "object") refuse(`${name} must be a function`)
      const given = argumentsOf(sources, { id: `Sessions.${name}`, value }, passed(args, decide))
      return convert(toValue(callee(given.map((argument) => argument()), decide)))
    })
  const served = (kv: Operator, index: Operator, entry: Value): Value =>
    inCode((decide) => {
      const callee = definition("Machine.mapMachine.apply")
      if (typeof callee !== "function") refuse("mapMachine.apply must be a function")
      const state = record({ ...toCode(kv(), decide).fields, bytes: () => anySize })
      return appliedFrom(toValue(callee([state, index(), entry], decide)), "state")
    }, "Machine")
  return {
    ServedInit: () => inCode(() => fromCode(definition("Machine.mapMachine.init")), "Machine"),
    ServedRequest: (kv, index, request) => served(kv!, index!, entryWith({ request: request!() })),
    ServedEpoch: (kv, index, epoch) => served(kv!, index!, entryWith({ epoch: epoch!() })),
    ServedOther: (kv, index) => served(kv!, index!, entryWith({})),
    Offset: (kv) => field(kv!(), "offset"),
    InitKV: () => inCode(() => fromCode(definition("Sessions.InitKV"))),
    Advance: rule("Advance", onState, fromCode),
    applyOn: rule("applyOn", onMachine, appliedFrom),
    apply: rule("apply", onState, appliedFrom),
    AnyMachine: anyMachine,
    storeMachine: (kv, operation) => storeMachine(kv!(), operation!())
  }
}
