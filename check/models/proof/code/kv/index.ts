/**
 * The reader of src/kv and src/shards; docs/internals/changing-a-rule.md has the subset that it accepts.
 *
 * This file reads `InitKV`, `Advance`, `applyOn` and `apply` from src/kv/Sessions.ts, as operators in the place of those
 * of spec/Sessions.tla. It reads `init` and `apply` of the served `mapMachine` too. `applyOn` gets an arbitrary machine
 * and an operation without fields, so the shared rule cannot depend on the store's operations.
 */
import { and, eq, symbol } from "../../logic/index.ts"
import { field, record } from "../../symbolic/index.ts"
import type { Operator, Scope, Value } from "../../symbolic/index.ts"
import { refuse, withPlace } from "../../tla/index.ts"
import { argumentsOf } from "../parameters.ts"
import type { Sources } from "../Program.ts"
import { anySize, Contents, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import { Definitions, pathOf } from "./Definitions.ts"
import { onPathsOfRule } from "./paths.ts"
import type { Decide } from "./paths.ts"
import { appliedFrom, fromCode, toCode } from "./states.ts"
import { checkTable, entryWith, storeMachine, trusted } from "./trusted.ts"

export { absent, Contents, contentsOf, emptyTable, falseResponse, objectOf, toValue, trueResponse } from "./data.ts"
export type { Datum } from "./data.ts"
export { itemsOf } from "./lists.ts"
export { mergedStoreSteps } from "./merged.ts"
export { anyFunction, asOpaque, Opaque } from "./opaque.ts"
export { isOverdue, noRow, rowFacts, rowOf } from "./rows.ts"
export { shardRulesOf } from "./shards.ts"
export {
  applied,
  bucketOf,
  hasEpochPrefix,
  homeOf,
  joined,
  keysOf,
  lasting,
  opaqueLedgers,
  opaqueStores,
  slotIn,
  tokenFor,
  trusted,
  trustedInShards
} from "./trusted.ts"

/** The obligations read these definitions, and all that they call. */
export const entryPoints: ReadonlyArray<string> = [
  "kv/Sessions.apply",
  "kv/Sessions.applyOn",
  "kv/Machine.mapMachine.init",
  "kv/Machine.mapMachine.apply"
]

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
  const definitions = new Definitions(sources, trusted)
  const definition = (id: string): Datum => definitions.value(`kv/${id}`)
  const inCode = (run: (decide: Decide) => Value, module = "Sessions"): Value => {
    try {
      return onPathsOfRule(run)
    } catch (error) {
      throw withPlace(error, { file: pathOf(`kv/${module}`), line: 1 })
    }
  }
  /** The arguments of a function of the code, from those of the operator. */
  type Arguments = (args: readonly Operator[]) => ReadonlyArray<() => Datum>
  const onState: Arguments = ([kv, ...args]) => [() => toCode(kv!()), ...args]
  const onMachine: Arguments = ([machine, ...args]) => [() => machineInCode(machine!), ...onState(args)]
  const rule = (name: string, passed: Arguments, convert: (result: Value) => Value): Operator => (...args) =>
    inCode((decide) => {
      const callee = definition(`Sessions.${name}`)
      const value = definitions.syntax(`kv/Sessions.${name}`)
      if (typeof callee !== "function") refuse(`${name} must be a function`)
      const given = argumentsOf(sources, { id: `Sessions.${name}`, value }, passed(args))
      return convert(toValue(callee(given.map((argument) => argument()), decide)))
    })
  const served = (kv: Operator, index: Operator, entry: Value): Value =>
    inCode((decide) => {
      const callee = definition("Machine.mapMachine.apply")
      if (typeof callee !== "function") refuse("mapMachine.apply must be a function")
      const state = record({ ...toCode(kv()).fields, bytes: () => anySize })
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
