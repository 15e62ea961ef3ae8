/** What stands in for a helper, and the check that a trusted function is still the one that was tested. */
import { number } from "../logic/index.ts"
import { field, isRecord, isSequence } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { parseExpression } from "../tla/index.ts"
import { digestOf } from "./digest.ts"
import { toSet } from "./lists.ts"
import type { Definition } from "./Program.ts"
import { refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { helperAs, trustedAs } from "./trusted.ts"
import type { Helper, Kind } from "./trusted.ts"
import { Callable, closed, hasSort, loaded, toNumber, toTerm, toValue, Unsorted } from "./values.ts"
import type { Datum, Lazy, Reader } from "./values.ts"

/** Refuses a trusted function that has changed, or that calls a function that has. */
export const checkDigests = (references: ReadonlyMap<Definition, ReadonlyArray<Definition>>): void => {
  for (const definition of references.keys()) {
    const entry = trustedAs(definition.id)
    if (entry === undefined) continue
    const reached = new Set([definition])
    for (const caller of reached) for (const used of references.get(caller)!) if (!helperAs(used.id)) reached.add(used)
    const parts = [...reached].map((part) => [part.value, references.get(part)!.map(({ id }) => id)])
    const digest = digestOf(parts)
    if (digest === entry.digest) continue
    refuse(
      definition.value,
      `${entry.name} is taken on trust, and it or a function that it calls has changed: `
        + `tests are its only check, so review the change, then set its digest to ${digest} in check/models/proof/code/trusted.ts`
    )
  }
}

const has = (value: Value, name: string): boolean => isRecord(value) && Object.hasOwn(value.fields, name)

const isEntries = (value: Value): boolean =>
  isSequence(value) && (value.most === 0 || hasSort(value.at(number(1)), "Entry"))

/** The code would drop any other field of a log, where the twin keeps it. It cannot count from NaN. */
const isLog = (value: Value): boolean =>
  isRecord(value) && Object.keys(value.fields).toSorted().join() === "entries,lastIncludedIndex,lastIncludedTerm"
  && hasSort(loaded(field(value, "lastIncludedIndex")), "Int")

/** An argument as the twin gets it. Refuses one that is not of the kind with which the function was tested. */
const argumentOf = (kind: Exclude<Kind, "places">, datum: Datum, site: AnyNode, reader: Reader): Value => {
  const such = (what: string, fits: (value: Value) => boolean): Value => {
    const value = toValue(datum, site)
    return fits(value) ? value : refuse(site, `${what} is expected`)
  }
  switch (kind) {
    case "log":
      return such("a log", isLog)
    case "index":
      // The function throws if the number is undefined or NaN.
      return toNumber(datum, site).value
    case "entry":
      return toTerm(datum, "Entry", site, "an entry")
    case "entries":
      return such("a sequence of entries", isEntries)
    case "server":
      return such("a server with a log", (s) => has(s, "currentTerm") && has(s, "log") && isLog(field(s, "log")))
    case "id":
      return toTerm(datum, "Id", site, "the name of a server")
    case "ids":
      return toSet(toValue(datum, site), site)
    case "ids with duplicates":
      return datum instanceof Unsorted ? datum.value : toSet(toValue(datum, site), site)
    case "groups":
      return such("a sequence of groups", isSequence)
    case "configuration":
      return toTerm(datum, "Value", site, "a configuration")
    case "named":
      return such("a snapshot or a chunk", (named) => has(named, "configuration"))
    case "settings":
      return datum === reader.settings() ? datum : refuse(site, "a server must keep its settings")
  }
}

const callTwin = (entry: Helper, args: ReadonlyArray<Lazy>, site: AnyNode, reader: Reader): Value => {
  const parameters = Object.entries(entry.parameters)
  if (args.length > parameters.length) refuse(site, `${entry.name} has more arguments than it was tested with`)
  const scope = parameters.flatMap(([name, kind], n) => {
    if (kind === "places") return []
    const value = argumentOf(kind, (args[n] ?? refuse(site, `an argument of ${entry.name} is missing`))(), site, reader)
    return [[name, () => value] as const]
  })
  // The expression has no file, so a refusal gets the place of the call.
  const result = reader.tla.value(parseExpression(entry.twin, ""), Object.fromEntries(scope))
  // This function builds a new record, and its digest pins the fields.
  if (entry.name === "namedBy") closed.add(result)
  return result
}

/** The twin of a helper; `undefined` for any other definition. */
export const twinOf = ({ id }: Definition, reader: Reader): Callable | undefined => {
  const entry = helperAs(id)
  return entry && new Callable(Infinity, (args, _, site) => callTwin(entry, args, site, reader))
}
